package io.ridgeline.benchmarks.comparison;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.NodeStatus;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// One of three nodes, which has lost its events.
///
/// @param data the data folder of the cluster
/// @param ends the watermarks at the time of the loss, by partition
record WipedNode(RidgelineCluster cluster, Path data, Map<Integer, Long> ends) {
    private static final String NAME = "n3";
    private static final Duration TIME_PER_MILLION_MAX = Duration.ofMinutes(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /// Kills the node, and deletes its events.
    static WipedNode of(RidgelineCluster cluster, Path data) throws IOException {
        Map<Integer, Long> ends = watermarks(cluster.server("n1"));
        // The rest of the data folder has the node's identity.
        Path lost = storage(data);
        ProcessHandle process = ProcessHandle.of(pid(data)).orElseThrow();
        process.destroyForcibly();
        process.onExit().join();
        Processes.delete(lost);
        return new WipedNode(cluster, data, ends);
    }

    private static Path storage(Path data) {
        return data.resolve(NAME).resolve("data/storage-file");
    }

    private static long pid(Path data) throws IOException {
        return Long.parseLong(Files.readString(storage(data).resolve("lock")).strip());
    }

    /// {@return the node's folder}
    Path folder() {
        return data.resolve(NAME);
    }

    /// @param root the root directory of the project
    void start(Path root) throws IOException {
        String script = root.resolve("ridgeline").toString();
        Processes.run(List.of(script, "dev", "restart", NAME, "--data", data.toString()));
    }

    /// Gives the started node only the processor time that the others leave, as if it had a host of
    /// its own. Linux keeps a priority for each thread, and new threads inherit it.
    void lowerPriority() throws IOException {
        // A thread may end meanwhile.
        String renice =
                "renice -n 19 -p $(ls /proc/$0/task) > /dev/null 2>&1; [ $(ps -o ni= -p $0) = 19 ]";
        Processes.run(List.of("sh", "-c", renice, Long.toString(pid(data))));
    }

    /// Waits until the node has all lost events again, and its replicas vote.
    ///
    /// @param millions their number, which limits the time
    void awaitRebuild(int millions) throws IOException {
        long began = System.nanoTime();
        while (!hasReachedEnds(watermarks(cluster.server(NAME))) || isDegraded()) {
            if (System.nanoTime() - began > TIME_PER_MILLION_MAX.toNanos() * millions) {
                throw new IOException("the node has not caught up in time");
            }
            Processes.pause(POLL_INTERVAL);
        }
    }

    private boolean isDegraded() {
        try (RidgelineClient client = RidgelineClient.connect(cluster.server("n1"))) {
            return Admin.of(client).health().findings().stream()
                    .anyMatch(finding -> finding.node().equals(NAME));
        }
    }

    private boolean hasReachedEnds(Map<Integer, Long> watermarks) {
        return ends.entrySet().stream()
                .allMatch(end -> watermarks.getOrDefault(end.getKey(), 0L) >= end.getValue());
    }

    private static Map<Integer, Long> watermarks(String server) {
        try (RidgelineClient client = RidgelineClient.connect(server)) {
            return Admin.of(client).status().partitions().stream()
                    .collect(
                            Collectors.toMap(
                                    NodeStatus.Partition::partition,
                                    NodeStatus.Partition::watermark));
        }
    }
}
