package io.ridgeline.benchmarks.comparison;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Compares appends over HTTP with those of the Java client, in turns on the same node.
final class HttpTable {
    private static final int CALLERS = 64;
    private static final int TURNS = 5;

    private HttpTable() {}

    /// {@return the table in Markdown}
    ///
    /// @param seconds twice the length of a turn
    /// @param warmUpSeconds the length of a turn of the warm-up
    static String measure(Path root, Path folder, int seconds, int warmUpSeconds)
            throws IOException {
        try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, seconds);
                AppendLoad client = new AppendLoad(node);
                HttpLoad http = new HttpLoad(node.managementPort(), CALLERS)) {
            compare("warm-up", client, http, warmUpSeconds);
            List<Measurement> medians =
                    compare("HTTP, Java client", client, http, Math.max(1, seconds / 2));
            double ours = medians.getFirst().perSecond();
            double theirs = medians.getLast().perSecond();
            return """
            | one node | HTTP | Java client | ratio | target |
            | --- | --- | --- | --- | --- |
            | %d callers that append single events | %,.0f/s | %,.0f/s | %.2f | 0.30 |
            """
                    .formatted(CALLERS, ours, theirs, ours / theirs);
        }
    }

    private static List<Measurement> compare(
            String name, AppendLoad client, HttpLoad http, int turnSeconds) throws IOException {
        Duration turn = Duration.ofSeconds(turnSeconds);
        return Turns.take(
                name,
                TURNS,
                _ -> client.measure(CALLERS, turn, http::append),
                _ -> client.append(CALLERS, turn));
    }
}
