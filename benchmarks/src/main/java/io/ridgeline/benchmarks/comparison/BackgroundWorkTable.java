package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.AgedStore.STREAM_EVENTS;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Measures [PacedCommands] while a node merges its index, is backed up, or is rebuilt. [AgedTable]
/// does so for packing and erasing.
final class BackgroundWorkTable {
    private static final Duration FAILOVER_TIME = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
    private static final Duration MERGE_TIME_MAX = Duration.ofMinutes(10);

    /// A node merges this many runs of its index at once.
    private static final int MERGED_RUNS = 4;

    /// The size of the event ids in a run of over a million events.
    private static final long LARGE_RUN_BYTES = 10_000_000;

    /// The streams that are written before the runs are counted again.
    private static final int STEP_STREAMS = 1_000;

    private final Path root;
    private final Path folder;
    private final StringBuilder table = new StringBuilder(LatencyImpact.HEAD).append('\n');
    private int filledStreams;

    /// @param folder an empty directory
    BackgroundWorkTable(Path root, Path folder) {
        this.root = root;
        this.folder = folder;
    }

    /// {@return the table in Markdown}
    String measure() throws IOException {
        measureOneNode(Files.createDirectory(folder.resolve("one")));
        measureThreeNodes(Files.createDirectory(folder.resolve("three")));
        return table.toString();
    }

    private void measureOneNode(Path home) throws IOException {
        try (RidgelineCluster node =
                        new RidgelineCluster(root, home, 1, 0, 0, "-Dridgeline.buckets=1");
                RidgelineClient client = node.connect()) {
            AgedStore store = new AgedStore(home.resolve("data"), 0, false);
            fillUntil(MERGED_RUNS - 1, store, client);
            PacedCommands commands = new PacedCommands(client);
            commands.measureUsual();
            fillUntil(MERGED_RUNS, store, client);
            String size = "over %.1f million events".formatted(filledStreams * STREAM_EVENTS / 1e6);
            row("merging the index of " + size, commands.during(() -> awaitMerge(store)));
            commands.measureUsual();
            row("a backup of these", commands.during(() -> backUp(node, home)));
        }
    }

    private void fillUntil(int largeRuns, AgedStore store, RidgelineClient client) {
        while (store.countRuns(LARGE_RUN_BYTES) < largeRuns) {
            store.fill(client, filledStreams, filledStreams + STEP_STREAMS);
            filledStreams += STEP_STREAMS;
        }
    }

    private static void awaitMerge(AgedStore store) throws IOException {
        long began = System.nanoTime();
        while (store.countRuns(LARGE_RUN_BYTES) >= MERGED_RUNS) {
            if (System.nanoTime() - began > MERGE_TIME_MAX.toNanos()) {
                throw new IOException("the node has not merged its index in time");
            }
            Processes.pause(POLL_INTERVAL);
        }
    }

    /// The command has a low priority, since it would usually run on another machine.
    private void backUp(RidgelineCluster node, Path home) throws IOException {
        String script = root.resolve("ridgeline").toString();
        String backups = home.resolve("backups").toString();
        Processes.run(
                List.of(
                        "nice",
                        "-n",
                        "19",
                        script,
                        "backup",
                        "create",
                        backups,
                        "--server",
                        node.servers(),
                        "--timeout",
                        "5m"));
    }

    private void measureThreeNodes(Path home) throws IOException {
        try (RidgelineCluster cluster = RidgelineCluster.trained(root, home, 3, 0);
                RidgelineClient client = cluster.connect()) {
            Path data = home.resolve("data");
            new AgedStore(data, 1_000_000 / STREAM_EVENTS, false).fill(client);
            PacedCommands commands = new PacedCommands(client);
            commands.measureUsual();
            WipedNode node = WipedNode.of(cluster, data);
            // The failover and the start of a JVM on the same processors are not part of a rebuild.
            var _ = commands.during(() -> Processes.pause(FAILOVER_TIME));
            node.start(root);
            node.lowerPriority();
            row(
                    "rebuilding one of three nodes with a million events",
                    commands.during(() -> node.awaitRebuild(1)));
        }
    }

    private void row(String work, LatencyImpact impact) {
        // Standard output has nothing but the table.
        System.err.println(impact.row(work));
        table.append(impact.row(work)).append('\n');
    }
}
