package io.ridgeline.benchmarks.comparison;

/// How some background work has delayed [PacedCommands].
///
/// @param seconds the time that the work has taken
/// @param usualMillis the p99 without the work
/// @param millis the p99 during it
record LatencyImpact(double seconds, double commandsPerSecond, double usualMillis, double millis) {
    /// The head of a table of [rows][#row] in Markdown.
    static final String HEAD =
            """
            | work | takes | commands per second | usual p99 | p99 meanwhile | ratio |
            | --- | --- | --- | --- | --- | --- |\
            """;

    LatencyImpact withSeconds(double other) {
        return new LatencyImpact(other, commandsPerSecond, usualMillis, millis);
    }

    String row(String work) {
        return "| %s | %.1f s | %,.0f | %.1f ms | %.1f ms | %.1f |"
                .formatted(
                        work,
                        seconds,
                        commandsPerSecond,
                        usualMillis,
                        millis,
                        millis / usualMillis);
    }
}
