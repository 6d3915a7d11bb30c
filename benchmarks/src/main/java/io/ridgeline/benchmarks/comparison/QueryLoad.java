package io.ridgeline.benchmarks.comparison;

import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Runs 16 writers on one partition key. Rounds alternate between plain appends and conditional
/// appends, each of which reads its query first.
final class QueryLoad {
    private static final int WRITERS = 16;
    private static final int WARM_UP_ROUNDS = 10;
    private static final int ROUNDS = 5;
    private static final Duration TURN = Duration.ofSeconds(1);
    private static final String KEY = "university";
    private static final String DATA = "1".repeat(256);

    private QueryLoad() {}

    /// {@return the median of the rates with a query, each to the plain rate before it}
    static double ratio(String servers) {
        double[] ratios = new double[ROUNDS];
        try (RidgelineClient client = RidgelineClient.connect(servers)) {
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                double plain = turn(client, false);
                ratios[Math.max(round, 0)] = turn(client, true) / plain;
            }
        }
        return Measurement.median(ratios);
    }

    private static double turn(RidgelineClient client, boolean reads) {
        long endNanos = System.nanoTime() + TURN.toNanos();
        List<CompletableFuture<Long>> writers =
                Stream.generate(() ->
                                CompletableFuture.supplyAsync(
                                        () -> write(client, reads, endNanos),
                                        Thread.ofPlatform()::start))
                        .limit(WRITERS)
                        .toList();
        return writers.stream().mapToDouble(CompletableFuture::join).sum();
    }

    private static long write(RidgelineClient client, boolean reads, long endNanos) {
        String course = UUID.randomUUID().toString();
        Query query = Query.tags("course", course).types("Defined", "Subscribed");
        Position seen = Position.START;
        long count = 0;
        for (; System.nanoTime() - endNanos < 0; count++) {
            Append append =
                    client.append(course)
                            .partitionKey(KEY)
                            .event(EventData.json("Subscribed", DATA).withTag("course", course));
            if (reads) {
                seen = client.key(KEY).read(query, seen).position();
                append.expectNone(query, seen);
            }
            append.send();
        }
        return count;
    }
}
