package io.ridgeline.storage.postgres;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.TestEntries;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the storage with PostgreSQL alone: the same events, in one `INSERT` for each commit,
/// into a table with unique ids and unique versions. Both take turns, so that other load affects
/// both.
///
/// `./mvnw -pl plugins/storage-postgres -am test -Plong -Dtest=InsertRateBenchmark
/// -Dsurefire.failIfNoSpecifiedTests=false`
class InsertRateBenchmark {
    private static final int PARTITIONS = 8;
    private static final int EVENT_BYTES = 256;
    private static final int ROUNDS = 5;

    /// As in the event loop of a node.
    private static final long MAINTENANCE_NANOS = 50_000_000;

    private static final double ROUND_SECONDS = 1;

    @Test
    void compare(@TempDir Path folder) throws SQLException {
        try (TestDatabase database =
                TestDatabase.start(
                        folder.resolve("data"),
                        Map.of("shared_buffers", "256MB", "max_wal_size", "4GB"))) {
            for (int batch : new int[] {1, 100, 1_000}) {
                compare(database, batch);
            }
        }
    }

    private interface Writer {
        /// Creates the next batch of events, which is not measured.
        void prepare();

        /// Writes and commits the batch.
        void commit() throws SQLException;

        /// Does what is left to do in the background.
        default void finish() {}
    }

    private static void compare(TestDatabase database, int batch) throws SQLException {
        Map<String, String> settings = database.newSettings();
        try (EventStorage storage = TestStorage.open(settings);
                Connection connection = TestDatabase.connect(settings);
                PlainTable table = new PlainTable(connection, batch)) {
            Writer ours = new StorageWriter(storage.bucket(0), batch);
            double[] ratios = new double[ROUNDS];
            // The first round warms up.
            for (int round = -1; round < ROUNDS; round++) {
                double plain = rate(table, batch);
                double stored = rate(ours, batch);
                if (round >= 0) {
                    ratios[round] = stored / plain;
                    System.out.printf(
                            "%d events in a commit: PostgreSQL %,.0f/s, storage %,.0f/s%n",
                            batch, plain, stored);
                }
            }
            Arrays.sort(ratios);
            System.out.printf(
                    "%d events in a commit: storage to PostgreSQL %.2f (%.2f to %.2f)%n",
                    batch, ratios[ROUNDS / 2], ratios[0], ratios[ROUNDS - 1]);
        }
    }

    private static double rate(Writer writer, int batch) throws SQLException {
        long events = 0;
        double seconds = 0;
        while (seconds < ROUND_SECONDS) {
            writer.prepare();
            long startedAt = System.nanoTime();
            writer.commit();
            seconds += (System.nanoTime() - startedAt) / 1e9;
            events += batch;
        }
        long startedAt = System.nanoTime();
        writer.finish();
        return events / (seconds + (System.nanoTime() - startedAt) / 1e9);
    }

    /// Appends transactions of one event to all partitions, as a node does under load.
    private static final class StorageWriter implements Writer {
        private final LogBucket bucket;
        private final int batch;
        private final List<PartitionLog> logs = new ArrayList<>();
        private long events;
        private final List<Transaction> prepared = new ArrayList<>();
        private long maintainedAt;

        StorageWriter(LogBucket bucket, int batch) {
            this.bucket = bucket;
            this.batch = batch;
            for (int i = 0; i < PARTITIONS; i++) {
                logs.add(bucket.open(new PartitionId(i)));
            }
        }

        @Override
        public void prepare() {
            for (int i = 0; i < batch; i++) {
                String stream = "s" + events++;
                prepared.add(
                        Transaction.of(
                                stream,
                                List.of(
                                        TestEntries.event(
                                                UUID.randomUUID(), stream, EVENT_BYTES))));
            }
        }

        @Override
        public void commit() {
            for (int i = 0; i < batch; i++) {
                PartitionId partition = new PartitionId(i % PARTITIONS);
                PartitionLog log = logs.get(partition.value());
                Transaction transaction = prepared.get(i);
                transaction.assign(log.state().nextSequence(), new long[1]);
                LogPosition next = new LogPosition(log.state().last().index() + 1, 1);
                log.append(Entry.of(partition, next, transaction));
            }
            prepared.clear();
            bucket.sync();
            logs.forEach(log -> log.confirm(log.state().last()));
            if (System.nanoTime() - maintainedAt > MAINTENANCE_NANOS) {
                bucket.maintain();
                maintainedAt = System.nanoTime();
            }
        }

        @Override
        public void finish() {
            while (bucket.maintain()) {
                Thread.onSpinWait();
            }
        }
    }

    private static final class PlainTable implements Writer, AutoCloseable {
        private final Connection connection;
        private final PreparedStatement insert;
        private final int batch;
        private final UUID[] ids;
        private final String[] streams;
        private final Long[] versions;
        private final String[] types;
        private final byte[][] all;
        private final byte[] data = new byte[EVENT_BYTES];
        private long events;

        PlainTable(Connection connection, int batch) throws SQLException {
            this.connection = connection;
            this.batch = batch;
            ids = new UUID[batch];
            streams = new String[batch];
            versions = new Long[batch];
            types = new String[batch];
            all = new byte[batch][];
            try (Statement statement = connection.createStatement()) {
                statement.execute(
                        """
                        CREATE TABLE plain (sequence bigserial PRIMARY KEY, id uuid NOT NULL UNIQUE,
                          stream text NOT NULL, version bigint NOT NULL, type text NOT NULL,
                          created_at timestamptz NOT NULL DEFAULT now(), data bytea NOT NULL,
                          UNIQUE (stream, version))
                        """);
            }
            insert =
                    connection.prepareStatement(
                            "INSERT INTO plain (id, stream, version, type, data)"
                                    + " SELECT * FROM unnest(?::uuid[], ?::text[], ?::bigint[],"
                                    + " ?::text[], ?::bytea[])");
        }

        @Override
        public void prepare() {
            for (int i = 0; i < batch; i++) {
                ids[i] = UUID.randomUUID();
                streams[i] = "s" + events;
                versions[i] = 0L;
                types[i] = "opened";
                all[i] = data;
                events++;
            }
        }

        @Override
        public void commit() throws SQLException {
            insert.setArray(1, connection.createArrayOf("uuid", ids));
            insert.setArray(2, connection.createArrayOf("text", streams));
            insert.setArray(3, connection.createArrayOf("int8", versions));
            insert.setArray(4, connection.createArrayOf("text", types));
            insert.setArray(5, connection.createArrayOf("bytea", all));
            insert.executeUpdate();
        }

        @Override
        public void close() throws SQLException {
            insert.close();
        }
    }
}
