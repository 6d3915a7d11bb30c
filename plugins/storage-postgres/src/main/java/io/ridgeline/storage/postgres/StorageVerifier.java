package io.ridgeline.storage.postgres;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.VerificationReport;
import io.ridgeline.storage.postgres.connection.ConnectionPool;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.connection.OwnerLock;
import io.ridgeline.storage.postgres.schema.QuerySchema;
import io.ridgeline.storage.postgres.schema.Schema;
import io.ridgeline.storage.postgres.table.LogTable;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/// Reads all tables of a node that is not running, and reports damage.
final class StorageVerifier {
    private static final int FETCH_ROWS = 500;
    private static final int PROBLEMS_MAX = 1_000;

    private final Connection connection;
    private final List<String> problems = new ArrayList<>();
    private long entries;
    private long events;
    private long bytes;

    private StorageVerifier(Connection connection) {
        this.connection = connection;
    }

    static VerificationReport verify(ProviderContext context) {
        String schema = ConnectionPool.schema(context.config());
        try (ConnectionPool connections = ConnectionPool.open(context.config())) {
            try {
                connections.requireUsable();
                if (!new Schema(schema, connections.dataSource()).isCurrent()) {
                    throw connections.unusable("a database with the data of a node that has run");
                }
                try (OwnerLock _ = OwnerLock.acquire(connections.dataSource(), schema);
                        Connection connection = connections.dataSource().getConnection()) {
                    connection.setAutoCommit(false);
                    connection.setReadOnly(true);
                    return new StorageVerifier(connection).verify();
                }
            } catch (SQLException e) {
                throw connections.unusable(e);
            }
        }
    }

    private VerificationReport verify() throws SQLException {
        int buckets = (int) count("SELECT count(*) FROM bucket");
        int partitions = 0;
        List<String> notes = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT partition, indexed, history FROM replica WHERE indexed >= 0"
                                        + " ORDER BY partition")) {
            while (rows.next()) {
                partitions++;
                PartitionId partition = new PartitionId(rows.getInt(1));
                verifyLog(partition, rows.getLong(2));
                if (rows.getInt(3) > 0) {
                    notes.add(VerificationReport.historyNote(partition, rows.getInt(3)));
                }
            }
        }
        if (count(
                        "SELECT count(*) FROM entry e WHERE NOT EXISTS"
                                + " (SELECT FROM replica r WHERE r.partition = e.partition)")
                > 0) {
            add("the table entry has entries of unknown partitions");
        }
        if (QuerySchema.exists(connection)) {
            verifyTags();
        } else {
            notes.add("types and tags are not indexed; the next start indexes them");
        }
        if (QuerySchema.indexesFilters(connection)) {
            verifyFilters();
        }
        return new VerificationReport(buckets, partitions, entries, events, bytes, notes, problems);
    }

    private void verifyTags() throws SQLException {
        long missing =
                Database.longRunning(_ ->
                                count(
                                        """
                                        SELECT count(*)
                                        FROM event v, tag_terms(hashtextextended(partition_key, partition), tags) AS wanted
                                        WHERE tags IS NOT NULL
                                          AND NOT EXISTS (SELECT FROM event_tag WHERE term = wanted AND sequence = v.sequence)
                                        """))
                        .run(connection);
        if (missing > 0) {
            add("the table event_tag lacks " + missing + " tags");
        }
    }

    private void verifyFilters() throws SQLException {
        long terms =
                Database.longRunning(_ ->
                                count(
                                        """
                                        SELECT count(*) FROM event v, filter_terms(stream, type, tags) AS wanted
                                        WHERE NOT EXISTS (SELECT FROM event_term
                                          WHERE partition = v.partition AND term = wanted AND block = v.sequence >> 6
                                            AND bits & (1::bigint << (v.sequence & 63)::int) <> 0 OFFSET 0)
                                        """))
                        .run(connection);
        if (terms > 0) {
            add("the table event_term lacks " + terms + " types, categories or tags");
        }
        long names =
                Database.longRunning(_ ->
                                count(
                                        """
                                        SELECT count(*) FROM event v
                                        WHERE version = 0 AND type <> '$trim' AND NOT EXISTS (SELECT FROM stream_name
                                          WHERE partition = v.partition AND stream = v.stream COLLATE "C"
                                            AND partition_key = v.partition_key COLLATE "C")
                                        """))
                        .run(connection);
        if (names > 0) {
            add("the table stream_name lacks " + names + " streams");
        }
    }

    private void add(String problem) {
        if (problems.size() < PROBLEMS_MAX) {
            problems.add(problem);
        }
    }

    private long count(String sql) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            rows.next();
            return rows.getLong(1);
        }
    }

    private void verifyLog(PartitionId partition, long indexed) throws SQLException {
        long next = 1;
        long epoch = 0;
        long nextSequence = 0;
        long indexedEvents = 0;
        try (PreparedStatement statement =
                connection.prepareStatement(
                        "SELECT index, epoch, kind, checksum, encoded, next_sequence FROM entry"
                                + " WHERE partition = ? ORDER BY index")) {
            statement.setInt(1, partition.value());
            statement.setFetchSize(FETCH_ROWS);
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    LogTable.Row row = LogTable.row(rows);
                    String name = "entry " + row.index() + " of partition " + partition;
                    entries++;
                    bytes += row.encoded().remaining();
                    if (row.index() != next) {
                        add(name + " follows " + (next - 1));
                    }
                    if (row.epoch() < epoch) {
                        add(name + " has epoch " + row.epoch() + " after epoch " + epoch);
                    }
                    Entry entry = row.entry();
                    if (entry == null) {
                        add(name + " is damaged");
                    } else {
                        events += entry.eventCount();
                        if (nextSequence + entry.eventCount() != row.nextSequence()) {
                            add(name + " does not continue at sequence " + nextSequence);
                        }
                    }
                    next = row.index() + 1;
                    epoch = row.epoch();
                    nextSequence = row.nextSequence();
                    indexedEvents = row.index() == indexed ? nextSequence : indexedEvents;
                }
            }
        }
        if (indexed >= next) {
            add(
                    "partition %s ends at %d, but was confirmed up to %d"
                            .formatted(partition, next - 1, indexed));
        }
        long found = count("SELECT count(*) FROM event WHERE partition = " + partition.value());
        if (found != indexedEvents) {
            add(
                    "the table event has %d events of partition %s instead of %d"
                            .formatted(found, partition, indexedEvents));
        }
    }
}
