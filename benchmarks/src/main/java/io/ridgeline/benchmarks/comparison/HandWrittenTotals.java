package io.ridgeline.benchmarks.comparison;

import io.ridgeline.client.Delivery;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.OptionalLong;
import javax.sql.DataSource;

/// Projections as an application writes them without the library: each batch of a group is one
/// transaction, with one batch of upserts. They notice no lost history, no trim and no restore.
record HandWrittenTotals(DataSource pool, String name) {
    /// Sums by type, from one position in the database.
    GroupMember startOrdered(RidgelineClient client) throws SQLException {
        execute(
                "CREATE TABLE TOTALS (name text PRIMARY KEY, amount bigint NOT NULL); CREATE TABLE TOTALS_position AS SELECT 0::bigint generation, -1::bigint ordinal");
        return client.group(name)
                .streamPrefix("account-")
                .exclusive()
                .resumeFrom(this::take)
                .startBatches(this::addByType);
    }

    /// Sums by stream, with a version in each row.
    GroupMember startByStream(RidgelineClient client) throws SQLException {
        execute(
                "CREATE TABLE TOTALS (name text PRIMARY KEY, amount bigint NOT NULL, version bigint NOT NULL, generation bigint NOT NULL)");
        return client.group(name).streamPrefix("account-").shared().startBatches(this::addByStream);
    }

    private void execute(String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(named(sql));
        }
    }

    private String named(String sql) {
        return sql.replace("TOTALS", name);
    }

    private OptionalLong take(long generation) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return OptionalLong.of(
                    position(
                            connection,
                            "UPDATE TOTALS_position SET generation = ? RETURNING ordinal",
                            generation));
        }
    }

    private long position(Connection connection, String sql, long generation) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(named(sql))) {
            statement.setLong(1, generation);
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    throw new IllegalStateException("generation " + generation + " was replaced");
                }
                return row.getLong(1);
            }
        }
    }

    private void addByType(List<RecordedEvent> events, Delivery delivery) throws SQLException {
        try (Connection connection = pool.getConnection();
                PreparedStatement add =
                        connection.prepareStatement(
                                named(
                                        "INSERT INTO TOTALS AS stored VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET amount = stored.amount + excluded.amount"));
                PreparedStatement move =
                        connection.prepareStatement(
                                named(
                                        "UPDATE TOTALS_position SET ordinal = greatest(ordinal, ?)"))) {
            connection.setAutoCommit(false);
            long position =
                    position(
                            connection,
                            "SELECT ordinal FROM TOTALS_position WHERE generation = ? FOR UPDATE",
                            delivery.generation());
            for (RecordedEvent event : events) {
                if (event.ordinal() > position) {
                    add.setString(1, event.type());
                    add.setLong(2, Long.parseLong(event.dataText()));
                    add.addBatch();
                }
            }
            add.executeBatch();
            move.setLong(1, events.getLast().ordinal());
            move.executeUpdate();
            connection.commit();
        }
    }

    private void addByStream(List<RecordedEvent> events, Delivery delivery) throws SQLException {
        String upsert =
                """
                INSERT INTO TOTALS AS stored VALUES (?, ?, ?, ?)
                ON CONFLICT (name) DO UPDATE
                  SET amount = stored.amount + excluded.amount, version = excluded.version, generation = excluded.generation
                  WHERE stored.version < excluded.version AND stored.generation <= excluded.generation
                """;
        try (Connection connection = pool.getConnection();
                PreparedStatement add = connection.prepareStatement(named(upsert))) {
            connection.setAutoCommit(false);
            for (RecordedEvent event : events) {
                add.setString(1, event.stream());
                add.setLong(2, Long.parseLong(event.dataText()));
                add.setLong(3, event.version());
                add.setLong(4, delivery.generation());
                add.addBatch();
            }
            add.executeBatch();
            connection.commit();
        }
    }
}
