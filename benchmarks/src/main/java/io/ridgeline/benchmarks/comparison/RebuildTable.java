package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.AgedStore.STREAM_EVENTS;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Measures how long it takes to get an [AgedStore] back: on one of three nodes that has lost its
/// disk, and on a new node from a backup.
///
/// @param folder an empty directory
record RebuildTable(Path root, Path folder, int millions) {
    /// {@return the table in Markdown}
    String measure() throws IOException {
        long events = millions * 1_000_000L;
        String backups = folder.resolve("backups").toString();
        StringBuilder table = new StringBuilder();
        table.append("| %d million events | time | events per second |%n".formatted(millions));
        table.append("| --- | --- | --- |\n");
        Path old = Files.createDirectory(folder.resolve("old"));
        try (RidgelineCluster cluster = RidgelineCluster.trained(root, old, 3, 0);
                RidgelineClient client = cluster.connect()) {
            Path data = old.resolve("data");
            new AgedStore(data, (int) (events / STREAM_EVENTS), false).fill(client);
            table.append(row("rebuild a node", events, rebuild(cluster, data)));
            table.append(row("create a backup", events, run(cluster, "backup", "create", backups)));
        }
        Path restored = Files.createDirectory(folder.resolve("restored"));
        try (RidgelineCluster node = RidgelineCluster.trained(root, restored, 1, 0);
                RidgelineClient client = node.connect()) {
            table.append(row("restore it on one node", events, run(node, "restore", backups)));
            AgedStore.require(events, AgedStore.count(client, Source.all()));
        }
        return table.toString();
    }

    private static String row(String work, long events, long nanos) {
        return "| %s | %.0f s | %,.0f |%n".formatted(work, nanos / 1e9, events * 1e9 / nanos);
    }

    /// {@return the time from the start of an empty node until it has all events}
    private long rebuild(RidgelineCluster cluster, Path data) throws IOException {
        WipedNode node = WipedNode.of(cluster, data);
        long began = System.nanoTime();
        node.start(root);
        node.awaitRebuild(millions);
        return System.nanoTime() - began;
    }

    /// {@return the time that a command takes}
    private long run(RidgelineCluster cluster, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(root.resolve("ridgeline").toString()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--server", cluster.servers(), "--timeout", "5m"));
        long began = System.nanoTime();
        Processes.run(command);
        return System.nanoTime() - began;
    }
}
