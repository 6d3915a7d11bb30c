package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.client.Appender;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Measures what deleted events leave behind on one node. In each stage, events of 1 KiB are
/// appended and expire, and the node is restarted.
final class RetentionTable {
    private static final int STAGES = 4;
    private static final int EVENTS = 1_000_000;
    private static final int EVENTS_IN_POSTGRES = 100_000;
    private static final int LONG_STREAMS = 8;
    private static final int EVENT_BYTES = 1_024;

    /// The time without a change after which the space counts as freed.
    private static final Duration SETTLED = Duration.ofSeconds(6);

    private final Path root;
    private final Path folder;
    private final @Nullable PostgreSql database;
    private final int stageEvents;

    private record Stage(long diskBytes, long heapBytes, double startSeconds) {}

    /// @param root the root directory of the project
    /// @param database the server that stores the events; null for files
    RetentionTable(Path root, Path folder, @Nullable PostgreSql database) {
        this.root = root;
        this.folder = folder;
        this.database = database;
        stageEvents = (database == null ? EVENTS : EVENTS_IN_POSTGRES) / STAGES;
    }

    /// {@return the table in Markdown}
    String measure() throws IOException {
        return
"""
| %,d deleted events in | bytes left by each | heap after a start, by quarter | CPU time to start, by quarter |
| --- | --- | --- | --- |
"""
                        .formatted(STAGES * stageEvents)
                + row("a stream each", "short", Integer.MAX_VALUE)
                + row(LONG_STREAMS + " streams", "long", LONG_STREAMS);
    }

    private String row(String title, String name, int streams) throws IOException {
        List<Stage> stages = new ArrayList<>();
        RidgelineCluster node = start(name);
        try {
            for (int stage = 0; stage < STAGES; stage++) {
                appendAndExpire(node, stage * stageEvents, streams);
                long diskBytes = settledBytes(name);
                node.close();
                node = start(name);
                double startSeconds = node.cpuSeconds();
                stages.add(new Stage(diskBytes, node.liveHeapBytes(), startSeconds));
                // Standard output has nothing but the table.
                System.err.println(title + ": " + stages.getLast());
            }
        } finally {
            node.close();
        }
        // The first stage includes the fixed costs, such as the segments that are allocated in
        // advance.
        long left =
                (stages.getLast().diskBytes() - stages.getFirst().diskBytes())
                        / ((STAGES - 1L) * stageEvents);
        return "| %s | %,d | %s MiB | %s s |%n"
                .formatted(
                        title,
                        left,
                        list(stages, stage -> "" + (stage.heapBytes() >> 20)),
                        list(stages, stage -> "%.1f".formatted(stage.startSeconds())));
    }

    private static String list(List<Stage> stages, Function<Stage, String> value) {
        return stages.stream().map(value).collect(Collectors.joining(", "));
    }

    private RidgelineCluster start(String name) throws IOException {
        List<String> options =
                new ArrayList<>(
                        List.of(
                                "-Dridgeline.retention.interval=2s",
                                "-Dridgeline.retention.trims-per-second=100000"));
        options.addAll(
                database == null
                        ? List.of(
                                "-Dridgeline.storage.file.segment-size=4M",
                                "-Dridgeline.storage.file.pack-after=2s")
                        : database.nodeOptions(name));
        return new RidgelineCluster(
                root,
                Files.createDirectories(folder.resolve(name)),
                1,
                0,
                0,
                options.toArray(String[]::new));
    }

    private void appendAndExpire(RidgelineCluster node, int first, int streams) throws IOException {
        RandomGenerator random = new SplittableRandom(first);
        try (RidgelineClient client = node.connect()) {
            client.retention()
                    .set(RetentionRule.ofPrefix("sensor-").withMaxAge(Duration.ofSeconds(1)));
            try (Appender appender = client.appender()) {
                for (int i = first; i < first + stageEvents; i++) {
                    byte[] data = new byte[EVENT_BYTES];
                    random.nextBytes(data);
                    appender.add(
                            client.append("sensor-" + i % streams)
                                    .event(
                                            EventData.of(
                                                    "Measured", "application/octet-stream", data)));
                }
            }
            // Rules follow the cluster order, so a later event expires after all of these.
            client.append("sensor-last").event("Measured", "0").send();
            while (client.range("sensor-last", "").count() > 0) {
                Processes.pause(Duration.ofMillis(200));
            }
        }
    }

    private long settledBytes(String name) throws IOException {
        long before = -1;
        long bytes = bytes(name);
        while (bytes != before) {
            before = bytes;
            Processes.pause(SETTLED);
            bytes = bytes(name);
        }
        return bytes;
    }

    private long bytes(String name) throws IOException {
        return database != null
                ? database.compactedBytes(name)
                : AgedStore.bytesIn(folder.resolve(name).resolve("data"));
    }
}
