package io.ridgeline.benchmarks.comparison;

import static io.ridgeline.benchmarks.comparison.AgedStore.STREAM_EVENTS;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.NodeStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Measures how long it takes to get an [AgedStore] back: on one of three nodes that has lost its
/// disk, and on a new node from a backup.
///
/// @param folder an empty directory
record RebuildTable(Path root, Path folder, int millions) {
    private static final String LOST_NODE = "n3";
    private static final Duration TIME_PER_MILLION_MAX = Duration.ofMinutes(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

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
            AgedTable.require(events, AgedTable.count(client, Source.all()));
        }
        return table.toString();
    }

    private static String row(String work, long events, long nanos) {
        return "| %s | %.0f s | %,.0f |%n".formatted(work, nanos / 1e9, events * 1e9 / nanos);
    }

    /// {@return the time from the start of an empty node until it has all events}
    private long rebuild(RidgelineCluster cluster, Path data) throws IOException {
        Map<Integer, Long> ends = watermarks(cluster.server("n1"));
        // The rest of the data folder has the node's identity.
        Path lost = data.resolve(LOST_NODE).resolve("data/storage-file");
        long pid = Long.parseLong(Files.readString(lost.resolve("lock")).strip());
        ProcessHandle process = ProcessHandle.of(pid).orElseThrow();
        process.destroyForcibly();
        process.onExit().join();
        Processes.delete(lost);
        long began = System.nanoTime();
        Processes.run(List.of(script(), "dev", "restart", LOST_NODE, "--data", data.toString()));
        while (!hasReached(watermarks(cluster.server(LOST_NODE)), ends)) {
            if (System.nanoTime() - began > TIME_PER_MILLION_MAX.toNanos() * millions) {
                throw new IOException("the node has not caught up in time");
            }
            Processes.pause(POLL_INTERVAL);
        }
        return System.nanoTime() - began;
    }

    private static boolean hasReached(Map<Integer, Long> watermarks, Map<Integer, Long> ends) {
        return ends.entrySet().stream()
                .allMatch(end -> watermarks.getOrDefault(end.getKey(), 0L) >= end.getValue());
    }

    private static Map<Integer, Long> watermarks(String server) {
        try (RidgelineClient client = RidgelineClient.connect(server)) {
            return client.status().partitions().stream()
                    .collect(
                            Collectors.toMap(
                                    NodeStatus.Partition::partition,
                                    NodeStatus.Partition::watermark));
        }
    }

    /// {@return the time that a command takes}
    private long run(RidgelineCluster cluster, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(script()));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--server", cluster.servers(), "--timeout", "5m"));
        long began = System.nanoTime();
        Processes.run(command);
        return System.nanoTime() - began;
    }

    private String script() {
        return root.resolve("ridgeline").toString();
    }
}
