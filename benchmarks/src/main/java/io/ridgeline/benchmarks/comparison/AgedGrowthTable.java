package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.AgedStore.STREAM_EVENTS;

import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.SortedSet;

/// Measures a packed [AgedStore] at several sizes. The table has a row for each. Then it compares
/// appends to the largest store with those to a copy of the smallest.
final class AgedGrowthTable {
    private static final int STREAMS_PER_MILLION = 1_000_000 / STREAM_EVENTS;

    /// The streams that grow in turns. Afterwards they get no more events.
    private static final int ACTIVE_STREAMS = 10_000;

    /// After its first loads, each size has the same share of its streams loaded.
    private static final int LOADS_PER_MILLION = 200;

    private static final String PACK_AT_ONCE = "-Dridgeline.storage.file.pack-after=1s";

    private final Path root;
    private final Path folder;
    private final Random random = new Random(2);

    AgedGrowthTable(Path root, Path folder) {
        this.root = root;
        this.folder = folder;
    }

    /// {@return the table in Markdown}
    ///
    /// @param sizes the numbers of events, in millions
    String measure(SortedSet<Integer> sizes) throws IOException {
        StringBuilder table =
                new StringBuilder(
                        """
                        | events | bytes on disk for each | bulk appends per second | time to start | first cold loads | later cold loads | appends to cold streams per second |
                        | --- | --- | --- | --- | --- | --- | --- |
                        """);
        Path copy = Files.createDirectory(folder.resolve("smallest")).resolve("data");
        int filledStreams = 0;
        for (int millions : sizes) {
            AgedStore store = store(folder.resolve("data"), millions);
            double perSecond = fill(store, filledStreams);
            filledStreams = store.streams();
            String row =
                    "| %d million | %d | %,.0f | %s |%n"
                            .formatted(
                                    millions,
                                    store.bytes() / filledStreams / STREAM_EVENTS,
                                    perSecond,
                                    measureCold(store, millions * LOADS_PER_MILLION));
            // Standard output has nothing but the table.
            System.err.print(row);
            table.append(row);
            if (millions == sizes.first()) {
                store.copyTo(copy);
            }
        }
        AlternatingAppends appends =
                AlternatingAppends.measure(
                        root,
                        store(copy, sizes.first()),
                        store(folder.resolve("data"), sizes.last()),
                        PACK_AT_ONCE);
        return table
                + "%nBulk appends per second, in turns: %,.0f from %d million on, and %,.0f from %d million on.%n"
                        .formatted(
                                appends.smallPerSecond(),
                                sizes.first(),
                                appends.largePerSecond(),
                                sizes.last());
    }

    private static AgedStore store(Path data, int millions) {
        return new AgedStore(data, millions * STREAMS_PER_MILLION, false);
    }

    /// Fills the store while the node packs it.
    ///
    /// @return the appends per second in the last fifth of the new events
    private double fill(AgedStore store, int firstStream) throws IOException {
        try (RidgelineCluster node = new RidgelineCluster(root, folder, 1, 0, 0, PACK_AT_ONCE);
                RidgelineClient client = node.connect()) {
            int measuredStreams = (store.streams() - firstStream) / 5;
            fill(store, client, firstStream, store.streams() - measuredStreams);
            long began = System.nanoTime();
            fill(store, client, store.streams() - measuredStreams, store.streams());
            double seconds = (System.nanoTime() - began) / 1e9;
            store.awaitPacking();
            return measuredStreams / seconds * STREAM_EVENTS;
        }
    }

    private static void fill(AgedStore store, RidgelineClient client, int first, int end) {
        for (int stream = first; stream < end; stream += ACTIVE_STREAMS) {
            store.fill(client, stream, Math.min(stream + ACTIVE_STREAMS, end));
        }
    }

    /// {@return the cells for a node that starts with an empty page cache}
    private String measureCold(AgedStore store, int laterLoads) throws IOException {
        String cells;
        PageCache.drop(store.data());
        long began = System.nanoTime();
        try (RidgelineCluster node = new RidgelineCluster(root, folder, 1, 0, 0);
                RidgelineClient client = node.connect()) {
            double startSeconds = (System.nanoTime() - began) / 1e9;
            StreamLoadCost.measure(
                    client, random, StreamLoadCost.WARM_UP_STREAMS, StreamLoadCost.WARM_LOADS);
            StreamLoadCost first =
                    StreamLoadCost.measure(client, random, store.streams(), StreamLoadCost.LOADS);
            StreamLoadCost later =
                    StreamLoadCost.measure(client, random, store.streams(), laterLoads);
            cells = "%.1f s | %s | %s".formatted(startSeconds, cell(first), cell(later));
        }
        PageCache.drop(store.data());
        try (RidgelineCluster node = new RidgelineCluster(root, folder, 1, 0, 0)) {
            return "%s | %,.0f"
                    .formatted(cells, ColdAppends.measure(node, store.streams()).perSecond());
        }
    }

    private static String cell(StreamLoadCost load) {
        return "%.2f MB, %.1f ms".formatted(load.bytes() / 1e6, load.micros() / 1e3);
    }
}
