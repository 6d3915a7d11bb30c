package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.AgedStore.STREAM_EVENTS;

import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/// The rates of bulk appends to two stores, whose nodes start with an empty page cache and take
/// turns. So a machine that changes its speed affects both alike.
record AlternatingAppends(double smallPerSecond, double largePerSecond) {
    private static final int WARM_UP_TURNS = 3;
    private static final int TURNS = 16;
    private static final int TURN_STREAMS = 10_000;

    /// Appends to new streams. The folder of each store must be named `data`.
    static AlternatingAppends measure(Path root, AgedStore small, AgedStore large)
            throws IOException {
        long smallNanos = 0;
        long largeNanos = 0;
        try (RidgelineCluster smallNode = startCold(root, small);
                RidgelineCluster largeNode = startCold(root, large);
                RidgelineClient smallClient = smallNode.connect();
                RidgelineClient largeClient = largeNode.connect()) {
            for (int turn = 0; turn < WARM_UP_TURNS + TURNS; turn++) {
                int firstStream = large.streams() + turn * TURN_STREAMS;
                long smallTurn = nanosToFill(small, smallClient, firstStream);
                long largeTurn = nanosToFill(large, largeClient, firstStream);
                if (turn >= WARM_UP_TURNS) {
                    smallNanos += smallTurn;
                    largeNanos += largeTurn;
                }
            }
        }
        double events = TURNS * TURN_STREAMS * STREAM_EVENTS;
        return new AlternatingAppends(events * 1e9 / smallNanos, events * 1e9 / largeNanos);
    }

    private static RidgelineCluster startCold(Path root, AgedStore store) throws IOException {
        PageCache.drop(store.data());
        return new RidgelineCluster(
                root, Objects.requireNonNull(store.data().getParent()), 1, 0, 0);
    }

    private static long nanosToFill(AgedStore store, RidgelineClient client, int firstStream) {
        long began = System.nanoTime();
        store.fill(client, firstStream, firstStream + TURN_STREAMS);
        return System.nanoTime() - began;
    }
}
