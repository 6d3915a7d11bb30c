package io.ridgeline.benchmarks.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.benchmarks.process.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Compares the commands of an application, each a load and an append, with a plain PostgreSQL
/// table. It starts its own servers. With several nodes, PostgreSQL has a synchronous standby.
///
/// @param folder an empty directory that the user `postgres` can access
record CommandsTable(Path root, Path folder, int nodes) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TURN_SECONDS = 4;

    /// {@return the table in Markdown}
    String measure() throws IOException {
        StringBuilder table =
                new StringBuilder(
                        "| %s | callers | Ridgeline | events read | PostgreSQL | events read | ratio |%n"
                                .formatted(nodes == 1 ? "one node" : nodes + " nodes"));
        table.append("| --- | --- | --- | --- | --- | --- | --- |\n");
        try (PostgreSql postgres = new PostgreSql(folder, nodes > 1, TURN_SECONDS);
                RidgelineCluster ridgeline =
                        new RidgelineCluster(root, folder, nodes, TURN_SECONDS, 0)) {
            List<String> command =
                    new ArrayList<>(
                            List.of(
                                    root.resolve("ridgeline").toString(),
                                    "bench",
                                    "commands",
                                    "--json"));
            command.addAll(
                    List.of("--server", ridgeline.servers(), "--postgres", postgres.jdbcUrl()));
            command.addAll(List.of("--seconds", Integer.toString(TURN_SECONDS)));

            for (String line : Processes.run(command).lines().toList()) {
                table.append(row(JSON.readTree(line)));
            }
            return table
                    + "\nRead the query, then append with its condition, to plain appends: %.2f%n"
                            .formatted(QueryLoad.ratio(ridgeline.servers()));
        }
    }

    private static String row(JsonNode result) {
        return "| %s | %d | %,.0f/s | %d | %,.0f/s | %d | **%.2f** |%n"
                .formatted(
                        result.path("cached").asBoolean() ? "`Aggregates`" : "read and append",
                        result.path("callers").asInt(),
                        result.path("perSecond").asDouble(),
                        result.path("eventsPerLoad").asInt(),
                        result.path("postgresPerSecond").asDouble(),
                        result.path("postgresEventsPerLoad").asInt(),
                        result.path("ratio").asDouble());
    }
}
