package io.ridgeline.it.projections;

import static io.ridgeline.it.projections.Accounts.PATIENCE;
import static io.ridgeline.it.projections.Accounts.assertFails;
import static io.ridgeline.it.projections.Accounts.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.Projections;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// A projection drops no object outside its schema, of any kind that PostgreSQL would cascade to.
class PostgresDependantsIT {
    private static final String BOOKINGS =
            " (room INT, nights DATERANGE, CONSTRAINT free EXCLUDE USING gist (room WITH =, nights WITH &&));";

    private static final Node node =
            Node.on(TestEnvironment.folder(PostgresDependantsIT.class, "node").resolve("data"))
                    .start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());

    private final Accounts accounts = new Accounts(client);
    private final String schema = accounts.name + "_v1";
    private final HikariDataSource pool;

    PostgresDependantsIT() throws SQLException {
        TestDatabase server = TestDatabase.shared();
        pool =
                Accounts.pool(
                        "jdbc:postgresql://%s/%s?user=postgres"
                                .formatted(server.address(), server.newDatabase("").get("schema")));
    }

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

    private ReadModel start(int version, String script) {
        ReadModel model =
                accounts.start(
                        accounts.withTables(Transactions.of(pool), version, false)
                                .tablesSql(script)
                                .build());
        model.awaitReady(PATIENCE);
        return model;
    }

    private void stopFirstVersion(ReadModel model) {
        model.close();
        until(() -> assertThat(Projections.of(client).get(accounts.name, 1).isRunning()).isFalse());
    }

    /// Release 0.5.0 lets a script install one.
    private void stopFirstVersionWithAnExtension() throws SQLException {
        stopFirstVersion(start(1, "SELECT 1"));
        execute(
                "CREATE EXTENSION btree_gist SCHEMA "
                        + schema
                        + "; CREATE TABLE OLD.stays"
                        + BOOKINGS);
    }

    private void retireFirstVersion() {
        Projections.of(client).retire(accounts.name, 1, PATIENCE);
    }

    private void execute(String sql) throws SQLException {
        Accounts.execute(pool, sql.replace("OLD.", schema + "."));
    }

    @Test
    void aRetirementListsTheDependantsOfEachKindAndNoneOfTheSchemasOwnObjects()
            throws SQLException {
        stopFirstVersion(
                start(
                        1,
                        """
                        CREATE TYPE mood AS ENUM ('good');
                        CREATE FUNCTION answer() RETURNS INT IMMUTABLE RETURN 42;
                        CREATE FUNCTION pass() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
                        CREATE TABLE days (day INT PRIMARY KEY, mood mood, n serial CHECK (n < answer()), id VARCHAR(100) REFERENCES accounts) PARTITION BY LIST (day);
                        CREATE TABLE monday PARTITION OF days FOR VALUES IN (1);
                        CREATE TRIGGER own BEFORE INSERT ON accounts FOR EACH ROW EXECUTE FUNCTION pass();
                        CREATE VIEW moods AS SELECT mood FROM days;
                        """));
        start(2, "SELECT 1");
        execute(
                """
                CREATE MATERIALIZED VIEW report AS SELECT * FROM OLD.moods;
                CREATE TABLE diary (mood OLD.mood, n INT CONSTRAINT small CHECK (n < OLD.answer()));
                CREATE TRIGGER passing BEFORE INSERT ON diary FOR EACH ROW EXECUTE FUNCTION OLD.pass();
                CREATE TABLE tuesday PARTITION OF OLD.days FOR VALUES IN (2);
                CREATE TABLE heir () INHERITS (OLD.notes);
                """);

        assertThat(refusal())
                .contains(
                        "materialized view public.report",
                        "table column public.diary.mood",
                        "table constraint small on public.diary",
                        "trigger passing on public.diary",
                        "table public.tuesday",
                        "table public.heir")
                .doesNotContain(schema + ".");

        execute("DROP MATERIALIZED VIEW report; DROP TABLE diary, tuesday, heir");
        retireFirstVersion();
    }

    private String refusal() {
        return String.valueOf(catchThrowable(this::retireFirstVersion));
    }

    @Test
    void anExtensionOfTheScriptStaysWhileOthersNeedIt() throws SQLException {
        String script = "CREATE EXTENSION IF NOT EXISTS btree_gist; CREATE TABLE stays" + BOOKINGS;
        stopFirstVersionWithAnExtension();
        execute(script);
        start(2, script);

        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "first: index public.free, index %s_v2.free".formatted(accounts.name),
                this::retireFirstVersion);

        execute("ALTER EXTENSION btree_gist SET SCHEMA public");
        retireFirstVersion();
        execute("ALTER TABLE stays DROP CONSTRAINT free");
    }

    @Test
    void anExtensionThatOnlyTheVersionUsesIsDroppedWithIt() throws SQLException {
        stopFirstVersionWithAnExtension();
        ReadModel next = start(2, "SELECT 1");

        retireFirstVersion();

        assertThat(next.query("SELECT extname FROM pg_extension", row -> row.getString(1)))
                .doesNotContain("btree_gist");
    }

    @Test
    void aLongListIsShortened() throws SQLException {
        stopFirstVersion(start(1, "SELECT 1"));
        start(2, "SELECT 1");
        for (int i = 0; i < 200; i++) {
            execute("CREATE VIEW übersicht_%d AS SELECT id FROM OLD.accounts".formatted(i));
        }

        assertFails(ErrorCode.COMMAND_REFUSED, "log has the whole list", this::retireFirstVersion);
    }

    @Test
    void aVersionThatHasLostItsPositionsIsRebuiltOnlyWithoutDependants() throws SQLException {
        accounts.deposit("a", 1);
        ReadModel model = start(1, "SELECT 1");
        execute("CREATE VIEW report AS SELECT id FROM OLD.accounts; TRUNCATE OLD.ridgeline_ranges");

        until(() -> assertThat(model.status().toString()).contains("view public.report"));

        execute("DROP VIEW report");
        until(() -> accounts.assertComplete(model));
    }
}
