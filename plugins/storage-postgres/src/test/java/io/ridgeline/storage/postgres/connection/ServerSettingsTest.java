package io.ridgeline.storage.postgres.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.tck.SearchResult;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.postgres.PgBouncer;
import io.ridgeline.storage.postgres.TestDatabase;
import io.ridgeline.storage.postgres.TestStorage;
import io.ridgeline.storage.postgres.schema.Schema;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Servers as operators and hosted services set them up.
class ServerSettingsTest {
    private static final PartitionId P = new PartitionId(1);

    private final TestDatabase database = TestDatabase.shared();

    /// Appends an event, and finds it after a restart.
    private static void requireWorking(Map<String, String> settings) {
        for (int events = 0; events < 2; events++) {
            try (EventStorage storage = TestStorage.open(settings)) {
                LogBucket bucket = storage.bucket(0);
                PartitionLog log = bucket.open(P);
                assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
                assertThat(log.state().nextSequence()).isEqualTo(events);
                TestEntries.append(log, P, 1, "s", 1);
                TestStorage.confirm(bucket, log);
            }
        }
    }

    private Map<String, String> userWith(Map<String, String> defaults) throws SQLException {
        Map<String, String> admin = database.newSettings();
        String user = Objects.requireNonNull(admin.get("schema"));
        StringBuilder sql = new StringBuilder("CREATE ROLE %s LOGIN SUPERUSER;".formatted(user));
        defaults.forEach((name, value) ->
                sql.append("ALTER ROLE %s SET %s = '%s';".formatted(user, name, value)));
        TestDatabase.execute(admin, sql.toString());
        return TestDatabase.with(admin, "username", user);
    }

