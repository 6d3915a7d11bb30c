package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.PATIENCE;
import static io.ridgeline.it.projections.Accounts.assertFails;
import static io.ridgeline.it.projections.Accounts.execute;
import static io.ridgeline.it.projections.Accounts.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.Projections;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Projections among the objects, settings and rights that others have put into their databases.
class SurroundingsIT {
    private static final Instant TIME = Instant.parse("2027-01-31T23:30:00Z");
    private static final Node node =
            Node.on(TestEnvironment.folder(SurroundingsIT.class, "node").resolve("data")).start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());
    private static @Nullable MariaDb mariaDb;

    private final Accounts accounts = new Accounts(client);
    private final List<HikariDataSource> pools = new ArrayList<>();

    @AfterEach
    void close() {
        accounts.close();
        pools.forEach(HikariDataSource::close);
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
        if (mariaDb != null) {
            mariaDb.close();
        }
    }

    private HikariDataSource pool(String url) {
        pools.add(Accounts.pool(url));
        return pools.getLast();
    }

    private HikariDataSource postgres() throws SQLException {
        TestDatabase server = TestDatabase.shared();
        return pool(
                "jdbc:postgresql://%s/%s?user=postgres"
                        .formatted(server.address(), server.newDatabase("").get("schema")));
    }

    private HikariDataSource h2(String suffix) {
        return pool("jdbc:h2:mem:surroundings" + accounts.name + suffix);
    }

    /// {@return a pool for a new database in UTF-8, on a server whose default is latin1}
    private HikariDataSource mariaDb(String options) throws IOException, SQLException {
        if (mariaDb == null) {
            mariaDb = new MariaDb(TestEnvironment.folder(SurroundingsIT.class, "mariadb"));
        }
        execute(pool(mariaDb.url()), "CREATE DATABASE " + accounts.name + " CHARACTER SET utf8mb4");
        return pool(mariaDb.url().replace("/shop", "/" + accounts.name) + options);
    }

    private ProjectionBuilder builder(DataSource pool, int version) {
        return accounts.withTables(Transactions.of(pool), version, true);
    }

    private void stop(ReadModel model) {
        model.close();
        until(() -> assertThat(client.groups().status(model.group()).memberCount()).isZero());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVersionInAnotherDatabaseIsRefused(boolean byStream) throws SQLException {
        DataSource billing = postgres();
        ReadModel shop = accounts.start(postgres(), 1, byStream).after(accounts.deposit("a", 1));

        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "belongs to the database",
                () -> accounts.start(billing, 1, byStream));
        stop(shop);
        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "--keep-tables",
                () -> accounts.start(billing, 1, byStream));

        Projections.of(client).retireKeepingTables(accounts.name, 1);
        accounts.assertComplete(accounts.start(billing, 1, byStream));
    }

    /// Two databases of H2 count as having the same name, as two servers may.
    @Test
    void aDatabaseOfTheSameNameWaitsUntilTheOtherOneIsUnused() {
        ReadModel first = accounts.start(h2("a"), 1, true).after(accounts.deposit("a", 1));

        ReadModel second = accounts.start(h2("b"), 1, true);

        assertThat(second.status().toString()).contains("runs with other tables");
        assertThat(client.groups().status(first.group()).memberCount()).isOne();
        first.close();
        accounts.assertComplete(second);
    }

    @Test
    void theBindingComesBackAfterAnEarlierReleaseHasJoined() throws SQLException {
        ReadModel model = accounts.start(postgres(), 1, true).after(Position.START);
        Map<String, String> labels = client.groups().status(model.group()).labels();

        client.groups().setLabels(model.group(), Map.of("projection", accounts.name));

        until(() -> assertThat(client.groups().status(model.group()).labels()).isEqualTo(labels));
        assertThat(labels).containsKey("projection.database");
    }

    @Test
    void aVersionIsRetiredOnlyFromItsOwnDatabase() throws SQLException {
        stop(accounts.start(postgres(), 1, false).after(Position.START));
        accounts.start(postgres(), 2, false).after(Position.START);

        assertFails(
                ErrorCode.TIMEOUT,
                "no instance has dropped",
                () -> Projections.of(client).retire(accounts.name, 1, Duration.ofSeconds(3)));
    }

    @Test
    void aVersionWhoseSchemaIsGoneCanBeRetired() throws SQLException {
        DataSource pool = postgres();
        stop(accounts.start(pool, 1, false).after(Position.START));
        execute(pool, "DROP SCHEMA " + accounts.name + "_v1 CASCADE");
        accounts.start(pool, 2, false).after(Position.START);

        Projections.of(client).retire(accounts.name, 1, PATIENCE);
    }

    /// Flyway refuses a schema that has objects, but no history of its own.
    @Test
    void theDefaultSchemaStaysEmpty() throws SQLException {
        DataSource pool = postgres();

        accounts.start(pool, 1, false).after(Position.START);

        assertThat(
                        Accounts.valueOf(
                                pool, "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"))
                .isEqualTo("0");
    }

    @Test
    void theListOfAnEarlierReleaseIsKeptUntilItIsDropped() throws SQLException {
        DataSource pool = postgres();
        execute(pool, "CREATE TABLE ridgeline_projections (projection VARCHAR(100), version INT)");
        ReadModel first = accounts.start(pool, 1, false).after(Position.START);
        assertThat(Accounts.valueOf(pool, "SELECT version FROM ridgeline_projections"))
                .isEqualTo("1");

        execute(pool, "DROP TABLE ridgeline_projections");

        stop(first);
        accounts.start(pool, 2, false).after(Position.START);
        Projections.of(client).retire(accounts.name, 1, PATIENCE);
    }

    @Test
    void aRoleThatMayNotCreateSchemasUsesRebuildsAndRetiresPreparedOnes() throws SQLException {
        HikariDataSource admin = postgres();
        String role = "role_" + Accounts.valueOf(admin, "SELECT current_database()");
        execute(
                admin,
                "CREATE ROLE %1$s LOGIN; CREATE SCHEMA %2$s_v1; GRANT ALL ON SCHEMA %2$s_v1 TO %1$s; CREATE SCHEMA %2$s_v2 AUTHORIZATION %1$s"
                        .formatted(role, accounts.name));
        DataSource pool = pool(admin.getJdbcUrl().replace("user=postgres", "user=" + role));
        accounts.deposit("a", 1);

        stop(accounts.start(pool, 1, false).after(Position.START));
        ReadModel next = accounts.start(pool, 2, false).after(Position.START);
        execute(pool, "TRUNCATE " + accounts.name + "_v2.ridgeline_ranges");
        until(() -> accounts.assertComplete(next));
        Projections.of(client).retire(accounts.name, 1, PATIENCE);

        assertThat(
                        Accounts.valueOf(
                                admin, "SELECT to_regclass('" + accounts.name + "_v1.accounts')"))
                .isEqualTo("null");
        assertFails(
                ErrorCode.INVALID_REQUEST,
                "have an administrator create the schema " + accounts.name + "_v3",
                () -> accounts.start(pool, 3, false));
    }

    @Test
    void aVersionThatHasItsTablesButNoGroupYetIsNotReported() throws SQLException {
        DataSource pool = postgres();
        for (int version : List.of(2, 3)) {
            stop(accounts.start(pool, version, false).after(Position.START));
            Projections.of(client).retireKeepingTables(accounts.name, version);
        }
        execute(pool, "UPDATE " + accounts.name + "_v2.ridgeline_ranges SET generation = 0");

        ReadModel old = accounts.start(pool, 1, false);

        until(() -> assertThat(old.status().warnings()).isNotEmpty());
        assertThat(old.status().warnings()).singleElement().asString().contains("version 3");
    }

    @Test
    void aHandlerCannotWriteOutsideItsVersionInPostgreSql() throws SQLException {
        refusesForeignWrites(postgres(), "totals", "public.totals");
    }

    @Test
    void aHandlerCannotWriteOutsideItsVersionInH2() throws SQLException {
        refusesForeignWrites(h2(""), "public.totals", "public.totals");
    }

    @Test
    @Tag("ci")
    void aHandlerCannotWriteOutsideItsVersionInMariaDb() throws Exception {
        refusesForeignWrites(
                mariaDb(""), "`" + accounts.name + "`.totals", accounts.name + ".totals");
    }

    private void refusesForeignWrites(DataSource pool, String table, String reported)
            throws SQLException {
        execute(pool, "CREATE TABLE totals (n INT)");
        ReadModel model =
                accounts.start(
                        builder(pool, 1)
                                .onEvent((event, sql) -> {
                                    sql.query("SELECT n FROM " + table, row -> row.getInt(1));
                                    if (event.version() > 0) {
                                        sql.batch("INSERT INTO " + table + " VALUES (1)");
                                    }
                                })
                                .build());
        accounts.retryBriefly(model);
        model.after(accounts.deposit("a", 1));

        assertFails(ErrorCode.GROUP_BLOCKED, reported, () -> model.after(accounts.deposit("a", 2)));
        assertThat(Accounts.valueOf(pool, "SELECT count(*) FROM totals")).isEqualTo("0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anErasureCascadesToTheApplicationsTables(boolean inH2) throws SQLException {
        DataSource pool = inH2 ? h2("") : postgres();
        ReadModel model = accounts.start(pool, 1, false).after(accounts.deposit("a", 1));
        accounts.retryBriefly(model);
        execute(
                pool,
                """
                CREATE TABLE cards (id VARCHAR(100) PRIMARY KEY REFERENCES %1$s_v1.accounts (id) ON DELETE CASCADE);
                CREATE TABLE uses (card VARCHAR(100) REFERENCES cards (id) ON DELETE SET NULL);
                INSERT INTO cards VALUES ('%1$s-a');
                INSERT INTO uses VALUES ('%1$s-a')
                """
                        .formatted(accounts.name));

        client.erasures().erase(Erase.stream(accounts.stream("a")));

        assertThat(accounts.rows(model.after(Position.START))).isEmpty();
        assertThat(Accounts.valueOf(pool, "SELECT card FROM uses")).isEqualTo("null");
    }

    @Test
    void anInstantIsStoredInUtcInPostgreSql() throws SQLException {
        HikariDataSource pool = postgres();
        pool.setConnectionInitSql("SET TIME ZONE 'Asia/Tokyo'");
        storesUtc(pool, "TIMESTAMP", "SHOW TIME ZONE");
    }

    @Test
    void anInstantIsStoredInUtcInH2() throws SQLException {
        storesUtc(
                h2(";TIME ZONE=Asia/Tokyo"),
                "TIMESTAMP",
                "SELECT EXTRACT(TIMEZONE_HOUR FROM CURRENT_TIMESTAMP)");
    }

    @Test
    @Tag("ci")
    void aTimestampKeepsItsInstantInMariaDb() throws Exception {
        DataSource pool =
                mariaDb(
                        "&connectionTimeZone=+09:00&forceConnectionTimeZoneToSession=true&preserveInstants=true");
        ReadModel model =
                accounts.start(
                        builder(pool, 1)
                                .tablesSql("CREATE TABLE times (placed TIMESTAMP)")
                                .onEvent((_, sql) ->
                                        sql.update(
                                                "INSERT INTO times VALUES (?), (?), (?)",
                                                TIME,
                                                TIME.atOffset(ZoneOffset.UTC),
                                                Timestamp.from(TIME)))
                                .build());

        model.after(accounts.deposit("a", 1));

        assertThat(
                        model.query(
                                "SELECT placed, UNIX_TIMESTAMP(placed) FROM times",
                                row ->
                                        List.of(
                                                row.getTimestamp(1).toInstant(),
                                                Instant.ofEpochSecond(row.getLong(2)))))
                .hasSize(3)
                .containsOnly(List.of(TIME, TIME));
    }

    private void storesUtc(HikariDataSource pool, String type, String zone) throws SQLException {
        pool.setMaximumPoolSize(2);
        String before = Accounts.valueOf(pool, zone);
        ReadModel model =
                accounts.start(
                        builder(pool, 1)
                                .tablesSql("CREATE TABLE times (placed " + type + ")")
                                .onEvent((_, sql) ->
                                        sql.update("INSERT INTO times VALUES (?)", TIME))
                                .build());

        assertThat(
                        model.after(accounts.deposit("a", 1))
                                .query(
                                        "SELECT CONCAT(placed, '') FROM times",
                                        row -> row.getString(1)))
                .containsExactly("2027-01-31 23:30:00");
        assertThat(Accounts.valueOf(pool, zone)).isEqualTo(before);
    }

    /// Its rows would otherwise be in two zones.
    @Test
    void aVersionOfAnEarlierReleaseKeepsItsZone() throws SQLException {
        HikariDataSource pool = postgres();
        pool.setConnectionInitSql("SET TIME ZONE 'Asia/Tokyo'");
        ReadModel model = accounts.start(pool, 1, false).after(accounts.deposit("a", 1));
        stop(model);
        execute(
                pool,
                "DROP TABLE %1$s_v1.ridgeline_version, %1$s_v1.ridgeline_gaps"
                        .formatted(accounts.name));
        client.groups().setLabels(model.group(), Map.of("projection", accounts.name));

        assertThat(model.start().query("SHOW TIME ZONE", row -> row.getString(1)))
                .containsExactly("Asia/Tokyo");
    }

    @Test
    @Tag("ci")
    void mariaDbTakesTheApplicationsCharacterSetWhateverTheCatalogTerm() throws Exception {
        DataSource pool = mariaDb("&useCatalogTerm=SCHEMA");
        accounts.deposit("Łukasz", 1);

        ReadModel model = accounts.start(pool, 1, false);
        accounts.retryBriefly(model);

        assertThat(
                        Accounts.valueOf(
                                pool,
                                "SELECT count(*) FROM information_schema.tables WHERE table_schema = DATABASE()"))
                .isEqualTo("0");
        model.awaitReady(Duration.ofSeconds(30));
        accounts.assertComplete(model);
    }

    /// The driver reports these mistakes with the class for lost connections.
    @Test
    @Tag("ci")
    void aMistakeInMariaDbIsNoOutage() throws Exception {
        DataSource pool = mariaDb("");
        ReadModel model =
                accounts.start(
                        builder(pool, 1)
                                .timeout(Duration.ofSeconds(30))
                                .onEvent((event, sql) -> {
                                    if (event.stream().endsWith("bad")) {
                                        sql.update("INSERT INTO notes VALUES (?)");
                                    }
                                })
                                .build());
        accounts.retryBriefly(model);
        model.awaitReady(PATIENCE);

        assertFails(
                ErrorCode.GROUP_BLOCKED, "parked", () -> model.after(accounts.deposit("bad", 1)));
        assertThat(accounts.rows(model.after(accounts.deposit("a", 1)))).containsOnlyKeys("a");
        assertFails(
                ErrorCode.INVALID_REQUEST, "cannot read", () -> model.query("SELECT ?", _ -> 1));
        assertFails(
                ErrorCode.INVALID_REQUEST,
                "cannot create its tables",
                () ->
                        accounts.start(
                                builder(pool, 2)
                                        .tablesSql(
                                                "CREATE TABLE t (id INT, FOREIGN KEY (id) REFERENCES missing (id))")
                                        .build()));
    }

    @Test
    @Tag("ci")
    void aScriptForMariaDbChangesNothingElse() throws Exception {
        HikariDataSource pool = mariaDb("&sessionVariables=idle_transaction_timeout=77");
        execute(pool, "CREATE TABLE plan (id INT PRIMARY KEY)");
        for (String statement :
                List.of(
                        "CREATE TABLE IF NOT EXISTS HOME.totals (n INT)",
                        "DROP TABLE IF EXISTS notes, `HOME`.`plan`",
                        "/*!40000 ALTER TABLE HOME.plan DISABLE KEYS */",
                        "CREATE INDEX by_id ON HOME.plan (id)",
                        "RENAME TABLE notes TO HOME.notes",
                        "DELETE FROM HOME.plan",
                        "USE HOME",
                        "CREATE DATABASE other")) {
            assertFails(
                    ErrorCode.INVALID_REQUEST,
                    "not the version's own",
                    () ->
                            accounts.start(
                                    builder(pool, 1)
                                            .tablesSql(statement.replace("HOME", accounts.name))
                                            .build()));
        }
        String script =
                "SET foreign_key_checks = 0, sql_mode = ''; CREATE TABLE t (id INT REFERENCES HOME.plan (id)); INSERT INTO t SELECT p.id FROM HOME.plan p";

        accounts.start(builder(pool, 1).tablesSql(script.replace("HOME", accounts.name)).build())
                .after(accounts.deposit("a", 1))
                .close();

        assertThat(
                        Accounts.valuesOnAllConnections(
                                pool,
                                "SELECT CONCAT_WS(' ', @@foreign_key_checks, @@sql_mode = @@global.sql_mode OR @@sql_mode LIKE '%STRICT%', @@idle_transaction_timeout)"))
                .containsOnly("ON 1 77");
    }
}
