package io.ridgeline.benchmarks.comparison;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Compares bulk appends and the replay of their events on one node with a PostgreSQL table.
final class BulkTable {
    private static final int TURNS = 3;
    private static final int WARM_UP_SECONDS = 3;

    private BulkTable() {}

    /// {@return the table in Markdown}
    ///
    /// @param folder an empty directory that the user `postgres` can access
    /// @param seconds the length of a turn
    static String measure(Path root, Path folder, int seconds) throws IOException {
        try (PostgreSql postgres = new PostgreSql(folder, false);
                RidgelineCluster ridgeline =
                        new RidgelineCluster(root, folder, 1, seconds, WARM_UP_SECONDS)) {
            return "| events per second | Ridgeline | PostgreSQL | ratio |\n| --- | --- | --- | --- |\n"
                    + row("bulk appends", _ -> ridgeline.load(), postgres::load)
                    + row("replay of everything", _ -> ridgeline.replay(), _ -> postgres.replay());
        }
    }

    private static String row(String name, Turns.Side ours, Turns.Side theirs) throws IOException {
        List<Measurement> medians = Turns.take(name, TURNS, ours, theirs);
        double own = medians.getFirst().perSecond();
        double other = medians.getLast().perSecond();
        return "| %s | %,.0f | %,.0f | **%.2f** |%n".formatted(name, own, other, own / other);
    }
}
