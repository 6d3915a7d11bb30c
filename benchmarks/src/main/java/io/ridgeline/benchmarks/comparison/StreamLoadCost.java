package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.util.Random;

/// The cost of loading a stream of an [AgedStore].
record StreamLoadCost(double bytes, double micros) {
    static final int LOADS = 1_000;

    /// The streams that warm up the code, without filling the page cache.
    static final int WARM_UP_STREAMS = 10;

    static final int WARM_LOADS = 20_000;

    /// Loads some of the first streams.
    static StreamLoadCost measure(RidgelineClient client, Random random, int streams, int loads)
            throws IOException {
        long bytes = PageCache.bytesRead();
        long began = System.nanoTime();
        for (int i = 0; i < loads; i++) {
            AgedStore.require(
                    AgedStore.STREAM_EVENTS,
                    countFilled(client, AgedStore.stream(random.nextInt(streams))));
        }
        return new StreamLoadCost(
                (double) (PageCache.bytesRead() - bytes) / loads,
                (System.nanoTime() - began) / 1e3 / loads);
    }

    /// {@return the number of a stream's events, without those of [ColdAppends]}
    private static long countFilled(RidgelineClient client, String stream) {
        return AgedStore.count(
                client, Source.stream(stream), event -> !event.type().equals(ColdAppends.TYPE));
    }
}
