package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.AgedStore.STREAM_EVENTS;

import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/// The rates of bulk appends to two stores, whose nodes start with an empty page cache and take
/// turns. So a machine that changes its speed affects both alike.
///
/// Each node is frozen between its turns, so its merges and its packing slow down only its own
/// appends.
record AlternatingAppends(double smallPerSecond, double largePerSecond) {
    private static final int WARM_UP_TURNS = 3;
    private static final int TURNS = 30;
    private static final int TURN_STREAMS = 10_000;

    /// Appends to new streams. The folder of each store must be named `data`.
    ///
    /// @param options further options of the nodes
    static AlternatingAppends measure(
            Path root, AgedStore small, AgedStore large, String... options) throws IOException {
        try (Writer smallWriter = new Writer(root, small, options);
                Writer largeWriter = new Writer(root, large, options)) {
            Turns.take("warm-up", WARM_UP_TURNS, smallWriter, largeWriter);
            List<List<Measurement>> turns =
                    Turns.takeAll("small, large", TURNS, smallWriter, largeWriter);
            return new AlternatingAppends(
                    Measurement.overallRate(turns.getFirst()),
                    Measurement.overallRate(turns.getLast()));
        }
    }

    private static final class Writer implements Turns.Side, AutoCloseable {
        private final AgedStore store;
        private final RidgelineCluster node;
        private final RidgelineClient client;
        private int nextStream;

        Writer(Path root, AgedStore store, String... options) throws IOException {
            this.store = store;
            nextStream = store.streams();
            PageCache.drop(store.data());
            Path folder = Objects.requireNonNull(store.data().getParent());
            node = new RidgelineCluster(root, folder, 1, 0, 0, options);
            // A frozen node would not react to the signal that ends this process.
            Runtime.getRuntime().addShutdownHook(new Thread(node::kill));
            client = node.connect();
        }

        @Override
        public Measurement measure(int round) throws IOException {
            node.signal("CONT");
            long began = System.nanoTime();
            store.fill(client, nextStream, nextStream + TURN_STREAMS);
            double seconds = (System.nanoTime() - began) / 1e9;
            node.signal("STOP");
            nextStream += TURN_STREAMS;
            return new Measurement(TURN_STREAMS * STREAM_EVENTS / seconds, 0);
        }

        @Override
        public void close() throws IOException {
            try (node;
                    client) {
                node.signal("CONT");
            }
        }
    }
}
