package io.ridgeline.cli.bench;

import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.Terminal;
import java.util.ArrayList;
import java.util.List;

/// Prints the result of `bench commands` for people.
final class CommandsBenchTable {
    private CommandsBenchTable() {}

    static void print(List<CommandsRow> rows, Terminal terminal) {
        List<String> titles =
                new ArrayList<>(
                        List.of(
                                "state",
                                "callers",
                                "commands/s",
                                "p50 µs",
                                "p99 µs",
                                "events read"));
        if (rows.getFirst().postgres() != null) {
            titles.addAll(List.of("PostgreSQL", "ratio"));
        }
        Table table = new Table(titles.toArray(String[]::new));
        for (CommandsRow row : rows) {
            BenchResult result = row.ridgeline().result();
            List<Object> cells =
                    new ArrayList<>(
                            List.of(
                                    row.cached() ? "cached" : "loaded",
                                    row.callers(),
                                    "%,.0f".formatted(result.perSecond()),
                                    "%,d".formatted(result.p50Micros()),
                                    "%,d".formatted(result.p99Micros()),
                                    "%,.0f".formatted(row.ridgeline().eventsPerLoad())));
            CommandsRow.Turn postgres = row.postgres();
            if (postgres != null) {
                cells.add("%,.0f".formatted(postgres.result().perSecond()));
                cells.add("%,.2f".formatted(row.ratio()));
            }
            table.row(cells.toArray());
        }
        terminal.print(table);
    }
}
