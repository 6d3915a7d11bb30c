package com.example.totals;

import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import org.postgresql.ds.PGSimpleDataSource;

/// Runs both projections until it is stopped.
public final class Main {
    private Main() {}

    /// @param args the addresses of the nodes, and the JDBC URL of the database
    public static void main(String[] args) throws SQLException {
        if (args.length != 2) {
            System.err.println("expected the addresses of the nodes, and a JDBC URL");
            System.exit(2);
        }
        // A service would use its connection pool.
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(args[1]);
        // An instance that freezes within a transaction must not keep its locks.
        database.setOptions("-c idle_in_transaction_session_timeout=5s");
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            // The lock is for instances that start at the same time.
            statement.execute(
                    "SELECT pg_advisory_xact_lock(1);" + TypeTotals.TABLES + AccountTotals.TABLES);
        }

        RidgelineClient client = RidgelineClient.connect(args[0]);
        GroupMember types = new TypeTotals(database).start(client);
        GroupMember accounts = new AccountTotals(database).start(client);
        Runtime.getRuntime().addShutdownHook(new Thread(types::close));
        Runtime.getRuntime().addShutdownHook(new Thread(accounts::close));
        CompletableFuture.anyOf(types.done(), accounts.done()).join();
    }
}
