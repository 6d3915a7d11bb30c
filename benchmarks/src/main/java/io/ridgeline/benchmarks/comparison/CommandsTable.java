package io.ridgeline.benchmarks.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.benchmarks.process.Processes;
import io.ridgeline.benchmarks.process.SlowDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares the commands of an application, each a load and an append, with a plain PostgreSQL
/// table. It starts its own servers. With several nodes, PostgreSQL has a synchronous standby.
///
/// @param folder an empty directory that the user `postgres` can access
/// @param options further options of `ridgeline bench commands`
record CommandsTable(Path root, Path folder, int nodes, List<String> options) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TURN_SECONDS = 2;
    private static final Duration CLOUD_SYNC = Duration.ofMillis(2);

    /// {@return the table in Markdown}
    ///
    /// @param slowDisk the file that sets the delay of all syncs; null to measure without a delay
    ///   only
    /// @param isSlowOnly whether to leave out the rows without a delay
    String measure(@Nullable Path slowDisk, boolean isSlowOnly) throws IOException {
        StringBuilder table =
                new StringBuilder(
                        "| %s | callers | events read | Ridgeline | p99 | PostgreSQL | p99 | ratio |%n"
                                .formatted(nodes == 1 ? "one node" : nodes + " nodes"));
        table.append("| --- | --- | --- | --- | --- | --- | --- | --- |\n");
        try (PostgreSql postgres = new PostgreSql(folder, nodes > 1);
                RidgelineCluster ridgeline =
                        new RidgelineCluster(root, folder, nodes, TURN_SECONDS, 0)) {
            List<String> command =
                    new ArrayList<>(
                            List.of(
                                    root.resolve("ridgeline").toString(),
                                    "bench",
                                    "commands",
                                    "--yes",
                                    "--json"));
            command.addAll(
                    List.of("--server", ridgeline.servers(), "--postgres", postgres.jdbcUrl()));
            command.addAll(List.of("--seconds", Integer.toString(TURN_SECONDS)));
            command.addAll(options);
            if (!isSlowOnly) {
                table.append(rows(command, ""));
            }
            if (slowDisk == null) {
                return table.toString();
            }
            SlowDisk.set(slowDisk, CLOUD_SYNC);
            try {
                return table
                        + rows(command, ", %d ms more for a sync".formatted(CLOUD_SYNC.toMillis()));
            } finally {
                SlowDisk.set(slowDisk, Duration.ZERO);
            }
        }
    }

    private static String rows(List<String> command, String disk) throws IOException {
        StringBuilder rows = new StringBuilder();
        for (String line : Processes.run(command).lines().toList()) {
            JsonNode result = JSON.readTree(line);
            rows.append(
                    "| %s%s | %d | %d | %,.0f/s | %.1f ms | %,.0f/s | %.1f ms | **%.2f** |%n"
                            .formatted(
                                    result.path("cached").asBoolean()
                                            ? "cached state"
                                            : "load and append",
                                    disk,
                                    result.path("callers").asInt(),
                                    result.path("eventsPerLoad").asInt(),
                                    result.path("perSecond").asDouble(),
                                    result.path("p99Micros").asDouble() / 1e3,
                                    result.path("postgresPerSecond").asDouble(),
                                    result.path("postgresP99Micros").asDouble() / 1e3,
                                    result.path("perSecond").asDouble()
                                            / result.path("postgresPerSecond").asDouble()));
        }
        return rows.toString();
    }
}
