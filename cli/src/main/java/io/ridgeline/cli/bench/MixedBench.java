package io.ridgeline.cli.bench;

import io.ridgeline.client.EventData;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/// Appends and reads at fixed rates, while subscribers receive the new events. All latencies count
/// from the time at which a request was due; for a delivery, that is its append. For one run.
public final class MixedBench {
    private static final int READ_EVENTS = 10;
    private static final int READS_IN_FLIGHT_MAX = 256;
    private static final long SUBSCRIBER_WAIT_SECONDS = 30;

    private final RidgelineClient client;
    private final byte[] data;
    private final int streams;
    private final String prefix =
            "bench-" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + "-";
    private final LongAdder appended = new LongAdder();
    private final LongAdder delivered = new LongAdder();

    /// Set once the subscribers are ready.
    private volatile @Nullable Stopwatch deliveries;

    /// @param sizeBytes the size of each event's data
    /// @param streams the number of streams to write and read
    public MixedBench(RidgelineClient client, int sizeBytes, int streams) {
        this.client = client;
        this.data = Bench.json(sizeBytes);
        this.streams = streams;
    }

    /// {@return the results of appends, reads and deliveries} Events that subscribers have not
    /// received half a minute after the end count as not sent.
    ///
    /// @param appendRate appends of one event per second
    /// @param readRate reads of the last ten events of a stream per second
    /// @param subscribers the number of subscribers, each of which receives all events
    public List<BenchResult> run(
            int appendRate, int readRate, int subscribers, double warmUpSeconds, double seconds)
            throws InterruptedException {
        List<Subscription> subscriptions = new ArrayList<>();
        try {
            subscribe(subscribers, subscriptions);
            // Created first, so that it includes the first measured append.
            Stopwatch received = new Stopwatch(warmUpSeconds, seconds, "delivery");
            deliveries = received;
            Stopwatch appends = new Stopwatch(warmUpSeconds, seconds, "append");
            Stopwatch reads = new Stopwatch(warmUpSeconds, seconds, "read");
            FutureTask<Long> reader =
                    new FutureTask<>(() ->
                            new OpenLoop(READS_IN_FLIGHT_MAX)
                                    .measure(
                                            reads,
                                            readRate,
                                            due ->
                                                    CompletableFuture.runAsync(
                                                            () -> read(due, reads),
                                                            Thread::startVirtualThread)));
            Thread.ofPlatform().daemon().name("bench-reads").start(reader);
            long notAppended =
                    Bench.appendLoop(1, data.length)
                            .measure(appends, appendRate, due -> append(due, appends));
            long notRead = reader.get();
            long notDelivered = awaitDeliveries(appended.sum() * subscribers);
            for (Subscription each : subscriptions) {
                each.done().getNow(null);
            }
            return List.of(
                    appends.result(notAppended),
                    reads.result(notRead),
                    received.result(notDelivered));
        } catch (ExecutionException | CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause
                    ? cause
                    : new IllegalStateException(e);
        } finally {
            subscriptions.forEach(Subscription::close);
        }
    }

    private void subscribe(int count, List<Subscription> subscriptions)
            throws InterruptedException, ExecutionException {
        for (int i = 0; i < count; i++) {
            Receiver receiver = new Receiver();
            Subscription subscription =
                    client.subscribe(Source.all()).fromEnd().streamPrefix(prefix).start(receiver);
            subscriptions.add(subscription);
            try {
                CompletableFuture.anyOf(receiver.ready, subscription.done())
                        .get(SUBSCRIBER_WAIT_SECONDS, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                throw new UncheckedIOException(
                        new IOException(
                                "subscription %d did not start; see 'ridgeline status', or use fewer subscribers"
                                        .formatted(i + 1),
                                e));
            }
        }
    }

    private long awaitDeliveries(long expected) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SUBSCRIBER_WAIT_SECONDS);
        while (delivered.sum() < expected && System.nanoTime() - deadline < 0) {
            Thread.sleep(10);
        }
        return Math.max(0, expected - delivered.sum());
    }

    private String anyStream() {
        return prefix + ThreadLocalRandom.current().nextInt(streams);
    }

    private CompletableFuture<?> append(long due, Stopwatch stopwatch) {
        return client.append(anyStream())
                .event(EventData.of("Measured", "", data).withMetadata(Long.toString(due)))
                .sendAsync()
                .whenComplete((result, failure) -> {
                    stopwatch.ended(due, 1, failure);
                    appended.add(failure == null ? 1 : 0);
                });
    }

    private void read(long due, Stopwatch stopwatch) {
        try (EventIterator events =
                client.read(Source.stream(anyStream())).backward().limit(READ_EVENTS).iterator()) {
            events.forEachRemaining(RecordedEvent::data);
            stopwatch.ended(due, 1, null);
        } catch (RidgelineException e) {
            stopwatch.failed(e);
        }
    }

    private final class Receiver implements EventHandler {
        final CompletableFuture<Position> ready = new CompletableFuture<>();

        @Override
        public void onCaughtUp(Position position) {
            ready.complete(position);
        }

        @Override
        public void onEvent(RecordedEvent event) {
            Objects.requireNonNull(deliveries).ended(Long.parseLong(event.metadataText()), 1, null);
            delivered.increment();
        }
    }
}
