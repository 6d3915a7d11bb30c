package io.ridgeline.storage.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.ProviderConfig;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.postgres.connection.ConnectionPool;
import io.ridgeline.storage.postgres.schema.Schema;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Failures that only a database server can cause. The storage waits, loses nothing, writes nothing
/// twice, and continues by itself.
@Tag("ci")
class DatabaseFailureTest {
    private static final PartitionId P = new PartitionId(1);

    @TempDir private static Path folder;

    private static TestDatabase database;

    @BeforeAll
    static void start() {
        database = TestDatabase.start(folder.resolve("data"), Map.of("max_connections", "30"));
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    /// Something that happens to the database while a storage writes.
    private interface Incident {
        void happen(Map<String, String> settings) throws Exception;
    }

    /// Appends entries while incidents happen, and requires that each entry exists exactly once.
    private static void requireNothingIsLostBy(Incident incident) throws Exception {
        Map<String, String> settings = database.newSettings();
        AtomicLong synced = new AtomicLong();
        AtomicBoolean stopping = new AtomicBoolean();
        List<Entry> written = new ArrayList<>();
        try (ExecutorService owner = Executors.newSingleThreadExecutor();
                EventStorage storage = TestStorage.open(settings)) {
            Future<?> writer =
                    owner.submit(() -> {
                        LogBucket bucket = storage.bucket(0);
                        PartitionLog log = bucket.open(P);
                        while (!stopping.get()) {
                            for (int i = 0; i < 10; i++) {
                                written.add(TestEntries.append(log, P, 1, "s" + i, 2));
                            }
                            bucket.sync();
                            log.confirm(log.state().last());
                            synced.set(written.size());
                        }
                        while (bucket.maintain()) {
                            // Writes the last events.
                        }
                    });
            try {
                for (int round = 0; round < 3; round++) {
                    awaitMore(synced, writer);
                    incident.happen(settings);
                }
                awaitMore(synced, writer);
            } finally {
                stopping.set(true);
            }
            writer.get(1, TimeUnit.MINUTES);
        }
        assertThat(new PostgresStorageProvider().verify(TestStorage.context(settings)).problems())
                .isEmpty();
        try (EventStorage storage = TestStorage.open(settings)) {
            PartitionLog log = storage.bucket(0).open(P);
            assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
            assertThat(TestEntries.bytes(log.reader().entries(1, Long.MAX_VALUE, 1 << 30)))
                    .isEqualTo(TestEntries.bytes(written));
        }
        assertThat(TestDatabase.query(settings, "SELECT count(*) FROM events"))
                .isEqualTo(Integer.toString(2 * written.size()));
    }

    /// Waits until the writer has synced more entries.
    private static void awaitMore(AtomicLong synced, Future<?> writer) throws Exception {
        long before = synced.get();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> synced.get() >= before + 200 || writer.isDone());
        if (writer.isDone()) {
            writer.get();
        }
        assertThat(synced).hasValueGreaterThanOrEqualTo(before + 200);
    }

    @Test
    void aKilledServerIsAwaited() throws Exception {
        requireNothingIsLostBy(_ -> {
            database.kill();
            database.restart();
        });
    }

    @Test
    void queriesOfTheOwnerOutlastAnOutageThatFailsOtherReaders() throws Exception {
        Map<String, String> settings = database.newSettings();
        StreamKey stream;
        try (EventStorage storage = TestStorage.open(settings)) {
            LogBucket bucket = storage.bucket(0);
            PartitionLog log = bucket.open(P);
            stream = TestEntries.append(log, P, 1, "s", 2).transaction().streams().getFirst();
            log.append(TestEntries.trim(log, P, 1, stream, 1));
            bucket.sync();
            log.confirm(log.state().last());
            while (bucket.maintain()) {
                // Writes the events.
            }
        }
        try (ExecutorService owner = Executors.newSingleThreadExecutor();
                EventStorage storage = TestStorage.open(settings)) {
            PartitionLog log = storage.bucket(0).open(P);
            Search search = new Search(stream.partitionKey(), Query.ALL, -1);
            database.kill();
            Future<Map<StreamKey, Long>> versions =
                    owner.submit(() -> log.ownerReader().firstVersions(Set.of(stream), 2));
            try {
                assertThatThrownBy(() -> log.reader().search(search, 2, 1))
                        .hasMessageContaining("the database has failed");
            } finally {
                database.restart();
            }
            assertThat(versions.get(1, TimeUnit.MINUTES)).isEqualTo(Map.of(stream, 1L));
        }
    }

    /// A sync of entries commits by itself, so it can take effect after the storage has given up.
    @Test
    void aSyncThatCommitsWhileItIsRepeatedTakesEffectOnce() throws Exception {
        Map<String, String> settings = database.newSettings();
        try (ExecutorService owner = Executors.newSingleThreadExecutor();
                TcpProxy proxy = new TcpProxy(database);
                EventStorage storage = TestStorage.open(proxy.route(settings))) {
            LogBucket bucket = storage.bucket(0);
            PartitionLog log = bucket.open(P);
            bucket.sync();
            TestEntries.append(log, P, 1, "s", 1);
            Future<?> sync;
            try (Connection blocker = TestDatabase.connect(settings);
                    Statement lock = blocker.createStatement()) {
                blocker.setAutoCommit(false);
                lock.execute("SELECT FROM " + settings.get("schema") + ".bucket FOR UPDATE");
                sync = owner.submit(bucket::sync);
                awaitBlockedSyncs(settings, 1);
                proxy.cutConnections();
                awaitBlockedSyncs(settings, 2);
                blocker.commit();
            }
            sync.get(1, TimeUnit.MINUTES);
            TestEntries.append(log, P, 1, "s", 1);
            bucket.sync();
        }
        assertThat(TestDatabase.query(settings, "SELECT count(*) FROM entry")).isEqualTo("2");
    }

