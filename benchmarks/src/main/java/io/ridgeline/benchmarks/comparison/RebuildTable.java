package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.AgedStore.STREAM_EVENTS;

import io.ridgeline.benchmarks.process.PageCache;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Compares the long jobs on an [AgedStore] with those of PostgreSQL on the same events: a replay,
/// a backup, a restore, and the rebuild of a node. The two sides of each row run one after the
/// other.
final class RebuildTable {
    /// The events are minutes old, not weeks.
    private static final String PACK_AT_ONCE = "-Dridgeline.storage.file.pack-after=1s";

    private static final int REPLAY_TURNS = 3;
    private static final Duration SETTLED_TIME = Duration.ofSeconds(3);

    private final Path root;
    private final Path folder;
    private final int millions;
    private final long events;
    private final StringBuilder speeds = new StringBuilder();
    private final StringBuilder sizes = new StringBuilder();

    /// @param folder an empty directory that the user `postgres` can access
    RebuildTable(Path root, Path folder, int millions) {
        this.root = root;
        this.folder = folder;
        this.millions = millions;
        events = millions * 1_000_000L;
    }

    /// {@return the tables in Markdown}
    String measure() throws IOException {
        Path source = Files.createDirectory(folder.resolve("source"));
        try (PostgreSql postgres = new PostgreSql(folder, false)) {
            postgres.fillWith(storeIn(source));
            try (RidgelineCluster node = RidgelineCluster.trained(root, source, 1, 0);
                    RidgelineClient client = node.connect()) {
                storeIn(source).fill(client);
                compareReplays("replay, not packed", node, client, postgres);
            }
            try (RidgelineCluster node = packing(source, 1);
                    RidgelineClient client = node.connect()) {
                storeIn(source).awaitPacking();
                compareReplays("replay, packed", node, client, postgres);
                speed(
                        "full backup",
                        "`pg_dump -Fc`",
                        run(node, "backup", "create"),
                        postgres.dump());
            }
            compareRestores(storeIn(source).bytes(), postgres);
            Processes.delete(source);
            compareRebuilds(postgres);
        }
        return """
        | %d million events | Ridgeline | compared with | PostgreSQL | ratio of speeds |
        | --- | --- | --- | --- | --- |
        %s
        | most disk used | bytes for an event | to the source's size |
        | --- | --- | --- |
        %s\
        """
                .formatted(millions, speeds, sizes);
    }

    private AgedStore storeIn(Path home) {
        return new AgedStore(home.resolve("data"), (int) (events / STREAM_EVENTS), false);
    }

    private RidgelineCluster packing(Path home, int nodes) throws IOException {
        return new RidgelineCluster(root, home, nodes, 0, 0, PACK_AT_ONCE);
    }

    /// Waits until merges and packing have ended, and the page cache is written.
    private static void settle(RidgelineCluster cluster) throws IOException {
        double before;
        do {
            before = cluster.cpuSeconds();
            Processes.pause(SETTLED_TIME);
        } while (cluster.cpuSeconds() - before > 0.2 * SETTLED_TIME.toSeconds());
        Processes.run(List.of("sync"));
    }

    private void compareReplays(
            String job, RidgelineCluster node, RidgelineClient client, PostgreSql postgres)
            throws IOException {
        settle(node);
        List<Measurement> medians =
                Turns.take(
                        job,
                        REPLAY_TURNS,
                        _ -> {
                            long began = System.nanoTime();
                            AgedStore.require(events, AgedStore.count(client, Source.all()));
                            return new Measurement(events / secondsSince(began), 0);
                        },
                        _ -> postgres.replay());
        speed(
                job,
                "`COPY`",
                events / medians.getFirst().perSecond(),
                events / medians.getLast().perSecond());
    }

    private void compareRestores(long sourceBytes, PostgreSql postgres) throws IOException {
        Path home = Files.createDirectory(folder.resolve("restored"));
        double seconds;
        try (RidgelineCluster node = packing(home, 1);
                RidgelineClient client = node.connect();
                PeakSize peak = new PeakSize(home.resolve("data"))) {
            seconds = run(node, "restore");
            AgedStore.require(
                    STREAM_EVENTS, AgedStore.count(client, Source.stream(AgedStore.stream(0))));
            settle(node);
            size("restore", peak.bytes(), sourceBytes);
            AgedStore.require(events, AgedStore.count(client, Source.all()));
        }
        speed("restore on one node", "`pg_restore -j 2`", seconds, postgres.restore());
        Processes.delete(home);
    }

    /// The cluster gets its events from the backup, which is faster than appending them.
    private void compareRebuilds(PostgreSql postgres) throws IOException {
        Path home = Files.createDirectory(folder.resolve("cluster"));
        Path data = home.resolve("data");
        try (RidgelineCluster cluster = packing(home, 3)) {
            double _ = run(cluster, "restore");
            settle(cluster);
            WipedNode node = WipedNode.of(cluster, data);
            settle(cluster);
            PageCache.load(data);
            double seconds;
            try (PeakSize peak = new PeakSize(node.folder())) {
                long began = System.nanoTime();
                node.start(root);
                node.awaitRebuild(millions);
                seconds = secondsSince(began);
                settle(cluster);
                size("rebuild", peak.bytes(), AgedStore.bytesIn(data.resolve("n1")));
            }
            speed(
                    "rebuild one of three nodes, with its start",
                    "`pg_basebackup`",
                    seconds,
                    postgres.copyFiles());
        }
    }

    /// {@return the seconds that a command for the folder of backups takes}
    private double run(RidgelineCluster cluster, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(root.resolve("ridgeline").toString()));
        command.addAll(List.of(arguments));
        command.add(folder.resolve("backups").toString());
        command.addAll(List.of("--server", cluster.servers(), "--timeout", "5m"));
        long began = System.nanoTime();
        Processes.run(command);
        return secondsSince(began);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private void speed(String job, String peer, double ourSeconds, double theirSeconds) {
        add(
                speeds,
                "| %s | %.1f s | %s | %.1f s | **%.2f** |"
                        .formatted(job, ourSeconds, peer, theirSeconds, theirSeconds / ourSeconds));
    }

    private void size(String job, long peakBytes, long sourceBytes) {
        add(
                sizes,
                "| %s | %d | **%.2f** |"
                        .formatted(job, peakBytes / events, (double) peakBytes / sourceBytes));
    }

    private static void add(StringBuilder table, String row) {
        // Standard output has nothing but the tables.
        System.err.println(row);
        table.append(row).append('\n');
    }
}
