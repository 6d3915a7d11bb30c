package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.AgedStore.STREAM_EVENTS;
import static io.ridgeline.benchmarks.comparison.AgedStore.count;
import static io.ridgeline.benchmarks.comparison.AgedStore.require;
import static io.ridgeline.benchmarks.comparison.StreamLoadCost.WARM_UP_STREAMS;

import com.google.errorprone.annotations.FormatMethod;
import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.Erase;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;

/// Measures an [AgedStore] before and after its segments are packed, and compares it with
/// PostgreSQL while nothing is cached.
final class AgedTable {
    private static final String UNPACKED_COPY = "unpacked";
    private static final int FIRST_ERASED = WARM_UP_STREAMS;
    private static final int LATER_ERASURES = 8;
    private static final Duration SETTLED_TIME = Duration.ofSeconds(3);
    private static final long SETTLED_BYTES_MAX = 1 << 20;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Path root;
    private final Path folder;
    private final int millions;
    private final AgedStore store;
    private final StringBuilder table = new StringBuilder();

    /// @param folder an empty directory that the user `postgres` can access
    AgedTable(Path root, Path folder, int millions, boolean hasTags) {
        this.root = root;
        this.folder = folder;
        this.millions = millions;
        store =
                new AgedStore(
                        folder.resolve("data"), millions * (1_000_000 / STREAM_EVENTS), hasTags);
    }

