package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.assertFails;
import static io.ridgeline.it.projections.Accounts.execute;
import static io.ridgeline.it.projections.Accounts.valuesOnAllConnections;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Waits that an instance answers from its own commits, and queries that take one round trip.
class OwnWritesIT {
    private static final Node node =
            Node.on(TestEnvironment.folder(OwnWritesIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "4")
                    .start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());

    private final Accounts accounts = new Accounts(client);
    private final HikariDataSource pool = new HikariDataSource();

    @AfterEach
    void close() {
        accounts.close();
        pool.close();
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private ReadModel start(String options) throws SQLException {
        pool.setJdbcUrl(Accounts.urlOf(TestDatabase.shared().newSettings()) + options);
        pool.setMaximumPoolSize(4);
        return accounts.start(pool, 1, false);
    }

    private List<String> amounts(ReadModel model, String account) {
        return model.query(
                "SELECT amounts FROM accounts WHERE id = ? -- ends with a comment",
                row -> row.getString(1),
                accounts.stream(account));
    }

    /// The driver splits or prepares statements in another way with each of these options.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "&preferQueryMode=simple",
                "&prepareThreshold=-1",
                "&defaultRowFetchSize=1",
                "&autosave=always&cleanupSavepoints=true"
            })
    void everyInstanceReadsEachWriteAndLeavesItsConnectionsAsTheyWere(String options)
            throws SQLException {
        ReadModel first = start(options);
        ReadModel second = accounts.start(pool, 1, false);
        String settings =
                "SELECT current_setting('search_path') || current_setting('transaction_read_only')";
        String before = Accounts.valueOf(pool, settings);

        for (int round = 1; round <= 12; round++) {
            for (String account : List.of("a", "b", "c")) {
                Position write = accounts.deposit(account, 1);
                for (ReadModel model : List.of(first, second)) {
                    assertThat(amounts(model.after(write), account))
                            .containsExactly("1,".repeat(round));
                }
            }
            // This write has no event for the projection.
            first.after(client.append("other").event("Other", "{}").send().position());
        }

        first.close();
        second.close();
        assertThat(valuesOnAllConnections(pool, settings)).containsOnly(before);
    }

    @Test
    void aWaitLastsUntilTheCommit() throws SQLException {
        ReadModel model = start("");
        model.after(accounts.deposit("a", 1)).after(accounts.deposit("a", 2));
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        accounts.inHandler = (_, _) -> released.join();

        Position write = accounts.deposit("a", 3);

        try {
            assertFails(
                    ErrorCode.TIMEOUT,
                    "has not handled",
                    () -> model.after(write, Duration.ofMillis(300)));
        } finally {
            released.complete(true);
        }
        assertThat(amounts(model.after(write), "a")).containsExactly("1,2,3,");
    }

    @Test
    void aQueryNeverShowsTablesThatHaveGoneBack() throws SQLException {
        ReadModel model = start("");
        model.after(accounts.deposit("a", 1));
        String schema = model.query("SELECT current_schema()", row -> row.getString(1)).getFirst();

        execute(
                pool,
                "DELETE FROM %1$s.accounts; UPDATE %1$s.ridgeline_ranges SET writes = 0, ordinal = -1"
                        .formatted(schema));

        assertThat(amounts(model, "a")).containsExactly("1,");
    }

    @Test
    void aWrongQueryNamesItsCause() throws SQLException {
        ReadModel model = start("");

        assertFails(
                ErrorCode.INVALID_REQUEST,
                "missing",
                () -> model.query("SELECT missing FROM accounts", row -> true));
        assertThat(amounts(model, "a")).isEmpty();
    }
}
