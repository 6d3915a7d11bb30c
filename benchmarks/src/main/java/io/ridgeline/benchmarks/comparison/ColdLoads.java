package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.StreamLoadCost.LOADS;
import static io.ridgeline.benchmarks.comparison.StreamLoadCost.WARM_LOADS;
import static io.ridgeline.benchmarks.comparison.StreamLoadCost.WARM_UP_STREAMS;

import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.ToDoubleFunction;

/// Compares loads of streams with PostgreSQL, after a start with an empty page cache. The two take
/// turns for several rounds, because one round takes only seconds, and rounds differ by a third or
/// more.
///
/// @param first the first [StreamLoadCost#LOADS] after the warm-up
/// @param next as many again
record ColdLoads(Rounds first, Rounds next) {
    private static final int ROUNDS = 7;

    private record Pair(StreamLoadCost ours, StreamLoadCost theirs) {
        double ratio() {
            return ours.micros() / theirs.micros();
        }
    }

    /// The results of all rounds.
    static final class Rounds {
        private final List<Pair> pairs = new ArrayList<>();

        /// {@return the cells for Ridgeline, PostgreSQL, and the ratio of their times with its
        /// range} Each figure is a median.
        String cells() {
            double[] ratios = pairs.stream().mapToDouble(Pair::ratio).sorted().toArray();
            return "%.2f MB, %.1f ms | %.2f MB, %.1f ms | %.2f (%.2f to %.2f)"
                    .formatted(
                            median(pair -> pair.ours.bytes()) / 1e6,
                            median(pair -> pair.ours.micros()) / 1e3,
                            median(pair -> pair.theirs.bytes()) / 1e6,
                            median(pair -> pair.theirs.micros()) / 1e3,
                            Measurement.median(ratios),
                            ratios[0],
                            ratios[ratios.length - 1]);
        }

        private double median(ToDoubleFunction<Pair> figure) {
            return Measurement.median(pairs.stream().mapToDouble(figure).toArray());
        }
    }

    /// @param postgres has the same streams as the store
    static ColdLoads measure(Path root, Path folder, AgedStore store, PostgreSql postgres)
            throws IOException {
        ColdLoads loads = new ColdLoads(new Rounds(), new Rounds());
        Random random = new Random(3);
        for (int round = 0; round < ROUNDS; round++) {
            StreamLoadCost first;
            StreamLoadCost next;
            PageCache.drop(store.data());
            try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, 0);
                    RidgelineClient client = node.connect()) {
                StreamLoadCost.measure(client, random, WARM_UP_STREAMS, WARM_LOADS);
                first = StreamLoadCost.measure(client, random, store.streams(), LOADS);
                next = StreamLoadCost.measure(client, random, store.streams(), LOADS);
            }
            postgres.restartCold();
            postgres.load(WARM_UP_STREAMS, WARM_LOADS);
            loads.first.pairs.add(new Pair(first, postgres.load(store.streams(), LOADS)));
            loads.next.pairs.add(new Pair(next, postgres.load(store.streams(), LOADS)));
        }
        return loads;
    }
}