    private static void awaitBlockedSyncs(Map<String, String> settings, int count) {
        String blocked =
                "SELECT count(*) FROM pg_stat_activity"
                        + " WHERE wait_event_type = 'Lock' AND query LIKE 'WITH counted%'";
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> TestDatabase.query(settings, blocked).equals(Integer.toString(count)));
    }

    @Test
    void cutConnectionsAreReplaced() throws Exception {
        requireNothingIsLostBy(_ -> database.cutConnections());
    }

    @Test
    void exhaustedConnectionsAreAwaited() throws Exception {
        requireNothingIsLostBy(settings -> {
            try (ConnectionHoarder hoarder = new ConnectionHoarder(settings)) {
                hoarder.takeAll();
                Thread.sleep(500);
            }
        });
    }

    /// Takes all connections of the server away from the storage.
    private static final class ConnectionHoarder implements AutoCloseable {
        private final Map<String, String> settings;
        private final List<Connection> connections = new ArrayList<>();

        ConnectionHoarder(Map<String, String> settings) {
            this.settings = settings;
        }

        void takeAll() throws SQLException {
            connections.add(TestDatabase.connect(settings));
            try (Statement first = connections.getFirst().createStatement()) {
                first.execute(
                        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                                + " WHERE application_name = 'ridgeline'");
            }
            while (true) {
                try {
                    connections.add(TestDatabase.connect(settings));
                } catch (SQLException full) {
                    assertThat(full.getSQLState()).isEqualTo("53300");
                    return;
                }
            }
        }

        @Override
        public void close() throws SQLException {
            for (Connection each : connections) {
                each.close();
            }
        }
    }

    @Test
    void aStandbyIsRefused() throws Exception {
        TestDatabase primary = TestDatabase.start(folder.resolve("primary"), Map.of());
        Map<String, String> settings = primary.newSettings();
        TestStorage.open(settings).close();
        try (TestDatabase standby = primary.becomeStandby(folder.resolve("standby"))) {
            assertThatThrownBy(() -> TestStorage.open(standby.newSettings()))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("not a standby");
        }
    }

    @Test
    void aStorageThatAnotherProcessHasOpenedStopsWriting() throws Exception {
        Map<String, String> settings = database.newSettings();
        try (TcpProxy proxy = new TcpProxy(database);
                EventStorage first = TestStorage.open(proxy.route(settings))) {
            LogBucket bucket = first.bucket(0);
            PartitionLog log = bucket.open(P);
            TestEntries.append(log, P, 1, "s", 1);
            bucket.sync();
            // The lock is lost with its connection and cannot be taken again, so a second process
            // can start.
            proxy.refuseNewConnections();
            TestDatabase.query(
                    settings,
                    "SELECT count(pg_terminate_backend(pid)) FROM pg_locks"
                            + " WHERE locktype = 'advisory'");
            try (EventStorage second = TestStorage.open(settings)) {
                PartitionLog copy = second.bucket(0).open(P);
                proxy.leadTo(database);
                TestEntries.append(log, P, 1, "s", 1);
                assertThatThrownBy(bucket::sync)
                        .asInstanceOf(InstanceOfAssertFactories.type(StorageException.class))
                        .returns(Kind.FAILED, StorageException::kind)
                        .extracting(Throwable::getMessage)
                        .asString()
                        .contains("another process");
                assertThat(copy.state().last().index()).isEqualTo(1);
                assertThatThrownBy(() -> first.write("x", java.nio.ByteBuffer.allocate(1)))
                        .hasMessageContaining("another process");
            }
        }
    }

    @Test
    void aWrongPasswordIsReported() throws Exception {
        Map<String, String> settings = database.newSettings();
        TestDatabase.execute(settings, "CREATE ROLE careful LOGIN SUPERUSER PASSWORD 'right'");
        database.requirePassword("careful");
        Map<String, String> careful = TestDatabase.with(settings, "username", "careful");
        assertThatThrownBy(() -> TestStorage.open(TestDatabase.with(careful, "password", "wrong")))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("as user \"careful\"")
                .hasMessageContaining("password authentication failed");
        TestStorage.open(TestDatabase.with(careful, "password", "right")).close();
    }

    @Test
    void tablesOfAnOlderVersionAreUpdatedAndThoseOfANewerOneRefused() {
        Map<String, String> settings = database.newSettings();
        TestStorage.open(settings).close();
        ProviderConfig config = TestStorage.context(settings).config();
        try (ConnectionPool connections = ConnectionPool.open(config)) {
            Schema later =
                    new Schema(
                            config.text("schema"),
                            connections.dataSource(),
                            List.of(Schema.SCRIPTS.getFirst(), "db/later/V2__add_a_column.sql"));
            assertThatThrownBy(later::isCurrent)
                    .asInstanceOf(InstanceOfAssertFactories.type(StorageException.class))
                    .returns(Kind.UNKNOWN_VERSION, StorageException::kind)
                    .extracting(Throwable::getMessage)
                    .asString()
                    .contains("older version 1", "start the node once");
            later.migrate();
            assertThat(later.isCurrent()).isTrue();
        }
        assertThatThrownBy(() -> TestStorage.open(settings))
                .asInstanceOf(InstanceOfAssertFactories.type(StorageException.class))
                .returns(Kind.UNKNOWN_VERSION, StorageException::kind)
                .extracting(Throwable::getMessage)
                .asString()
                .contains("version 2", "knows only 1");
    }
}
