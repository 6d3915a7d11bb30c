package io.ridgeline.benchmarks.comparison;

import io.ridgeline.client.AppendResult;
import io.ridgeline.client.RidgelineClient;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/// The cost of appends to streams of an [AgedStore] that nobody has read.
///
/// @param perSecond their rate
/// @param bystanderMillis the median time of the appends that another client makes meanwhile, to a
///   stream that is cached
record ColdAppends(double perSecond, double bystanderMillis) {
    static final String TYPE = "OrderArchived";

    private static final int CALLERS = 16;
    private static final int APPENDS_EACH = 250;
    private static final int WARM_UP_ROUNDS = 8;

    /// Measures a node that has just started with an empty page cache.
    static ColdAppends measure(RidgelineCluster node, int streams) {
        Random random = new Random(3);
        try (RidgelineClient client = node.connect();
                RidgelineClient bystander = node.connect()) {
            for (int round = 0; round < WARM_UP_ROUNDS; round++) {
                run(client, bystander, number -> "cart-" + number);
            }
            return run(client, bystander, _ -> AgedStore.stream(random.nextInt(streams)));
        }
    }

    private static ColdAppends run(
            RidgelineClient client, RidgelineClient bystander, IntFunction<String> streams) {
        long began = System.nanoTime();
        CompletableFuture<?> all =
                CompletableFuture.allOf(
                        Stream.generate(() -> appendAll(client, streams))
                                .limit(CALLERS)
                                .toArray(CompletableFuture[]::new));
        Histogram nanos = new Histogram(2);
        while (!all.isDone()) {
            long sent = System.nanoTime();
            append(bystander, "bystander").join();
            nanos.recordValue(System.nanoTime() - sent);
        }
        all.join();
        return new ColdAppends(
                CALLERS * APPENDS_EACH * 1e9 / (System.nanoTime() - began),
                nanos.getValueAtPercentile(50) / 1e6);
    }

    private static CompletableFuture<?> appendAll(
            RidgelineClient client, IntFunction<String> streams) {
        return CompletableFuture.runAsync(
                () -> {
                    for (int i = 0; i < APPENDS_EACH; i++) {
                        append(client, streams.apply(i)).join();
                    }
                },
                task -> Thread.ofPlatform().start(task));
    }

    private static CompletableFuture<AppendResult> append(RidgelineClient client, String stream) {
        return client.append(stream).event(TYPE, "{}").sendAsync();
    }
}