    /// Asks the server for its time limits, so that a new version cannot add one unnoticed.
    @Test
    void noTimeLimitOfTheServerAppliesToTheStorage() throws SQLException {
        String limits =
                "FROM pg_settings WHERE name LIKE '%\\_timeout' AND context = 'user' AND name NOT LIKE 'wal%' AND name NOT LIKE 'tcp%'";
        Map<String, String> defaults =
                new TreeMap<>(
                        Map.of(
                                "default_transaction_isolation",
                                "serializable",
                                "search_path",
                                "public"));
        for (String name :
                TestDatabase.query(database.newSettings(), "SELECT string_agg(name, ' ') " + limits)
                        .split(" ", -1)) {
            defaults.put(name, "44s");
        }
        assertThat(defaults).containsKeys("statement_timeout", "idle_session_timeout");
        Map<String, String> settings = userWith(defaults);

        try (ConnectionPool pool = ConnectionPool.open(TestStorage.context(settings).config());
                Connection connection = pool.dataSource().getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "SELECT string_agg(name, ' ') FROM pg_settings WHERE source = 'user'")) {
            rows.next();
            assertThat(rows.getString(1))
                    .as("the settings that the user's defaults decide")
                    .isNull();
        }
    }

    @Test
    void nodesAndCommandsPrepareTheirSessionsAlike() throws IOException {
        Properties node = new Properties();
        try (Reader reader =
                Files.newBufferedReader(
                        Path.of("src/main/resources/META-INF/microprofile-config.properties"))) {
            node.load(reader);
        }
        assertThat(node.getProperty("quarkus.datasource.ridgeline.jdbc.new-connection-sql"))
                .isEqualTo(
                        ServerSettings.sessionSql(
                                "${ridgeline.storage.postgres.schema:ridgeline}"));
    }

    @Test
    void longWorkLeavesTheNetworkTimeoutAsItWas() throws SQLException {
        try (ConnectionPool pool =
                ConnectionPool.open(TestStorage.context(database.newSettings()).config())) {
            Database sessions = new Database(new CheckedConnections(pool));
            sessions.query(Database.longRunning(Connection::getNetworkTimeout));
            assertThat(sessions.query(Connection::getNetworkTimeout)).isEqualTo(60_000);
        }
    }

    @Test
    void settingsThatWouldLoseEventsOrTagsAreRefused() throws SQLException {
        for (var setting :
                Map.of("synchronous_commit", "off", "session_replication_role", "replica")
                        .entrySet()) {
            Map<String, String> settings = userWith(Map.ofEntries(setting));
            assertThatThrownBy(() -> TestStorage.open(settings))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("a server with " + setting.getKey());
        }
    }

    @Test
    void aServerThatHidesItsTimelineWorks() throws SQLException {
        Map<String, String> admin = database.newDatabase("");
        TestDatabase.execute(
                admin,
                "CREATE ROLE hosted LOGIN; GRANT CREATE ON DATABASE %s TO hosted; REVOKE EXECUTE ON FUNCTION pg_current_wal_lsn FROM PUBLIC"
                        .formatted(admin.get("schema")));
        requireWorking(TestDatabase.with(admin, "username", "hosted"));
    }

    @Test
    void aPoolerWorksInSessionModeAndIsRefusedInTheOthers(@TempDir Path folder) throws IOException {
        try (PgBouncer pooler = new PgBouncer(database, folder)) {
            requireWorking(pooler.route(database.newSettings(), "session"));
            for (String mode : List.of("transaction", "statement")) {
                assertThatThrownBy(
                                () -> TestStorage.open(pooler.route(database.newSettings(), mode)))
                        .isInstanceOf(ConfigurationException.class)
                        .hasMessageContaining(
                                "a pooler in session mode, not one in transaction or statement mode");
            }
        }
    }

    @Test
    void anotherEncodingIsRefusedUnlessItHasDataAndThenHoldsAllNames() throws SQLException {
        Map<String, String> settings = database.newDatabase("ENCODING LATIN1 LOCALE 'C'");
        assertThatThrownBy(() -> TestStorage.open(settings))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("the encoding UTF8, not LATIN1");

        // The previous release has created the tables, and acknowledged events that it could not
        // index.
        try (ConnectionPool pool = ConnectionPool.open(TestStorage.context(settings).config())) {
            new Schema(settings.getOrDefault("schema", ""), pool.dataSource()).migrate();
        }
        List<String> names = List.of("Köln", "€", "₹", "?", "😀", "x".repeat(700));
        try (EventStorage storage = TestStorage.open(settings)) {
            PartitionLog log = storage.bucket(0).open(P);
            for (String name : names) {
                log.append(
                        TestEntries.next(
                                log,
                                P,
                                1,
                                name,
                                List.of(
                                        TestEntries.event(
                                                TestEntries.id(log.state().nextSequence()),
                                                name,
                                                name,
                                                tags(name),
                                                1))));
            }
            storage.bucket(0).sync();
        }
        try (EventStorage storage = TestStorage.open(settings)) {
            TestStorage.confirm(storage.bucket(0), storage.bucket(0).open(P));
        }

        try (EventStorage storage = TestStorage.open(settings)) {
            PartitionLog log = storage.bucket(0).open(P);
            for (String name : names) {
                long sequence = names.indexOf(name);
                Search search =
                        new Search(
                                name,
                                new Query(List.of(new Query.Item(List.of(name), tags(name)))),
                                -1);
                assertThat(SearchResult.of(log.reader(), search, names.size(), 1 << 20).sequences())
                        .containsExactly(sequence);
                assertThat(log.lastVersion(new StreamKey(name, name))).isZero();
                assertThat(log.find(name, TestEntries.id(sequence))).isPresent();
            }
            assertThat(log.lastVersion(new StreamKey("₽", "₽"))).isEqualTo(-1);
        }
        assertThat(TestDatabase.query(settings, "SELECT stream FROM events WHERE sequence = 0"))
                .isEqualTo("Köln");
    }

    private static List<Tag> tags(String name) {
        String cut = name.length() > 10 ? "x" : name;
        return List.of(new Tag(cut, cut));
    }

    @Test
    void tablesThatWereCopiedToAnotherEncodingAreRefused() {
        Map<String, String> settings = database.newSettings();
        try (EventStorage storage = TestStorage.open(settings)) {
            storage.write(
                    "postgres-encoding",
                    java.nio.charset.StandardCharsets.US_ASCII.encode("LATIN1"));
        }
        assertThatThrownBy(() -> TestStorage.open(settings))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(
                        "the encoding LATIN1, in which these tables were written, not UTF8");
    }
}
