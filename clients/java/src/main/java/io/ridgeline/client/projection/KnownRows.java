package io.ridgeline.client.projection;

import io.ridgeline.client.projection.PositionTables.Row;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/// The newest state that each row of a range is known to have had. A row that is older than that
/// was restored. Thread-safe.
final class KnownRows {
    private final Map<Integer, Row> newest = new ConcurrentHashMap<>();

    void add(List<Row> rows) {
        rows.forEach(row ->
                newest.merge(
                        row.index(), row, (known, other) -> isOlder(other, known) ? known : other));
    }

    void clear() {
        newest.clear();
    }

    /// {@return a test for rows that are read after this call}
    Predicate<Row> isRestored() {
        Map<Integer, Row> known = Map.copyOf(newest);
        return row -> isOlder(row, known.getOrDefault(row.index(), row));
    }

    /// An earlier owner that was frozen may have written to a restored row, so the count of writes
    /// is not enough.
    private static boolean isOlder(Row row, Row other) {
        return row.writes() < other.writes() || row.generation() < other.generation();
    }
}
