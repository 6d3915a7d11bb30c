package com.example.totals;

import io.ridgeline.client.Delivery;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;

/// Sums the amounts of each account. All instances share the accounts, so each row has a position
/// of its own.
record AccountTotals(DataSource database) {
    static final String TABLES =
            """
            CREATE TABLE IF NOT EXISTS account_total (
              stream text PRIMARY KEY, amount bigint NOT NULL,
              version bigint NOT NULL, generation bigint NOT NULL);
            """;

    /// Changes nothing for an event that was counted, or for an instance that was replaced.
    private static final String ADD =
            """
            INSERT INTO account_total AS stored VALUES (?, ?, ?, ?)
            ON CONFLICT (stream) DO UPDATE
              SET amount = stored.amount + excluded.amount,
                  version = excluded.version, generation = excluded.generation
              WHERE stored.version < excluded.version AND stored.generation <= excluded.generation
            """;

    GroupMember start(RidgelineClient client) {
        return client.group("account-totals")
                .streamPrefix("account-")
                .shared()
                .startBatches(this::apply);
    }

    private void apply(List<RecordedEvent> events, Delivery delivery) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement add = connection.prepareStatement(ADD)) {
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
