package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.assertFails;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The scripts of projections in a database whose default schema has the application's own objects.
class PostgresScriptsIT {
    private static final Node node =
            Node.on(TestEnvironment.folder(PostgresScriptsIT.class, "node").resolve("data"))
                    .start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());

    private final Accounts accounts = new Accounts(client);
    private final HikariDataSource pool =
            Accounts.pool(Accounts.urlOf(TestDatabase.shared().newSettings()));

    @BeforeEach
    void createOwnObjects() throws SQLException {
        Accounts.execute(
                pool,
                """
                DROP TABLE IF EXISTS orders;
                DROP TYPE IF EXISTS state CASCADE;
                CREATE TYPE state AS ENUM ('open');
                CREATE TABLE orders (id INT, state state);
                INSERT INTO orders VALUES (7, 'open');
                CREATE OR REPLACE FUNCTION answer() RETURNS INT RETURN 42;
                """);
    }

    @AfterEach
    void requireOwnObjects() throws SQLException {
        try (pool;
                accounts) {
            Accounts.execute(pool, "SELECT answer() / COUNT(state) FROM orders WHERE id = 7");
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private ReadModel start(String... scripts) {
        ProjectionBuilder builder = accounts.withTables(Transactions.of(pool), 1, false);
        Stream.of(scripts).forEach(builder::tablesSql);
        return accounts.start(builder.build());
    }

    @Test
    void theUsualDropsFindNothing() {
        ReadModel model =
                start(
                        """
                        DROP TABLE IF EXISTS orders;
                        DROP TYPE IF EXISTS state CASCADE;
                        DROP FUNCTION IF EXISTS answer;
                        CREATE TABLE orders (note TEXT);
                        CREATE FUNCTION answer() RETURNS TEXT AS $$ BEGIN RETURN 'it''s \\?'; END $$ LANGUAGE plpgsql;
                        INSERT INTO orders SELECT answer();
                        SELECT 1; -- The end.
                        """);

        assertThat(model.query("SELECT note FROM orders", row -> row.getString(1)))
                .containsExactly("it's \\?");
    }

    @Test
    void aScriptMayUseForeignTypesAndChangeTheTablesOfAnEarlierOne() {
        ReadModel model =
                start(
                        "CREATE TABLE scratch (id INT PRIMARY KEY)",
                        "DROP TABLE scratch; CREATE TABLE copies AS SELECT answer(), 'open'::state AS state");

        assertThat(
                        model.query(
                                "SELECT answer || ' ' || state FROM copies",
                                row -> row.getString(1)))
                .containsExactly("42 open");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DROP TABLE IF EXISTS orders",
                "DROP TYPE IF EXISTS state CASCADE",
                "DROP FUNCTION IF EXISTS answer",
                "TRUNCATE orders",
                "ALTER TABLE orders DROP COLUMN state"
            })
    void aScriptThatUsesAForeignFunctionCannotDestroyAnything(String statement) {
        assertFails(
                ErrorCode.INVALID_REQUEST,
                "which it has not created",
                () -> start("SELECT answer(); " + statement));
    }

    @Test
    void aQualifiedNameCannotDestroyAnythingEither() throws SQLException {
        String home;
        try (Connection connection = pool.getConnection()) {
            home = connection.getSchema();
        }

        assertFails(
                ErrorCode.INVALID_REQUEST,
                "which it has not created",
                () -> start("DROP TABLE IF EXISTS " + home + ".orders"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CREATE TABLE IF NOT EXISTS HOME.totals (n INT)",
                "CREATE INDEX ON HOME.orders (id)",
                "CREATE TRIGGER t BEFORE UPDATE ON HOME.orders FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()",
                "CREATE OR REPLACE FUNCTION HOME.answer() RETURNS INT RETURN 0",
                "ALTER TYPE HOME.state ADD VALUE 'closed'",
                "GRANT SELECT ON HOME.orders TO PUBLIC",
                "COMMENT ON TABLE HOME.orders IS 'mine'",
                "DELETE FROM HOME.orders",
                "CREATE SCHEMA HOME_more",
                "CREATE TEMPORARY TABLE scratch (n INT)",
                "CREATE EXTENSION btree_gist"
            })
    void aScriptCannotMakeOrChangeAnythingElse(String statement) throws SQLException {
        String home = Accounts.valueOf(pool, "SELECT current_schema()");

        assertFails(
                ErrorCode.INVALID_REQUEST,
                "not the version's own",
                () -> start(statement.replace("HOME", home)));
    }

    @Test
    void aForeignKeyToTheApplicationNeedsItsSchema() throws SQLException {
        String plan = Accounts.valueOf(pool, "SELECT current_schema()") + ".plan";
        Accounts.execute(pool, "CREATE TABLE plan (id INT PRIMARY KEY)");

        assertFails(
                ErrorCode.INVALID_REQUEST,
                "write " + plan,
                () -> start("CREATE TABLE t (id INT REFERENCES plan)"));
        start("CREATE TABLE t (id INT REFERENCES " + plan + ")");
    }

    @Test
    void theSettingsOfADumpDoNotOutlastIt() throws SQLException {
        pool.getHikariConfigMXBean().setMaximumPoolSize(3);
        String settings =
                "SELECT concat_ws(' ', current_setting('search_path'), current_setting('lock_timeout'), current_setting('row_security'), current_user)";
        String before = Accounts.valueOf(pool, settings);

        start(
                        """
                        SET lock_timeout = '1s';
                        SET row_security = off;
                        CREATE TABLE t (id INT);
                        SELECT pg_catalog.set_config('search_path', '', false);
                        SET ROLE pg_monitor;
                        """)
                .close();

        assertThat(Accounts.valuesOnAllConnections(pool, settings)).containsOnly(before);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "DELETE FROM orders|\"orders\" does not exist",
                "BEGIN; DROP TABLE IF EXISTS orders; COMMIT;|leave out BEGIN",
                "COMMIT; DROP TABLE orders|leave out BEGIN",
                "CREATE TABLE typo (id INTT)|\"intt\" does not exist"
            })
    void otherMistakesNameTheirCause(String script, String cause) {
        assertFails(ErrorCode.INVALID_REQUEST, cause, () -> start(script));
    }
}
