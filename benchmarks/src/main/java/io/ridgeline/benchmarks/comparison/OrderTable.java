package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.LayoutStatus;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Measures the cost of the cluster order. The sides of each ratio take turns.
final class OrderTable {
    private static final int NODES = 3;
    private static final int CALLERS = 64;
    private static final int TURNS = 5;
    private static final int APPENDS_PER_SECOND = 1_000;

    /// The events to replay, each in a transaction of its own, which is the worst case for a merge.
    static final int EVENTS = 400_000;

    private static final int STREAMS = 1_000;
    private static final int APPENDS_AT_ONCE = 2_000;
    private static final byte[] DATA = new byte[256];

    private final Path root;
    private final @Nullable Path previous;
    private final Path folder;
    private final Duration turn;
    private final StringBuilder rows = new StringBuilder();

    /// @param previous a checkout of a build without commit times; null to leave its rows out
    /// @param seconds twice the length of a turn
    OrderTable(Path root, @Nullable Path previous, Path folder, int seconds) {
        this.root = root;
        this.previous = previous;
        this.folder = folder;
        turn = Duration.ofMillis(500L * seconds);
    }

    /// {@return the table in Markdown}
    String measure() throws IOException {
        rows.append(
                "| | measured | compared with | result | target |\n| --- | --- | --- | --- | --- |\n");
        try (RidgelineCluster cluster = start(root, "current");
                RidgelineClient client = cluster.connect()) {
            fill(client);
            if (previous != null) {
                try (RidgelineCluster earlier = start(previous, "previous");
                        RidgelineClient earlierClient = earlier.connect()) {
                    fill(earlierClient);
                    compareReplays(client, earlierClient);
                    compareCpu(cluster, earlier);
                }
            }
            compareDeliveries(client);
        }
        compareFetching();
        return rows.toString();
    }

    private RidgelineCluster start(Path checkout, String name) throws IOException {
        return RidgelineCluster.trained(
                checkout, Files.createDirectory(folder.resolve(name)), NODES, 1);
    }

    private static CompletableFuture<AppendResult> append(RidgelineClient client, long number) {
        return client.append("bench-" + number % STREAMS)
                .event(EventData.of("Measured", "", DATA))
                .sendAsync();
    }

