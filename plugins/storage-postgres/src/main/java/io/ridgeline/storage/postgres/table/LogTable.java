package io.ridgeline.storage.postgres.table;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import io.ridgeline.storage.postgres.sql.SqlQueries;
import io.ridgeline.storage.postgres.sql.StoredText;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The SQL that reads the log of a partition.
public final class LogTable {
    private static final String ROW =
            "SELECT index, epoch, kind, checksum, encoded, next_sequence FROM entry ";

    private static final String PLACES =
            "SELECT version, index, sequence FROM event WHERE stream = ? AND partition_key = ?";
    private static final String PLACES_FORWARD =
            PLACES + " AND version >= ? AND partition = ? ORDER BY version LIMIT ?";
    private static final String PLACES_BACKWARD =
            PLACES + " AND version <= ? AND partition = ? ORDER BY version DESC LIMIT ?";
    private static final String STREAM_FORWARD = joinEntries(PLACES_FORWARD, "max", "ASC");
    private static final String STREAM_BACKWARD = joinEntries(PLACES_BACKWARD, "min", "DESC");

    private LogTable() {}

    /// A stored entry.
    ///
    /// @param checksum the checksum before any purge; 0 if the entry is erased
    /// @param encoded the entry as it was written, if it is not damaged
    /// @param nextSequence the sequence after its events
    public record Row(
            long index, long epoch, int kind, int checksum, ByteBuffer encoded, long nextSequence) {

        /// {@return the entry; null if it is damaged}
        public @Nullable Entry entry() {
            try {
                Entry entry = Entry.decode(encoded.duplicate());
                return isAt(entry)
                                && entry.originalChecksum() == checksum
                                && entry.lengthBytes() == encoded.remaining()
                        ? entry
                        : null;
            } catch (MalformedDataException e) {
                return null;
            }
        }

        /// {@return whether an entry can be the one that was written}
        public boolean matches(Entry entry) {
            if (!entry.isErased() && checksum != 0) {
                return isAt(entry) && entry.originalChecksum() == checksum;
            }
            // One of the two is erased, and has no checksum to compare.
            return isAt(entry)
                    && (!entry.hasEvents()
                            || entry.transaction().lastSequence() + 1 == nextSequence);
        }

        private boolean isAt(Entry entry) {
            return entry.index() == index && entry.epoch() == epoch && entry.kind().code() == kind;
        }
    }

    /// {@return the current row, whose columns begin with those of an entry}
    public static Row row(ResultSet rows) throws SQLException {
        return new Row(
                rows.getLong(1),
                rows.getLong(2),
                rows.getInt(3),
                rows.getInt(4),
                ByteBuffer.wrap(rows.getBytes(5)),
                rows.getLong(6));
    }

    private static List<Row> rows(PreparedStatement statement) throws SQLException {
        try (ResultSet rows = statement.executeQuery()) {
            List<Row> found = new ArrayList<>();
            while (rows.next()) {
                found.add(row(rows));
            }
            return found;
        }
    }

    public static Optional<Row> read(Connection connection, PartitionId partition, long index)
            throws SQLException {
        return read(connection, partition, new Long[] {index}, Direction.FORWARD).stream()
                .findFirst();
    }

    /// {@return the entries at some indexes}
    public static List<Row> read(
            Connection connection, PartitionId partition, Long[] indexes, Direction direction)
            throws SQLException {
        String order = direction == Direction.FORWARD ? "" : " DESC";
        try (PreparedStatement statement =
                connection.prepareStatement(
                        ROW + "WHERE partition = ? AND index = ANY (?) ORDER BY index" + order)) {
            statement.setInt(1, partition.value());
            statement.setArray(2, connection.createArrayOf("int8", indexes));
            return rows(statement);
        }
    }

