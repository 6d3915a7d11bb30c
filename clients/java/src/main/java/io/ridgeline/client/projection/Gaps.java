package io.ridgeline.client.projection;

import io.ridgeline.client.RecordedEvent;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The table with the events by which a version may differ from a rebuilt one. A row is changed
/// only under the lock of its range.
final class Gaps {
    static final String TABLE = "ridgeline_gaps";

    /// What has happened to an event. The names are stored.
    enum Kind {
        /// Its handler has failed. If its range has passed it, the group has skipped it.
        FAILED("its tables lack events that were skipped in its group"),
        /// It was trimmed before the version got there. One row stands for all of a range.
        TRIMMED("its tables lack events that were trimmed before it got there"),
        /// It was skipped for all readers after the version had passed it.
        APPLIED("its tables may include events that were skipped after it had passed them"),
        /// It is skipped for all readers, and the tables agree with that.
        SKIPPED("");

        private final String difference;

        Kind(String difference) {
            this.difference = difference;
        }
    }

    private Gaps() {}

    static void create(Tables sql, Dialect dialect) throws SQLException {
        sql.execute(
                dialect.createTable(
                        TABLE,
                        "ordinal BIGINT PRIMARY KEY, range_index INT NOT NULL, stream_id VARCHAR(32) NOT NULL, version BIGINT NOT NULL, kind VARCHAR(20) NOT NULL"));
    }

    /// {@return the rows between two ordinals, both inclusive}
    static Map<Long, Kind> between(Tables sql, long first, long last) throws SQLException {
        Map<Long, Kind> kinds = new HashMap<>();
        sql.query(
                "SELECT ordinal, kind FROM " + TABLE + " WHERE ordinal BETWEEN ? AND ?",
                row -> kinds.put(row.getLong(1), Kind.valueOf(row.getString(2))),
                first,
                last);
        return kinds;
    }

    static void put(Tables sql, int range, RecordedEvent event, Kind kind) throws SQLException {
        remove(sql, event);
        sql.update(
                "INSERT INTO " + TABLE + " VALUES (?, ?, ?, ?, ?)",
                event.ordinal(),
                range,
                StreamId.of(event).digest(),
                event.version(),
                kind);
    }

    /// A trim can take any number of events, so the row names no event and no stream.
    static void putTrimmed(Tables sql, int range) throws SQLException {
        long key = -1L - range;
        if (between(sql, key, key).isEmpty()) {
            sql.update(
                    "INSERT INTO " + TABLE + " VALUES (?, ?, '', -1, ?)", key, range, Kind.TRIMMED);
        }
    }

    static void remove(Tables sql, RecordedEvent event) throws SQLException {
        sql.update("DELETE FROM " + TABLE + " WHERE ordinal = ?", event.ordinal());
    }

    /// A rebuild lacks erased events, too, and the handler of the notice removes their effects.
    static void removeErased(Tables sql, RecordedEvent notice) throws SQLException {
        Erased erased = new Erased(notice);
        for (long[] row :
                sql.query(
                        "SELECT ordinal, version FROM " + TABLE + " WHERE stream_id = ?",
                        found -> new long[] {found.getLong(1), found.getLong(2)},
                        StreamId.of(notice).digest())) {
            if (erased.contains(row[1])) {
                sql.update("DELETE FROM " + TABLE + " WHERE ordinal = ?", row[0]);
            }
        }
    }

    /// {@return a warning for each kind of difference from a rebuilt version}
    static List<String> warnings(Tables sql) throws SQLException {
        return sql.query(
                "SELECT g.kind, COUNT(*) FROM "
                        + TABLE
                        + " g JOIN "
                        + PositionTables.RANGES
                        + " r ON r.range_index = g.range_index WHERE g.kind <> 'SKIPPED'"
                        + " AND (g.kind <> 'FAILED' OR g.ordinal <= r.ordinal) GROUP BY g.kind ORDER BY g.kind",
                row -> {
                    Kind kind = Kind.valueOf(row.getString(1));
                    String count = kind == Kind.TRIMMED ? "" : " (" + row.getLong(2) + ")";
                    return "it needs a rebuild, since %s%s; raise its version"
                            .formatted(kind.difference, count);
                });
    }
}
