package io.ridgeline.it.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.events.StoredEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;

/// Threads that write through one client until they are stopped. Each of them appends to its own
/// streams at exact versions, one transaction after the other.
public final class ClusterLoad implements AutoCloseable {
    private static final int STREAMS = 8;

    private final RidgelineClient client;
    private final List<Thread> threads = new ArrayList<>();
    private final List<Acknowledged> acknowledged = Collections.synchronizedList(new ArrayList<>());
    private final List<RidgelineException> failures =
            Collections.synchronizedList(new ArrayList<>());
    private final AtomicLong count = new AtomicLong();
    private final Pace pace = new Pace();
    private final boolean expectsVersions;
    private volatile boolean isPaced = true;
    private volatile boolean ending;

    /// An acknowledged event.
    public record Acknowledged(UUID id, int partition, long sequence, long version) {}

    private ClusterLoad(RidgelineClient client, boolean expectsVersions) {
        this.expectsVersions = expectsVersions;
        this.client = client;
    }

    /// Starts the writers.
    ///
    /// @param servers the addresses of the nodes
    /// @param timeout the client's timeout for an append, including its retries
    public static ClusterLoad start(String servers, int writers, Duration timeout) {
        return start(servers, writers, timeout, true);
    }

    /// Starts writers that expect no versions and ignore errors, so that they outlast the loss of
    /// events.
    public static ClusterLoad startTolerant(String servers, int writers, Duration timeout) {
        return start(servers, writers, timeout, false);
    }

    private static ClusterLoad start(
            String servers, int writers, Duration timeout, boolean expectsVersions) {
        ClusterLoad load =
                new ClusterLoad(
                        RidgelineClient.builder().servers(servers).timeout(timeout).build(),
                        expectsVersions);
        for (int i = 0; i < writers; i++) {
            int writer = i;
            load.threads.add(
                    Thread.ofPlatform().name("writer-" + i).start(() -> load.write(writer)));
        }
        return load;
    }

    private void write(int writer) {
        String run = UUID.randomUUID().toString();
        for (int number = 0; !ending; number++) {
            if (isPaced) {
                pace.pause();
            }
            String stream = "load-" + run + "-" + writer + "-" + number % STREAMS;
            long version = number / STREAMS;
            Expect expected = version == 0 ? Expect.noStream() : Expect.version(version - 1);
            try {
                AppendResult result =
                        client.append(stream)
                                .expect(expectsVersions ? expected : Expect.any())
                                .event("Written", "{\"number\":" + number + "}")
                                .send();
                acknowledged.add(
                        new Acknowledged(
                                result.eventIds().getFirst(),
                                result.partition(),
                                result.lastSequence(),
                                result.lastVersion()));
                count.incrementAndGet();
            } catch (RidgelineException e) {
                if (expectsVersions) {
                    failures.add(e);
                    return;
                }
            }
        }
    }

    /// Turns the [Pace] off, for measurements.
    public ClusterLoad atFullSpeed() {
        isPaced = false;
        return this;
    }

    /// {@return the number of acknowledged appends}
    public long acknowledged() {
        return count.get();
    }

    /// {@return the events that were acknowledged so far}
    public List<Acknowledged> events() {
        return List.copyOf(acknowledged);
    }

    /// {@return all errors that the client has reported}
    public List<RidgelineException> failures() {
        return List.copyOf(failures);
    }

    /// Waits until some more appends are acknowledged. The time limit is for each of them, since a
    /// limit for all would be a demand on the speed of the machine.
    public void awaitMore(long writes) {
        long goal = count.get() + writes;
        for (long seen = count.get(); seen < goal && failures.isEmpty(); seen = count.get()) {
            long before = seen;
            Awaitility.await("writes")
                    .atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(10))
                    .until(() -> {
                        pace.hurry();
                        return count.get() > before || !failures.isEmpty();
                    });
        }
        assertThat(failures).isEmpty();
    }

    /// Stops the writers after their current appends.
    public void finish() {
        ending = true;
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    /// Requires that all acknowledged events are stored at their acknowledged positions.
    public void check(StoredEvents stored) {
        for (Acknowledged each : List.copyOf(acknowledged)) {
            RecordedEvent event = stored.find(Requests.bytes(each.id()));
            if (event == null) {
                throw new AssertionError("acknowledged, but missing: " + each);
            }
            assertThat(
                            new Acknowledged(
                                    each.id(),
                                    event.getPartition(),
                                    event.getSequence(),
                                    event.getVersion()))
                    .isEqualTo(each);
        }
    }

    @Override
    public void close() {
        finish();
        client.close();
    }
}
