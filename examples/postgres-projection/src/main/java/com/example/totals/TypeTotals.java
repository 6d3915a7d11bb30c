package com.example.totals;

import io.ridgeline.client.Delivery;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.OptionalLong;
import javax.sql.DataSource;

/// Sums the amounts of each event type over all accounts. One instance at a time does so, from a
/// position in the database.
record TypeTotals(DataSource database) {
    static final String TABLES =
            """
            CREATE TABLE IF NOT EXISTS type_total (type text PRIMARY KEY, amount bigint NOT NULL);
            CREATE TABLE IF NOT EXISTS group_position (
              name text PRIMARY KEY, generation bigint NOT NULL, ordinal bigint NOT NULL);
            """;

    private static final String TAKE =
            """
            INSERT INTO group_position AS stored VALUES ('type-totals', ?, -1)
            ON CONFLICT (name) DO UPDATE SET generation = excluded.generation
              WHERE stored.generation <= excluded.generation
            RETURNING ordinal
            """;
    private static final String LOCK =
            "SELECT ordinal FROM group_position WHERE name = 'type-totals' AND generation = ? FOR UPDATE";
    private static final String ADD =
            """
            INSERT INTO type_total AS stored VALUES (?, ?)
            ON CONFLICT (type) DO UPDATE SET amount = stored.amount + excluded.amount
            """;
    private static final String MOVE =
            "UPDATE group_position SET ordinal = greatest(ordinal, ?) WHERE name = 'type-totals'";

    GroupMember start(RidgelineClient client) {
        return client.group("type-totals")
                .streamPrefix("account-")
                .exclusive()
                .resumeFrom(this::take)
                .startBatches(this::apply);
    }

    /// From now on, the transactions of earlier generations fail.
    private OptionalLong take(long generation) throws SQLException {
        try (Connection connection = database.getConnection()) {
            return OptionalLong.of(position(connection, TAKE, generation));
        }
    }

    /// Closing the connection rolls back a transaction that has failed.
    private void apply(List<RecordedEvent> events, Delivery delivery) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement add = connection.prepareStatement(ADD);
                PreparedStatement move = connection.prepareStatement(MOVE)) {
            connection.setAutoCommit(false);
            long position = position(connection, LOCK, delivery.generation());
            for (RecordedEvent event : events) {
                // A commit can succeed although it reports an error.
                if (event.ordinal() > position) {
                    add.setString(1, event.type());
                    add.setLong(2, Long.parseLong(event.dataText()));
                    add.addBatch();
                }
            }
            add.executeBatch();
            move.setLong(1, events.get(events.size() - 1).ordinal());
            move.executeUpdate();
            connection.commit();
        }
    }

    private static long position(Connection connection, String sql, long generation)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            statement.setLong(1, generation);
            try (ResultSet row = statement.executeQuery()) {
                if (!row.next()) {
                    throw new IllegalStateException("generation " + generation + " was replaced");
                }
                return row.getLong(1);
            }
        }
    }
}