    /// {@return some of the entries in a range of indexes, from its beginning or its end}
    ///
    /// @param withEvents whether to omit entries without events
    public static List<Row> read(
            Connection connection,
            PartitionId partition,
            long firstIndex,
            long lastIndex,
            Direction direction,
            boolean withEvents,
            int rowsMax)
            throws SQLException {
        String sql =
                ROW
                        + "WHERE partition = ? AND index BETWEEN ? AND ?"
                        + (withEvents
                                ? " AND kind IN (%s, %s)"
                                        .formatted(
                                                EntryKind.TRANSACTION.code(), EntryKind.TRIM.code())
                                : "")
                        + " ORDER BY index"
                        + (direction == Direction.FORWARD ? "" : " DESC")
                        + " LIMIT ?";
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setInt(1, partition.value());
            statement.setLong(2, firstIndex);
            statement.setLong(3, lastIndex);
            statement.setInt(4, rowsMax);
            return rows(statement);
        }
    }

    /// {@return the first entries with some events, until they have a size}
    public static List<Row> withSequences(
            Connection connection, PartitionId partition, long[] sequences, int bytesMax)
            throws SQLException {
        return withSequences(connection, partition, sequences, Direction.FORWARD, bytesMax);
    }

    /// {@return the first entries in a direction with some events, until they have a size}
    public static List<Row> withSequences(
            Connection connection,
            PartitionId partition,
            long[] sequences,
            Direction direction,
            int bytesMax)
            throws SQLException {
        String order = direction == Direction.FORWARD ? "ASC" : "DESC";
        try (PreparedStatement statement =
                connection.prepareStatement(
                        """
                        SELECT index, epoch, kind, checksum, encoded, next_sequence FROM (
                          SELECT e.*, sum(length(encoded)) OVER (ORDER BY e.index %1$s) - length(encoded) AS before
                          FROM (SELECT DISTINCT (SELECT index FROM event WHERE partition = ? AND sequence = s)
                                FROM unnest(?::bigint[]) AS s) AS wanted,
                            LATERAL (SELECT * FROM entry WHERE partition = ? AND index = wanted.index LIMIT 1) AS e
                        ) AS sized WHERE before < ? ORDER BY index %1$s
                        """
                                .formatted(order))) {
            statement.setInt(1, partition.value());
            statement.setObject(2, sequences);
            statement.setInt(3, partition.value());
            statement.setInt(4, Math.max(1, bytesMax));
            return rows(statement);
        }
    }

    /// {@return the last entry up to an index of each stream that has one}
    public static List<Row> lastOfStreams(
            Connection connection, PartitionId partition, List<StreamKey> streams, long lastIndex)
            throws SQLException {
        StoredText stored = StoredText.of(connection);
        try (PreparedStatement statement =
                connection.prepareStatement(
                        """
                        SELECT e.index, epoch, kind, checksum, encoded, next_sequence
                        FROM unnest(?::text[], ?::text[]) AS wanted (stream, key),
                          LATERAL (SELECT partition, index FROM event
                                   WHERE stream = wanted.stream AND partition_key = wanted.key
                                     AND partition + 0 = ? AND index <= ?
                                   ORDER BY version DESC LIMIT 1) AS v,
                          LATERAL (SELECT * FROM entry
                                   WHERE partition = v.partition AND index = v.index LIMIT 1) AS e
                        """)) {
            statement.setObject(
                    1,
                    streams.stream()
                            .map(each -> stored.name(each.stream()))
                            .toArray(String[]::new));
            statement.setObject(
                    2,
                    streams.stream()
                            .map(each -> stored.name(each.partitionKey()))
                            .toArray(String[]::new));
            statement.setInt(3, partition.value());
            statement.setLong(4, lastIndex);
            return rows(statement);
        }
    }

    /// Reads the last entry of a kind up to an index.
    ///
    /// @param kind one with an index of its own
    public static List<Row> last(
            Connection connection, PartitionId partition, EntryKind kind, long lastIndex)
            throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(
                        ROW
                                + "WHERE partition = ? AND kind = "
                                + kind.code()
                                + " AND index <= ?"
                                + " ORDER BY index DESC LIMIT 1")) {
            statement.setInt(1, partition.value());
            statement.setLong(2, lastIndex);
            return rows(statement);
        }
    }

    /// {@return the first entries with locks in a range that are not erased, until they have a
    /// size}
    public static List<Row> unerasedLocks(
            Connection connection,
            PartitionId partition,
            long firstIndex,
            long lastIndex,
            int rowsMax,
            int bytesMax)
            throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(
                        """
                        SELECT index, epoch, kind, checksum, encoded, next_sequence FROM (
                          SELECT e.*, sum(length(encoded)) OVER (ORDER BY index) - length(encoded) AS before
                          FROM (SELECT * FROM entry
                                WHERE partition = ? AND kind = %s AND index BETWEEN ? AND ?
                                  AND (checksum <> 0 OR length(encoded) > %s)
                                ORDER BY index LIMIT ?) AS e
                        ) AS sized WHERE before < ? ORDER BY index
                        """
                                .formatted(EntryKind.LOCKS.code(), Entry.HEADER_BYTES))) {
            statement.setInt(1, partition.value());
            statement.setLong(2, firstIndex);
            statement.setLong(3, lastIndex);
            statement.setInt(4, rowsMax);
            statement.setInt(5, bytesMax);
            return rows(statement);
        }
    }

    public static long epoch(Connection connection, PartitionId partition, long index)
            throws SQLException {
        return SqlQueries.number(
                connection,
                -1,
                "SELECT epoch FROM entry WHERE partition = ? AND index = ?",
                partition.value(),
                index);
    }

    /// {@return the sequence after the events up to an index; 0 if there is no such entry}
    public static long nextSequence(Connection connection, PartitionId partition, long index)
            throws SQLException {
        return SqlQueries.number(
                connection,
                0,
                "SELECT next_sequence FROM entry WHERE partition = ? AND index = ?",
                partition.value(),
                index);
    }

    /// {@return the index of the entry with the next event from a sequence on, in a direction; −1
    /// if there is none}
    public static long indexOfSequence(
            Connection connection, PartitionId partition, long sequence, Direction direction)
            throws SQLException {
        return SqlQueries.number(
                connection,
                -1,
                direction == Direction.FORWARD
                        ? "SELECT index FROM event WHERE partition = ? AND sequence >= ?"
                                + " ORDER BY sequence LIMIT 1"
                        : "SELECT index FROM event WHERE partition = ? AND sequence <= ?"
                                + " ORDER BY sequence DESC LIMIT 1",
                partition.value(),
                sequence);
    }

    public static long lastVersion(Connection connection, PartitionId partition, StreamKey stream)
            throws SQLException {
        StoredText stored = StoredText.of(connection);
        return SqlQueries.number(
                connection,
                -1,
                "SELECT version FROM event WHERE stream = ? AND partition_key = ? AND partition = ?"
                        + " ORDER BY version DESC LIMIT 1",
                stored.name(stream.stream()),
                stored.name(stream.partitionKey()),
                partition.value());
    }

    /// The entries with the next events of a stream.
    ///
    /// @param events the number of these events
    /// @param lastVersion the version of the last one in the direction of the read
    public record StreamRows(List<Row> rows, int events, long lastVersion) {}

    /// {@return the entries with the next events of a stream from a version on, each once}
    public static StreamRows entriesOfStream(
            Connection connection,
            PartitionId partition,
            StreamKey stream,
            long version,
            Direction direction,
            int eventsMax)
            throws SQLException {
        String sql = direction == Direction.FORWARD ? STREAM_FORWARD : STREAM_BACKWARD;
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bindStream(statement, partition, stream, version, eventsMax);
            statement.setInt(6, partition.value());
            try (ResultSet rows = statement.executeQuery()) {
                List<Row> found = new ArrayList<>();
                int events = 0;
                long lastVersion = -1;
                while (rows.next()) {
                    // The rows of a removed log disappear one table after the other.
                    if (rows.getObject(2) != null) {
                        found.add(row(rows));
                    }
                    events += rows.getInt(7);
                    lastVersion = rows.getLong(8);
                }
                return new StreamRows(found, events, lastVersion);
            }
        }
    }

    private static String joinEntries(String places, String last, String order) {
        return """
        SELECT v.index, epoch, kind, checksum, encoded, next_sequence, events, last_version
        FROM (SELECT index, count(*) AS events, %s(version) AS last_version
              FROM (%s) AS places GROUP BY index ORDER BY index %3$s) AS v
          LEFT JOIN LATERAL (SELECT * FROM entry WHERE partition = ? AND index = v.index LIMIT 1) AS e ON true
        ORDER BY v.index %3$s
        """
                .formatted(last, places, order);
    }

    /// Sets the parameters of [#PLACES_FORWARD] or [#PLACES_BACKWARD].
    private static void bindStream(
            PreparedStatement statement,
            PartitionId partition,
            StreamKey stream,
            long version,
            int eventsMax)
            throws SQLException {
        StoredText stored = StoredText.of(statement.getConnection());
        statement.setString(1, stored.name(stream.stream()));
        statement.setString(2, stored.name(stream.partitionKey()));
        statement.setLong(3, version);
        statement.setInt(4, partition.value());
        statement.setInt(5, eventsMax);
    }

    /// The position of an event of a stream.
    public record StreamPlace(long version, long index, long sequence) {}

    /// {@return the next events of a stream from a version on}
    public static List<StreamPlace> stream(
            Connection connection,
            PartitionId partition,
            StreamKey stream,
            long version,
            Direction direction,
            int rowsMax)
            throws SQLException {
        String sql = direction == Direction.FORWARD ? PLACES_FORWARD : PLACES_BACKWARD;
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bindStream(statement, partition, stream, version, rowsMax);
            try (ResultSet rows = statement.executeQuery()) {
                List<StreamPlace> found = new ArrayList<>();
                while (rows.next()) {
                    found.add(new StreamPlace(rows.getLong(1), rows.getLong(2), rows.getLong(3)));
                }
                return found;
            }
        }
    }

    /// {@return the index of the entry with an event; −1 if there is none}
    ///
    /// @param partitionKey null for any key
    public static long indexOfEvent(
            Connection connection,
            PartitionId partition,
            @Nullable String partitionKey,
            UUID id,
            long lastIndex)
            throws SQLException {
        StoredText stored = StoredText.of(connection);
        String sql = "SELECT index FROM event WHERE id = ? AND partition = ? AND index <= ?";
        return partitionKey == null
                ? SqlQueries.number(
                        connection,
                        -1, // An expression, so that the planner searches by id instead of walking
                        // the log.
                        sql + " ORDER BY index + 0 DESC LIMIT 1",
                        id,
                        partition.value(),
                        lastIndex)
                : SqlQueries.number(
                        connection,
                        -1,
                        sql + " AND partition_key = ?",
                        id,
                        partition.value(),
                        lastIndex,
                        stored.name(partitionKey));
    }

    /// Waits until no other transaction replaces entries of a log, and keeps them out until the
    /// commit. Rows of `trimmed_stream` must be locked before this.
    ///
    /// Otherwise a purge could write back content that was erased after it had read it, and the
    /// trigger of the table `event_term` could miss a row that another transaction has merged.
    public static void lockForReplacing(SqlBatch batch, PartitionId partition) {
        batch.add(
                "SELECT pg_advisory_xact_lock('entry'::regclass::oid::int, ?)", partition.value());
    }

    /// Replaces a damaged, purged or erased entry.
    public static void replace(SqlBatch batch, Entry entry) {
        batch.add(
                "UPDATE entry SET kind = ?, checksum = ?, encoded = ? WHERE partition = ? AND index = ?",
                entry.kind().code(),
                entry.originalChecksum(),
                bytes(entry),
                entry.partition().value(),
                entry.index());
    }

    public static byte[] bytes(Entry entry) {
        ByteBuffer encoded = entry.encoded();
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        return bytes;
    }
}
