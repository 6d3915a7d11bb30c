package com.example.totals;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Tables;
import java.sql.SQLException;
import javax.sql.DataSource;

/// Two projections of the accounts. Their events have an amount, and no personal data.
final class Totals {
    private Totals() {}

    /// Sums the amounts of each event type over all accounts, in one instance at a time.
    static ReadModel byType(RidgelineClient client, DataSource pool) {
        return ReadModel.builder(client, pool, "type-totals", 1)
                .streamPrefix("account-")
                .tablesSql("CREATE TABLE total (name text PRIMARY KEY, amount bigint NOT NULL)")
                .onEvent((event, sql) -> add(sql, event.type(), event))
                .ignoreErasures()
                .build();
    }

    /// Sums the amounts of each account. All instances share the accounts.
    static ReadModel byAccount(RidgelineClient client, DataSource pool) {
        return ReadModel.builder(client, pool, "account-totals", 1)
                .streamPrefix("account-")
                .byStream()
                .tablesSql("CREATE TABLE total (name text PRIMARY KEY, amount bigint NOT NULL)")
                .onEvent((event, sql) -> add(sql, event.stream(), event))
                .ignoreErasures()
                .build();
    }

    private static void add(Tables sql, String name, RecordedEvent event) throws SQLException {
        sql.batch(
                "INSERT INTO total VALUES (?, ?) ON CONFLICT (name) DO UPDATE SET amount = total.amount + excluded.amount",
                name,
                Long.parseLong(event.dataText()));
    }
}
