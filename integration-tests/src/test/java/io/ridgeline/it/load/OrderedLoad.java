package io.ridgeline.it.load;

import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.QueryResult;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/// Writers that know the exact content of their streams. Each append expects the last version, some
/// also a query, and some are transactions over two streams. Every stream is its own partition key.
public final class OrderedLoad implements AutoCloseable {
    /// The names of the streams.
    public static final List<String> STREAMS =
            IntStream.range(0, 96).mapToObj(i -> "account-" + i).toList();

    private static final int WRITERS = 3;

    private final RidgelineClient client;
    private final Map<String, List<UUID>> written = new ConcurrentHashMap<>();
    private final AtomicLong acknowledged = new AtomicLong();
    private final List<CompletableFuture<Void>> writers = new ArrayList<>();
    private final Pace pace = new Pace();
    private volatile boolean isStopping;

    /// Starts the writers.
    public OrderedLoad(RidgelineClient client) {
        this.client = client;
        STREAMS.forEach(stream -> written.put(stream, new CopyOnWriteArrayList<>()));
        int share = STREAMS.size() / WRITERS;
        for (int i = 0; i < WRITERS; i++) {
            List<String> own = STREAMS.subList(i * share, (i + 1) * share);
            writers.add(CompletableFuture.runAsync(() -> write(own), Thread::startVirtualThread));
        }
    }

    private void write(List<String> streams) {
        Random random = new Random(streams.hashCode());
        Map<String, Position> searched = new HashMap<>();
        for (int turn = 0; !isStopping; turn++) {
            pace.pause();
            String stream = streams.get(turn % streams.size());
            List<Append> parts = new ArrayList<>(List.of(append(stream)));
            int kind = random.nextInt(8);
            if (kind == 0) {
                parts.add(
                        append(
                                streams.get(
                                        (turn + random.nextInt(1, streams.size()))
                                                % streams.size())));
                client.appendAcross(parts.toArray(Append[]::new)).send();
            } else if (kind == 1) {
                // The position is often in an ancestor by now.
                parts.getFirst()
                        .expectNone(
                                Query.ofTypes("Closed"),
                                searched.getOrDefault(stream, Position.START))
                        .send();
            } else {
                parts.getFirst().send();
            }
            parts.forEach(part -> ids(part.partitionKey()).addAll(part.eventIds()));
            acknowledged.addAndGet(parts.size());
            if (kind == 2) {
                searched.put(
                        stream,
                        readOwnWrites(stream, searched.getOrDefault(stream, Position.START)));
            }
        }
    }

    private Append append(String stream) {
        int size = ids(stream).size();
        return client.append(stream)
                .partitionKey(stream)
                .expect(size == 0 ? Expect.noStream() : Expect.version(size - 1L))
                .event(EventData.json("Booked", "{}"));
    }

    private Position readOwnWrites(String stream, Position after) {
        QueryResult result = client.key(stream).read(Query.all(), after);
        if (result.events().isEmpty()
                || !result.events().getLast().id().equals(ids(stream).getLast())) {
            throw new AssertionError(
                    "the read of %s after %s lacks its last write: %s"
                            .formatted(stream, after, result));
        }
        return result.position();
    }

    /// {@return the ids of the acknowledged events of a stream, by version}
    public List<UUID> ids(String stream) {
        return Objects.requireNonNull(written.get(stream));
    }

    /// {@return the ids of the acknowledged events of all streams}
    public Map<String, List<UUID>> all() {
        return Map.copyOf(written);
    }

    /// Waits until each writer has probably written to each of its streams again.
    public void awaitRound() {
        long target = acknowledged.get() + 2L * STREAMS.size();
        Awaitility.await("more writes")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    pace.hurry();
                    writers.stream()
                            .filter(CompletableFuture::isDone)
                            .forEach(CompletableFuture::join);
                    return acknowledged.get() >= target;
                });
    }

    /// Stops the writers, and fails if one of their requests has failed.
    @Override
    public void close() {
        isStopping = true;
        writers.forEach(CompletableFuture::join);
    }
}