    /// Appends [#EVENTS] events to streams whose names begin with `bench-`.
    static void fill(RidgelineClient client) {
        for (int first = 0; first < EVENTS; first += APPENDS_AT_ONCE) {
            IntStream.range(first, first + APPENDS_AT_ONCE)
                    .mapToObj(number -> append(client, number))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private void compareReplays(RidgelineClient client, RidgelineClient earlier)
            throws IOException {
        Turns.Side[] sides = {
            _ -> replay(client.read(Source.all())),
            _ -> replay(client.read(Source.all()).ordered()),
            _ -> replay(earlier.read(Source.all()))
        };
        Turns.take("warm-up", TURNS, sides);
        List<Measurement> medians =
                Turns.take("replay, ordered, the earlier build", 2 * TURNS, sides);
        double theirs = medians.getLast().perSecond();
        for (int side = 0; side < 2; side++) {
            double ours = medians.get(side).perSecond();
            rows.append(
                    "| %s of everything, to the earlier build | %,.0f/s | %,.0f/s | %.2f | 0.80 |%n"
                            .formatted(
                                    side == 0 ? "replay" : "ordered replay",
                                    ours,
                                    theirs,
                                    ours / theirs));
        }
    }

    private static Measurement replay(Read read) throws IOException {
        long began = System.nanoTime();
        try (Stream<RecordedEvent> events = read.stream()) {
            long count = events.count();
            if (count != EVENTS) {
                throw new IOException("a replay had %d of %d events".formatted(count, EVENTS));
            }
        }
        return new Measurement(EVENTS * 1e9 / (System.nanoTime() - began), 0);
    }

    /// Two nodes have one replica of each partition. Both replay the partitions of the first.
    private void compareFetching() throws IOException {
        try (RidgelineCluster cluster =
                        new RidgelineCluster(
                                root,
                                Files.createDirectory(folder.resolve("fetching")),
                                2,
                                1,
                                0,
                                "-Dridgeline.replicas=1");
                RidgelineClient client = cluster.connect();
                NodeReader holder = new NodeReader(cluster.server("n1"));
                NodeReader other = new NodeReader(cluster.server("n2"))) {
            fill(client);
            List<Integer> held =
                    client.operations().layout().partitions().stream()
                            .filter(partition -> partition.nodes().contains("n1"))
                            .map(LayoutStatus.Partition::partition)
                            .filter(partition -> partition != LayoutStatus.SYSTEM_PARTITION)
                            .toList();
            Turns.Side[] sides = {_ -> other.replay(held), _ -> holder.replay(held)};
            Turns.take("warm-up", TURNS, sides);
            List<Measurement> medians =
                    Turns.take(
                            "%d partitions, fetched and local".formatted(held.size()),
                            2 * TURNS,
                            sides);
            double fetched = medians.getFirst().perSecond();
            double local = medians.getLast().perSecond();
            rows.append(
                    "| replay through a node that fetches the partitions, to one that has them | %,.0f/s | %,.0f/s | %.2f | – |%n"
                            .formatted(fetched, local, fetched / local));
        }
    }

    private void compareCpu(RidgelineCluster cluster, RidgelineCluster earlier) throws IOException {
        try (AppendLoad load = new AppendLoad(cluster);
                AppendLoad earlierLoad = new AppendLoad(earlier)) {
            // The speed of a shared machine drifts by more than the target, so turns are short and
            // many.
            Duration length = turn.dividedBy(2);
            Turns.Side[] sides = {
                _ -> load.append(CALLERS, length), _ -> earlierLoad.append(CALLERS, length)
            };
            Turns.take("warm-up", 2 * TURNS, sides);
            List<Measurement> medians = Turns.take("appends, the earlier build", 6 * TURNS, sides);
            // Seconds for 100,000 appends.
            double ours = 10 * medians.getFirst().cpuSeconds();
            double theirs = 10 * medians.getLast().cpuSeconds();
            rows.append(
                    "| CPU time for an append, 64 callers, to the earlier build | %.1f µs | %.1f µs | %.2f | at most 1.05 |%n"
                            .formatted(ours, theirs, ours / theirs));
        }
    }

    private void compareDeliveries(RidgelineClient client) throws IOException {
        Turns.Side[] sides = {_ -> deliver(client, true), _ -> deliver(client, false)};
        Turns.take("warm-up", 2, sides);
        List<Measurement> medians =
                Turns.take("deliveries in order, and as they arrive", TURNS, sides);
        double ordered = medians.getFirst().latency().p50() / 1e3;
        double plain = medians.getLast().latency().p50() / 1e3;
        rows.append(
                "| p50 from acknowledgement to ordered delivery at 1,000 appends/s, to plain delivery | %.1f ms | %.1f ms | %+.1f ms | at most +5 ms |%n"
                        .formatted(ordered, plain, ordered - plain));
    }

    /// A delivery that overtakes its acknowledgement has a negative time.
    private Measurement deliver(RidgelineClient client, boolean ordered) throws IOException {
        Map<Long, Long> deliveredAt = new ConcurrentHashMap<>();
        Map<Long, Long> acknowledgedAt = new ConcurrentHashMap<>();
        SubscriptionBuilder builder =
                client.subscribe(Source.all()).after(client.end(Source.all()));
        int count = (int) (turn.toMillis() * APPENDS_PER_SECOND / 1_000);
        try (Subscription _ =
                (ordered ? builder.ordered() : builder)
                        .start(event -> deliveredAt.put(event.ordinal(), System.nanoTime()))) {
            List<CompletableFuture<?>> appends = new ArrayList<>();
            long began = System.nanoTime();
            for (int i = 0; i < count; i++) {
                LockSupport.parkNanos(
                        began
                                + i * TimeUnit.SECONDS.toNanos(1) / APPENDS_PER_SECOND
                                - System.nanoTime());
                appends.add(
                        append(client, i)
                                .thenAccept(result ->
                                        acknowledgedAt.put(
                                                result.lastOrdinal(), System.nanoTime())));
            }
            appends.forEach(CompletableFuture::join);
            for (int waits = 0;
                    !deliveredAt.keySet().containsAll(acknowledgedAt.keySet());
                    waits++) {
                if (waits == 1_000) {
                    throw new IOException(
                            "the subscriber got %d of %d events"
                                    .formatted(deliveredAt.size(), count));
                }
                Processes.pause(Duration.ofMillis(20));
            }
        }
        return new Measurement(
                APPENDS_PER_SECOND,
                Measurement.median(
                        acknowledgedAt.entrySet().stream()
                                .mapToDouble(each ->
                                        (Objects.requireNonNull(deliveredAt.get(each.getKey()))
                                                        - each.getValue())
                                                / 1e3)
                                .toArray()));
    }
}
