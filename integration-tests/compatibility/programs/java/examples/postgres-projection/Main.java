package com.example.totals;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ReadModel;
import java.time.Duration;

/// Runs both projections until it is stopped.
public final class Main {
    private Main() {}

    /// @param args the addresses of the nodes, and the JDBC URL of the database
    public static void main(String[] args) throws InterruptedException {
        if (args.length != 2) {
            System.err.println("expected the addresses of the nodes, and a JDBC URL");
            System.exit(2);
        }
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(args[1]);
        RidgelineClient client = RidgelineClient.connect(args[0]);
        ReadModel types = Totals.byType(client, pool).start();
        ReadModel accounts = Totals.byAccount(client, pool).start();
        Runtime.getRuntime().addShutdownHook(new Thread(types::close));
        Runtime.getRuntime().addShutdownHook(new Thread(accounts::close));

        types.awaitReady(Duration.ofHours(1));
        types.query("SELECT name, amount FROM total ORDER BY name", row -> row.getString(1) + " " + row.getLong(2))
                .forEach(System.out::println);
        Thread.currentThread().join();
    }
}