    /// {@return the tables in Markdown}
    String measure() throws IOException {
        try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, 0);
                RidgelineClient client = node.connect()) {
            long began = System.nanoTime();
            store.fill(client);
            row(
                    "Filled at %,.0f appends per second.%n",
                    millions * 1e15 / (System.nanoTime() - began));
        }
        Path copy = Files.createDirectory(folder.resolve(UNPACKED_COPY));
        store.copyTo(copy.resolve("data"));
        // In the same process, no segment is old enough at first, and then all are.
        store.setWrittenAt(Instant.now().plus(Duration.ofDays(1)));
        long packedBytes;
        // The copy and its node stay until the end, since freeing their space or memory can stall
        // the disk of a virtual machine.
        try (RidgelineCluster node = startNode(folder, "1s");
                RidgelineClient client = node.connect();
                RidgelineCluster unpackedNode = startNode(copy, "off");
                RidgelineClient unpacked = unpackedNode.connect()) {
            // The nodes may still be merging the index of the fill.
            settledBytes(unpackedNode);
            settledBytes(node);
            long unpackedBytes = bytesPerEvent();
            PacedCommands commands = new PacedCommands(client);
            LatencyImpact packing = measurePacking(node, commands);
            packedBytes = bytesPerEvent();
            AlternatingReads reads = AlternatingReads.measure(unpacked, client, store.streams());
            addReads(unpackedBytes, packedBytes, reads);
            row("%s", LatencyImpact.HEAD);
            row("%s", packing.row("packing all segments, with commands at the beginning"));
            measureErasures(node, client, commands);
        }
        Processes.delete(copy);
        measureCold(packedBytes);
        return table.toString();
    }

    private RidgelineCluster startNode(Path parent, String packAfter) throws IOException {
        return new RidgelineCluster(
                root, parent, 1, 0, 0, "-Dridgeline.storage.file.pack-after=" + packAfter);
    }

    @FormatMethod
    private void row(String format, Object... values) {
        String line = String.format(format, values);
        // Standard output has nothing but the tables.
        System.err.println(line);
        table.append(line).append('\n');
    }

    /// The commands run only at the beginning, since their events add to the size of the store.
    private LatencyImpact measurePacking(RidgelineCluster node, PacedCommands commands)
            throws IOException {
        settledBytes(node);
        commands.measureUsual();
        store.setWrittenAt(Instant.EPOCH);
        long began = System.nanoTime();
        LatencyImpact impact = commands.sample();
        store.awaitPacking();
        return impact.withSeconds((System.nanoTime() - began) / 1e9);
    }

    private void addReads(long unpackedBytes, long packedBytes, AlternatingReads reads) {
        row("| %d million events, cached | not packed | packed |", millions);
        row("| --- | --- | --- |");
        row("| bytes on disk for an event | %d | %d |", unpackedBytes, packedBytes);
        row(
                "| time to load a stream | %.0f µs | %.0f µs |",
                reads.unpacked().loadMicros(), reads.packed().loadMicros());
        row(
                "| events replayed per second | %,.0f | %,.0f |%n",
                reads.unpacked().replayedPerSecond(), reads.packed().replayedPerSecond());
    }

    private void measureErasures(
            RidgelineCluster node, RidgelineClient client, PacedCommands commands)
            throws IOException {
        // The commands have paused for minutes, and the machine may have changed its speed.
        commands.calibrate();
        settledBytes(node);
        commands.measureUsual();
        LatencyImpact first = commands.during(() -> erase(client, FIRST_ERASED));
        row("%s", first.row("the first erasure of a stream"));
        LatencyImpact later =
                commands.during(() -> {
                    for (int count = 1; count <= LATER_ERASURES; count++) {
                        erase(client, FIRST_ERASED + count);
                    }
                });
        row("%s%n", later.withSeconds(later.seconds() / LATER_ERASURES).row("each later one"));
        long written = settledBytes(node);
        long began = System.nanoTime();
        erase(client, FIRST_ERASED + LATER_ERASURES + 1);
        row(
                "Without commands, a later erasure takes %.1f s and writes %.1f MB.%n",
                (System.nanoTime() - began) / 1e9, (node.bytesWritten() - written) / 1e6);
    }

    /// {@return the bytes that the node has written, once its background work has ended}
    private static long settledBytes(RidgelineCluster node) throws IOException {
        long before = -SETTLED_BYTES_MAX;
        long written = node.bytesWritten();
        while (written - before >= SETTLED_BYTES_MAX) {
            before = written;
            Processes.pause(SETTLED_TIME);
            written = node.bytesWritten();
        }
        return written;
    }

    /// The events of the commands add to the bytes, but not to the count, so this errs high.
    private long bytesPerEvent() {
        return store.bytes() / ((long) store.streams() * STREAM_EVENTS);
    }

    private static void erase(RidgelineClient client, int stream) throws IOException {
        require(
                STREAM_EVENTS,
                client.erasures().erase(Erase.stream(AgedStore.stream(stream))).events());
        while (!client.erasures().receipt().isFinished()) {
            Processes.pause(POLL_INTERVAL);
        }
    }

    private void measureCold(long bytesPerEvent) throws IOException {
        ColdLoads loads;
        long theirBytes;
        try (PostgreSql postgres = new PostgreSql(folder, false)) {
            int streams = store.streams();
            theirBytes =
                    postgres.fillAged(
                            streams, STREAM_EVENTS, AgedStore.json(new Random(), streams - 1));
            loads = ColdLoads.measure(root, folder, store, postgres);
        }
        double replayed;
        double startSeconds;
        PageCache.drop(store.data());
        long began = System.nanoTime();
        try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, 0);
                RidgelineClient client = node.connect()) {
            startSeconds = (System.nanoTime() - began) / 1e9;
            long before = PageCache.bytesRead();
            count(client, Source.all());
            replayed = (double) (PageCache.bytesRead() - before) / store.bytes();
        }
        ColdAppends appends;
        PageCache.drop(store.data());
        try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, 0)) {
            appends = ColdAppends.measure(node, store.streams());
        }
        row(
                "| %d million events, packed and not cached | Ridgeline | PostgreSQL | ratio of the times |",
                millions);
        row("| --- | --- | --- | --- |");
        row("| loading a stream of %d events | %s |", STREAM_EVENTS, loads.first().cells());
        row("| the same for the next %,d loads | %s |", StreamLoadCost.LOADS, loads.next().cells());
        row(
                "| bytes on disk for an event | %d | %d | |",
                bytesPerEvent, theirBytes / store.streams() / STREAM_EVENTS);
        row("| read from disk for a replay, to the size of the store | %.2f | | |", replayed);
        row("| appends to old streams per second | %,.0f | | |", appends.perSecond());
        row("| an append to a cached stream meanwhile | %.1f ms | | |", appends.bystanderMillis());
        row("| time to start | %.1f s | | |", startSeconds);
    }
}
