package io.ridgeline.benchmarks.comparison;

import io.ridgeline.client.Append;
import io.ridgeline.client.Position;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Measures on three nodes what the default guarantees of reads cost, compared with weaker ones.
final class ReadsTable {
    private static final int STREAMS = 10_000;
    private static final int STREAM_EVENTS = 20;
    private static final int TURNS = 5;
    private static final Duration TURN = Duration.ofSeconds(2);

    private final RidgelineClient client;
    private final StringBuilder rows =
            new StringBuilder(
                    "| per second | default | weaker | ratio |\n| --- | --- | --- | --- |\n");

    private ReadsTable(RidgelineClient client) {
        this.client = client;
    }

    /// {@return the table in Markdown}
    static String measure(Path root, Path folder) throws IOException {
        try (RidgelineCluster cluster = RidgelineCluster.trained(root, folder, 3, 1);
                RidgelineClient client = cluster.connect()) {
            return new ReadsTable(client).measure();
        }
    }

    private String measure() throws IOException {
        for (int stream = 0; stream < STREAMS; stream++) {
            Append append = client.append("cart-" + stream);
            for (int event = 0; event < STREAM_EVENTS; event++) {
                append.event("ItemAdded", "{\"item\":" + event + "}");
            }
            append.send();
        }
        for (int callers : List.of(1, 16)) {
            compare(
                    "reads of a stream with 20 events, %d at a time; weaker: `atLeast`"
                            .formatted(callers),
                    _ -> rate(callers, () -> count(anyStream()) / STREAM_EVENTS),
                    _ ->
                            rate(
                                    callers,
                                    () ->
                                            count(anyStream().atLeast(Position.START))
                                                    / STREAM_EVENTS));
        }
        compare(
                "events in a replay of everything; weaker: `local`",
                _ -> rate(1, () -> count(client.read(Source.all()))),
                _ -> rate(1, () -> count(client.read(Source.all()).local())));
        compare(
                "appends that each wait for a subscriber of everything; weaker: `unordered`",
                _ -> deliveries(client.subscribe(Source.all())),
                _ -> deliveries(client.subscribe(Source.all()).unordered()));
        return rows.toString();
    }

    private Read anyStream() {
        return client.read(Source.stream("cart-" + ThreadLocalRandom.current().nextInt(STREAMS)));
    }

    private static long count(Read read) {
        try (Stream<RecordedEvent> events = read.stream()) {
            return events.count();
        }
    }

    private Measurement deliveries(SubscriptionBuilder builder) {
        Semaphore delivered = new Semaphore(0);
        try (Subscription _ =
                builder.after(client.end(Source.all())).start(_ -> delivered.release())) {
            return rate(
                    1,
                    () -> {
                        client.append("ping").event("Pinged", "{}").send();
                        delivered.acquireUninterruptibly();
                        return 1;
                    });
        }
    }

    /// @param step does some work, and returns its amount
    private static Measurement rate(int callers, LongSupplier step) {
        long began = System.nanoTime();
        List<CompletableFuture<Long>> amounts =
                Stream.generate(() ->
                                CompletableFuture.supplyAsync(
                                        () -> repeat(step, began),
                                        task -> Thread.ofPlatform().start(task)))
                        .limit(callers)
                        .toList();
        long amount = amounts.stream().mapToLong(CompletableFuture::join).sum();
        return new Measurement(amount * 1e9 / (System.nanoTime() - began), 0);
    }

    private static long repeat(LongSupplier step, long began) {
        long amount = 0;
        while (System.nanoTime() - began < TURN.toNanos()) {
            amount += step.getAsLong();
        }
        return amount;
    }

    private void compare(String name, Turns.Side standard, Turns.Side weaker) throws IOException {
        List<Measurement> _ = Turns.take("warm-up", TURNS, standard, weaker);
        List<Measurement> medians = Turns.take(name, TURNS, standard, weaker);
        double ours = medians.getFirst().perSecond();
        double theirs = medians.getLast().perSecond();
        rows.append("| %s | %,.0f | %,.0f | %.2f |\n".formatted(name, ours, theirs, ours / theirs));
    }
}
