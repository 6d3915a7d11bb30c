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
    private static final Duration WARM_UP_TIME = Duration.ofSeconds(40);
    private static final Duration LATENCY_TIME = Duration.ofSeconds(15);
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
            packedBytes = measurePacking(node, client, unpacked);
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

    /// {@return the bytes on disk for a packed event}
    private long measurePacking(
            RidgelineCluster node, RidgelineClient client, RidgelineClient unpacked)
            throws IOException {
        long unpackedBytes = bytesPerEvent();
        // The first such calls make this JVM compile gRPC again, which would delay the commands.
        require(
                STREAM_EVENTS,
                client.erasures().preview(Erase.stream(AgedStore.stream(0))).events());
        var _ = client.erasures().receipt();
        PacedCommands commands = new PacedCommands(client, WARM_UP_TIME);
        double usualMillis = usualP99Millis(node, commands);
        store.setWrittenAt(Instant.EPOCH);
        long began = System.nanoTime();
        double packingMillis = commands.p99Millis(PacedCommands.until(LATENCY_TIME));
        store.awaitPacking();
        double packingSeconds = (System.nanoTime() - began) / 1e9;
        long packedBytes = bytesPerEvent();
        AlternatingReads reads = AlternatingReads.measure(unpacked, client, store.streams());
        row("| %d million events, cached | not packed | packed |", millions);
        row("| --- | --- | --- |");
        row("| bytes on disk for an event | %d | %d |", unpackedBytes, packedBytes);
        row(
                "| time to load a stream | %.0f µs | %.0f µs |",
                reads.unpacked().loadMicros(), reads.packed().loadMicros());
        row(
                "| events replayed per second | %,.0f | %,.0f |%n",
                reads.unpacked().replayedPerSecond(), reads.packed().replayedPerSecond());
        row("| work | time | written | commands per second | usual p99 | p99 meanwhile |");
        row("| --- | --- | --- | --- | --- | --- |");
        workRow("packing all segments", packingSeconds, commands, usualMillis, packingMillis);
        // The commands have paused for minutes, and the machine may have changed its speed.
        commands.calibrate();
        usualMillis = usualP99Millis(node, commands);
        measureErasures(
                client, commands, usualMillis, "the first erasure of a stream", FIRST_ERASED, 1);
        measureErasures(
                client, commands, usualMillis, "later ones", FIRST_ERASED + 1, LATER_ERASURES);
        long written = settledBytes(node);
        began = System.nanoTime();
        erase(client, FIRST_ERASED + 1 + LATER_ERASURES);
        row(
                "| a later one, without commands | %.1f s | %.1f MB | | | |%n",
                (System.nanoTime() - began) / 1e9, (node.bytesWritten() - written) / 1e6);
        return packedBytes;
    }

    /// {@return the p99 once the node has finished the work that earlier commands have caused}
    private static double usualP99Millis(RidgelineCluster node, PacedCommands commands)
            throws IOException {
        settledBytes(node);
        return commands.p99Millis(PacedCommands.until(LATENCY_TIME));
    }

    private void workRow(
            String work,
            double seconds,
            PacedCommands commands,
            double usualMillis,
            double millis) {
        row(
                "| %s | %.1f s | | %,.0f | %.1f ms | %.1f ms |",
                work, seconds, commands.perSecond(), usualMillis, millis);
    }

    /// Erases streams one after the other, while commands run.
    private void measureErasures(
            RidgelineClient client,
            PacedCommands commands,
            double usualMillis,
            String title,
            int first,
            int count) {
        long began = System.nanoTime();
        double p99Millis =
                commands.p99MillisDuring(() -> {
                    for (int stream = first; stream < first + count; stream++) {
                        erase(client, stream);
                    }
                });
        double seconds = (System.nanoTime() - began) / 1e9 / count;
        workRow(title, seconds, commands, usualMillis, p99Millis);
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
        try (PostgreSql postgres = new PostgreSql(folder, false, 0)) {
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
