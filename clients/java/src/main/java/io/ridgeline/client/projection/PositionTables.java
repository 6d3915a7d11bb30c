package io.ridgeline.client.projection;

import io.ridgeline.client.Position;
import io.ridgeline.client.RangeHandler;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The two tables with the positions of a version, in its own schema. One has a row for each range.
/// The other has the streams that are ahead of their range, because an earlier event has failed.
final class PositionTables {
    static final String RANGES = "ridgeline_ranges";

    static final String COUNTS = "range_index, generation, writes";
    private static final String STREAMS = "ridgeline_overtakes";
    private static final String SELECT =
            "SELECT range_index, generation, writes, ordinal, highest_ordinal, phase, seen FROM "
                    + RANGES;

    /// How far a range is from the present. The names are stored.
    enum Phase {
        /// It has never caught up, or not since the database was restored.
        BUILDING,
        /// Its version was not running for a while.
        BEHIND,
        /// Its version was not running for a while, after [#LIVE_PARKED]. It catches up without its
        /// parked streams, since one bad event must not keep a restarted application from serving.
        BEHIND_PARKED,
        /// It has caught up.
        LIVE,
        /// It has caught up, and has parked a stream since.
        LIVE_PARKED;

        boolean isLive() {
            return this == LIVE || this == LIVE_PARKED;
        }

        /// {@return the phase after a downtime}
        Phase left() {
            return switch (this) {
                case LIVE -> BEHIND;
                case LIVE_PARKED -> BEHIND_PARKED;
                case BUILDING, BEHIND, BEHIND_PARKED -> this;
            };
        }

        /// {@return the phase after the progress of its owner}
        Phase after(RangeHandler.Range progress) {
            if (!progress.hasParked()) {
                return progress.isCaughtUp() ? LIVE : this;
            }
            return isLive() || (this == BEHIND_PARKED && progress.isCaughtUp())
                    ? LIVE_PARKED
                    : this;
        }
    }

    /// The row of a range.
    ///
    /// @param writes rises with each transaction of its owner, so it reveals a restore
    /// @param ordinal all events of the range up to it are in the tables
    /// @param highestOrdinal at least that of each of its streams
    /// @param seen the text of a position with the newest events of some transactions
    record Row(
            int index,
            long generation,
            long writes,
            long ordinal,
            long highestOrdinal,
            Phase phase,
            String seen) {
        /// {@return whether no other owner, and no restore, has changed it}
        boolean isAsLeft(@Nullable Row left) {
            return left != null && generation == left.generation && writes == left.writes;
        }

        /// {@return the row for the next write}
        Row next() {
            return takenIn(generation);
        }

        Row takenIn(long newGeneration) {
            return new Row(index, newGeneration, writes + 1, ordinal, highestOrdinal, phase, seen);
        }

        Row passing(long passed) {
            return new Row(
                    index,
                    generation,
                    writes,
                    Math.max(ordinal, passed),
                    highestOrdinal,
                    phase,
                    seen);
        }

        Row overtakenBy(long ofStream) {
            return new Row(
                    index,
                    generation,
                    writes,
                    ordinal,
                    Math.max(highestOrdinal, ofStream),
                    phase,
                    seen);
        }

        Row in(Phase next) {
            return new Row(index, generation, writes, ordinal, highestOrdinal, next, seen);
        }

        Row seeing(Position position) {
            return new Row(
                    index, generation, writes, ordinal, highestOrdinal, phase, position.toString());
        }

        /// {@return whether some of its streams may be ahead of it}
        boolean isOvertaken() {
            return highestOrdinal > ordinal;
        }
    }

    private PositionTables() {}

    static void create(Tables sql, Dialect dialect) throws SQLException {
        sql.execute(
                dialect.createTable(
                        RANGES,
                        "range_index INT PRIMARY KEY, generation BIGINT NOT NULL, writes BIGINT NOT NULL, ordinal BIGINT NOT NULL,"
                                + " highest_ordinal BIGINT NOT NULL, phase VARCHAR(20) NOT NULL, seen TEXT NOT NULL"));
        sql.execute(
                dialect.createTable(
                        STREAMS,
                        "range_index INT, stream_id VARCHAR(32), ordinal BIGINT NOT NULL, PRIMARY KEY (range_index, stream_id)"));
    }

    static void fill(Tables sql, int rangeCount) throws SQLException {
        sql.execute(
                IntStream.range(0, rangeCount)
                        .mapToObj(index ->
                                "(" + index + ", 0, 0, -1, -1, '" + Phase.BUILDING + "', '')")
                        .collect(
                                Collectors.joining(
                                        ", ", "INSERT INTO " + RANGES + " VALUES ", "")));
    }

    static List<Row> readAll(Tables sql) throws SQLException {
        return sql.query(SELECT + " ORDER BY range_index", PositionTables::rowOf);
    }

    /// {@return the generation and the writes of all ranges, without their other columns}
    static List<Row> readCounts(Tables sql) throws SQLException {
        return sql.query("SELECT " + COUNTS + " FROM " + RANGES, PositionTables::countsOf);
    }

