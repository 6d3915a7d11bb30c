package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.PATIENCE;
import static io.ridgeline.it.projections.Accounts.assertFails;
import static io.ridgeline.it.projections.Accounts.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.ProjectionException;
import io.ridgeline.client.projection.ProjectionVersion;
import io.ridgeline.client.projection.Projections;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.PgBouncer;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.Flushable;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The life of a projection of each kind, on each database.
class ProjectionContractIT {
    private static final Node node =
            Node.on(TestEnvironment.folder(ProjectionContractIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "4")
                    .start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void onPostgreSql() throws Exception {
        check(Accounts.urlOf(TestDatabase.shared().newSettings()), "");
    }

    @Test
    @Tag("ci")
    void behindPgBouncer() throws Exception {
        TestDatabase server = TestDatabase.shared();
        try (PgBouncer pooler =
                new PgBouncer(server, TestEnvironment.folder(getClass(), "pgbouncer"))) {
            // This release of PgBouncer cannot keep track of named statements.
            check(
                    Accounts.urlOf(pooler.route(server.newSettings(), "transaction"))
                            + "&prepareThreshold=0",
                    "");
        }
    }

    @Test
    @Tag("ci")
    void onMariaDb() throws Exception {
        try (MariaDb server = new MariaDb(TestEnvironment.folder(getClass(), "mariadb"))) {
            check(server.url(), "shop_");
            outlivesAFreezeBeforeTheCommit(server.url());
        }
    }

    /// The limit for idle transactions belongs to the session, and must last until the commit.
    private static void outlivesAFreezeBeforeTheCommit(String url) throws Exception {
        CompletableFuture<Boolean> frozen = new CompletableFuture<>();
        CompletableFuture<Boolean> thawed = new CompletableFuture<>();
        try (HikariDataSource pool = Accounts.pool(url);
                Accounts accounts = new Accounts(client)) {
            RidgelineClient cutOff = RidgelineClient.connect("127.0.0.1:" + node.port());
            Accounts first = new Accounts(cutOff, accounts.name);
            AtomicReference<@Nullable Thread> handling = new AtomicReference<>();
            first.inHandler = (_, _) -> handling.set(Thread.currentThread());
            Runnable freeze =
                    () -> {
                        if (Thread.currentThread().equals(handling.get())) {
                            frozen.complete(true);
                            thawed.join();
                        }
                    };
            Transactions freezing =
                    new Transactions() {
                        @Override
                        public <T extends @Nullable Object> T run(Work<T> work) throws Exception {
                            return Transactions.of(pool).run(andThen(work, freeze));
                        }
                    };
            accounts.deposit("a", 1, 2);
            accounts.start(
                    first.withTables(freezing, 1, false)
                            .idleTimeout(Duration.ofSeconds(1))
                            .build());
            try {
                frozen.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                cutOff.close();

                accounts.assertComplete(accounts.start(pool, 1, false));
            } finally {
                thawed.complete(true);
            }
        }
    }

    private static <T extends @Nullable Object> Transactions.Work<T> andThen(
            Transactions.Work<T> work, Runnable beforeCommit) {
        return new Transactions.Work<>() {
            @Override
            public T run(Connection connection, Flushable pending) throws Exception {
                T result = work.run(connection, pending);
                beforeCommit.run();
                return result;
            }

            @Override
            public void cleanUp(Connection connection) {
                work.cleanUp(connection);
            }
        };
    }

    @Test
    void onH2() throws Exception {
        check("jdbc:h2:mem:contract;DB_CLOSE_DELAY=-1", "");
    }

    private static void check(String url, String schemaPrefix) throws Exception {
        try (HikariDataSource pool = Accounts.pool(url)) {
            Accounts.execute(pool, "CREATE TABLE IF NOT EXISTS customers (id INT)");
            for (boolean byStream : List.of(false, true)) {
                try (Accounts accounts = new Accounts(client)) {
                    assertFails(
                            ErrorCode.INVALID_REQUEST,
                            "cannot create its tables",
                            () ->
                                    accounts.start(
                                            accounts.withTables(Transactions.of(pool), 1, byStream)
                                                    .tablesSql("CREATE TABEL x")
                                                    .build()));
                    List<ReadModel> instances = startTogether(accounts, pool, byStream);
                    ReadModel model = instances.getFirst();
                    readsItsOwnWrites(accounts, model);
                    neverSkips(accounts, model);
                    String schema = schemaPrefix + accounts.name + "_v1";
                    rebuildsAnEmptiedDatabase(
                            accounts,
                            model,
                            pool,
                            "DROP SCHEMA " + schema + (schemaPrefix.isEmpty() ? " CASCADE" : ""));
                    rebuildsAnEmptiedDatabase(
                            accounts,
                            model,
                            pool,
                            "TRUNCATE TABLE " + schema + ".ridgeline_ranges");
                    isReplacedByAFold(accounts, instances, pool, schema, byStream);
                    leavesNoSettings(pool);
                }
            }
        }
    }

    private static List<ReadModel> startTogether(
            Accounts accounts, DataSource pool, boolean byStream) {
        Stream.of("a", "b", "c", "d").forEach(account -> accounts.deposit(account, 1, 2));
        List<ReadModel> instances =
                Stream.generate(() ->
                                CompletableFuture.supplyAsync(
                                        () -> accounts.start(pool, 1, byStream),
                                        Thread::startVirtualThread))
                        .limit(3)
                        .toList()
                        .stream()
                        .map(CompletableFuture::join)
                        .toList();
        for (ReadModel instance : instances) {
            assertThat(accounts.rows(instance)).isEqualTo(accounts.log()).hasSize(4);
        }
        assertThat(instances.getFirst().query("SELECT note FROM notes", row -> row.getString(1)))
                .containsExactly("a;b?");
        return instances;
    }

    private static void readsItsOwnWrites(Accounts accounts, ReadModel model) {
        for (int amount = 3; amount < 20; amount++) {
            accounts.view("a");
            assertThat(accounts.rows(model.after(accounts.deposit("a", amount))).get("a"))
                    .endsWith(amount + ",");
        }
    }

    private static void neverSkips(Accounts accounts, ReadModel model) {
        accounts.retryBriefly(model);
        accounts.inHandler = (_, amount) -> assertThat(amount).isNotEqualTo(99);
        Position failing = accounts.deposit("b", 3, 99, 4);

        assertFails(
                ErrorCode.GROUP_BLOCKED,
                accounts.stream("b") + " at version 3",
                () -> model.after(failing));
        assertThat(accounts.rows(model)).containsEntry("b", "1,2,3,");

        accounts.inHandler = (_, _) -> {};
        client.groups().retry(model.group(), ParkedSelection.ALL);
        accounts.assertComplete(model);
    }

    private static void rebuildsAnEmptiedDatabase(
            Accounts accounts, ReadModel model, DataSource pool, String drop) throws SQLException {
        Accounts.execute(pool, drop);
        accounts.deposit("c", 3);

        // The missing tables must not make a query fail.
        assertThat(accounts.rows(model).keySet()).isSubsetOf("a", "b", "c", "d");
        until(() -> accounts.assertComplete(model));
        assertThat(client.groups().status(model.group()).parkedStreams()).isZero();
    }

    private static void isReplacedByAFold(
            Accounts accounts,
            List<ReadModel> old,
            DataSource pool,
            String schema,
            boolean byStream)
            throws SQLException {
        Fold<Accounts.Balance> fold = accounts.startFold(pool, 2, byStream);
        assertThat(fold.get(accounts.stream("c")))
                .contains(new Accounts.Balance(List.of(1, 2, 3, 3)));

        client.erasures().erase(Erase.stream(accounts.stream("c")));
        assertThat(Projections.of(client).awaitErasures(PATIENCE)).hasSize(2);
        assertThat(fold.get(accounts.stream("c"))).isEmpty();
        assertThat(accounts.rows(old.getFirst())).containsOnlyKeys("a", "b", "d");

        old.forEach(ReadModel::close);
        if (!byStream) {
            isNotRetiredWithDependants(accounts, pool, schema);
        }
        until(() -> Projections.of(client).retire(accounts.name, 1, PATIENCE));
        assertThat(Projections.of(client).list())
                .map(ProjectionVersion::version)
                .containsExactly(2);
        assertThat(
                        fold.query(
                                "SELECT schema_name FROM information_schema.schemata",
                                row -> row.getString(1).toLowerCase(Locale.ROOT)))
                .filteredOn(each -> each.contains(accounts.name + "_v"))
                .singleElement()
                .asString()
                .endsWith("_v2");

        // A collation may take these names for equal.
        accounts.deposit("D", 7);
        assertThat(
                        fold.after(
                                        accounts.deposits("d ", 8)
                                                .partitionKey(accounts.stream("d "))
                                                .send()
                                                .position())
                                .get(accounts.stream("d")))
                .contains(new Accounts.Balance(List.of(1, 2)));
    }

    private static void isNotRetiredWithDependants(
            Accounts accounts, DataSource pool, String schema) throws SQLException {
        Accounts.execute(pool, "CREATE VIEW report AS SELECT id FROM " + schema + ".accounts");
        Accounts.execute(pool, "CREATE TABLE remarks AS SELECT id FROM " + schema + ".accounts");
        Accounts.execute(
                pool,
                "ALTER TABLE remarks ADD CONSTRAINT of_account FOREIGN KEY (id) REFERENCES %s.accounts (id)"
                        .formatted(schema));
        Projections projections = Projections.of(client);
        until(() -> assertThat(projections.get(accounts.name, 1).isRunning()).isFalse());

        assertThatThrownBy(() -> projections.retire(accounts.name, 1, PATIENCE))
                .isInstanceOfSatisfying(
                        ProjectionException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.COMMAND_REFUSED))
                .hasMessageContainingAll(schema, ".report", "of_account");

        assertThat(projections.get(accounts.name, 1).group().state())
                .isNotEqualTo(GroupStatus.State.PAUSED);
        Accounts.execute(pool, "SELECT * FROM report");
        assertThatThrownBy(() -> Accounts.execute(pool, "INSERT INTO remarks VALUES ('unknown')"))
                .isInstanceOf(SQLException.class);
        Accounts.execute(pool, "DROP VIEW report");
        Accounts.execute(pool, "DROP TABLE remarks");
    }

    /// Each connection of the pool must find the application's tables, and none of a version.
    private static void leavesNoSettings(HikariDataSource pool) throws SQLException {
        List<Connection> all = new ArrayList<>();
        try {
            while (all.size() < pool.getMaximumPoolSize()) {
                all.add(pool.getConnection());
                try (Statement statement = all.getLast().createStatement()) {
                    statement.execute("SELECT * FROM customers");
                    assertThatThrownBy(() -> statement.execute("SELECT * FROM ridgeline_ranges"))
                            .isInstanceOf(SQLException.class);
                    if (pool.getJdbcUrl().startsWith("jdbc:mariadb")) {
                        assertThat(
                                        statement
                                                .executeQuery(
                                                        "SELECT 1 WHERE @@idle_transaction_timeout = 0")
                                                .next())
                                .isTrue();
                    }
                }
            }
        } finally {
            for (Connection connection : all) {
                connection.close();
            }
        }
    }
}