    /// Maps the columns [#COUNTS]. It asks for them by name, since PostgreSQL's driver confuses the
    /// columns of joined statements if `prepareThreshold` is −1.
    static Row countsOf(ResultSet row) throws SQLException {
        return new Row(
                row.getInt("range_index"),
                row.getLong("generation"),
                row.getLong("writes"),
                -1,
                -1,
                Phase.BUILDING,
                "");
    }

    /// {@return some rows by their index} All callers lock them in that order.
    static SortedMap<Integer, Row> lock(Tables sql, Collection<Integer> ranges)
            throws SQLException {
        SortedMap<Integer, Row> rows = new TreeMap<>();
        sql.query(
                        SELECT
                                + " WHERE range_index IN "
                                + Tables.parameters(ranges.size())
                                + " ORDER BY range_index FOR UPDATE",
                        PositionTables::rowOf,
                        ranges.toArray())
                .forEach(row -> rows.put(row.index(), row));
        return rows;
    }

    private static Row rowOf(ResultSet row) throws SQLException {
        return new Row(
                row.getInt(1),
                row.getLong(2),
                row.getLong(3),
                row.getLong(4),
                row.getLong(5),
                Phase.valueOf(row.getString(6)),
                row.getString(7));
    }

    /// Replaces locked rows, and deletes the streams that they have passed.
    static void write(Tables sql, Map<Integer, Row> before, Collection<Row> after)
            throws SQLException {
        for (Row row : after) {
            sql.batch(
                    "UPDATE "
                            + RANGES
                            + " SET generation = ?, writes = ?, ordinal = ?, highest_ordinal = ?, phase = ?, seen = ? WHERE range_index = ?",
                    row.generation(),
                    row.writes(),
                    row.ordinal(),
                    row.highestOrdinal(),
                    row.phase(),
                    row.seen(),
                    row.index());
        }
        for (Row row : after) {
            Row old = Objects.requireNonNull(before.get(row.index()));
            if (row.ordinal() > old.ordinal()
                    && (old.isOvertaken() || row.highestOrdinal() > old.highestOrdinal())) {
                sql.batch(
                        "DELETE FROM " + STREAMS + " WHERE range_index = ? AND ordinal <= ?",
                        row.index(),
                        row.ordinal());
            }
        }
    }

    /// Counts a write of a row, unless it has another count.
    ///
    /// @return whether it has
    static boolean count(Tables sql, int range, long writes) throws SQLException {
        return sql.update(
                        "UPDATE "
                                + RANGES
                                + " SET writes = writes + 1 WHERE range_index = ? AND writes = ?",
                        range,
                        writes)
                == 1;
    }

    /// Changes the phases of all ranges.
    static void changePhases(Tables sql, int rangeCount, UnaryOperator<Phase> change)
            throws SQLException {
        SortedMap<Integer, Row> rows = lock(sql, IntStream.range(0, rangeCount).boxed().toList());
        write(
                sql,
                rows,
                rows.values().stream().map(row -> row.in(change.apply(row.phase()))).toList());
    }

    /// {@return the ordinals of those of some streams that are ahead of their range, by digest}
    static Map<String, Long> overtakes(Tables sql, int range, Collection<String> digests)
            throws SQLException {
        Map<String, Long> ordinals = new HashMap<>();
        sql.query(
                "SELECT stream_id, ordinal FROM "
                        + STREAMS
                        + " WHERE range_index = ? AND stream_id IN "
                        + Tables.parameters(digests.size()),
                row -> ordinals.put(row.getString(1), row.getLong(2)),
                Stream.concat(Stream.of(range), digests.stream()).toArray());
        return ordinals;
    }

    /// @param isNew whether the stream has no row yet
    static void writeOvertake(Tables sql, int range, String digest, long ordinal, boolean isNew)
            throws SQLException {
        sql.batch(
                isNew
                        ? "INSERT INTO "
                                + STREAMS
                                + " (ordinal, range_index, stream_id) VALUES (?, ?, ?)"
                        : "UPDATE "
                                + STREAMS
                                + " SET ordinal = ? WHERE range_index = ? AND stream_id = ?",
                ordinal,
                range,
                digest);
    }

    /// {@return the newest events in some rows, as one position for each cluster and history}
    static List<Position> seenBy(List<Row> rows) {
        Map<List<Object>, SortedMap<Integer, Position.Place>> byHistory = new LinkedHashMap<>();
        for (Row row : rows) {
            Position seen = Position.parse(row.seen());
            seen.partitions()
                    .forEach((partition, place) ->
                            byHistory
                                    .computeIfAbsent(
                                            List.of(
                                                    Objects.requireNonNull(seen.cluster()),
                                                    place.history()),
                                            key -> new TreeMap<>())
                                    .merge(partition, place, PositionTables::later));
        }
        return byHistory.entrySet().stream()
                .map(each -> new Position((UUID) each.getKey().get(0), each.getValue()))
                .toList();
    }

    /// {@return the later of two places in a partition} A member gets the events of a new history
    /// only after the node has checked the places in the old one.
    static Position.Place later(Position.Place one, Position.Place other) {
        if (one.history() != other.history()) {
            return one.history() > other.history() ? one : other;
        }
        return one.sequence() > other.sequence() ? one : other;
    }
}
