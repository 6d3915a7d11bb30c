package io.ridgeline.storage.postgres;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.storage.postgres.connection.CheckedConnections;
import io.ridgeline.storage.postgres.connection.ConnectionPool;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.connection.OwnerLock;
import io.ridgeline.storage.postgres.connection.ServerSettings;
import io.ridgeline.storage.postgres.log.BucketLoader;
import io.ridgeline.storage.postgres.log.PostgresBucket;
import io.ridgeline.storage.postgres.log.SyncCounterFile;
import io.ridgeline.storage.postgres.schema.QuerySchema;
import io.ridgeline.storage.postgres.schema.Schema;
import io.ridgeline.storage.postgres.sql.StoredText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// Keeps the logs of a node in PostgreSQL.
final class PostgresStorage implements EventStorage {
    private static final int VALUE_BYTES_MAX = 1 << 20;
    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,64}");

    private static final String ENCODING = "postgres-encoding";

    private final ConnectionPool connections;
    private final Database database;
    private final ProviderContext context;
    private final String schema;
    private final OwnerLock lock;
    private final long run;
    private final boolean isRepair;
    private final Object valueWrites = new Object();
    private final Map<Integer, PostgresBucket> buckets = new TreeMap<>();

    private PostgresStorage(
            ConnectionPool connections,
            Database database,
            ProviderContext context,
            OwnerLock lock,
            long run,
            boolean isRepair) {
        this.connections = connections;
        this.database = database;
        this.context = context;
        this.schema = ConnectionPool.schema(context.config());
        this.lock = lock;
        this.run = run;
        this.isRepair = isRepair;
    }

    /// Opens the storage of a node.
    ///
    /// @param isRepair whether to search unreplicated partitions for damage, and to replace it
    /// @param dryRun whether to discard all changes
    static PostgresStorage open(ProviderContext context, boolean isRepair, boolean dryRun) {
        String schema = ConnectionPool.schema(context.config());
        ConnectionPool connections = ConnectionPool.open(context.config());
        OwnerLock lock = null;
        try {
            connections.requireUsable();
            ServerSettings.checkAtStart(connections, schema);
            lock = OwnerLock.acquire(connections.dataSource(), schema);
            Schema tables = new Schema(schema, connections.dataSource());
            if (!isRepair) {
                tables.migrate();
            } else if (!tables.isCurrent()) {
                throw connections.unusable("a database with the data of a node that has run");
            }
            CheckedConnections checked = new CheckedConnections(connections);
            Database database =
                    dryRun ? Database.discardingChanges(checked) : new Database(checked);
            long run = database.attempt(connection -> OwnerLock.newRun(connection, context.node()));
            database.commits().setRun(run);
            PostgresStorage storage =
                    new PostgresStorage(connections, database, context, lock, run, isRepair);
            storage.requireSameEncoding();
            if (!dryRun) {
                lock.keep(checked, run);
            }
            return storage;
        } catch (SQLException | RuntimeException e) {
            if (lock != null) {
                lock.close();
            }
            connections.close();
            throw e instanceof SQLException failure
                    ? connections.unusable(failure)
                    : (RuntimeException) e;
        }
    }

    /// The indexes depend on the encoding, so a dump must not be restored into another one.
    private void requireSameEncoding() {
        String encoding = database.query(StoredText::encoding);
        String former =
                read(ENCODING)
                        .map(bytes -> StandardCharsets.US_ASCII.decode(bytes).toString())
                        .orElse(null);
        if (former == null) {
            write(ENCODING, StandardCharsets.US_ASCII.encode(encoding));
        } else if (!former.equals(encoding)) {
            throw connections.unusable(
                    "a database with the encoding %s, in which these tables were written, not %s; to move the events, see \"Change the storage\" in docs/operating/postgresql.md"
                            .formatted(former, encoding));
        }
    }

    @Override
    public synchronized LogBucket bucket(int bucket, Set<PartitionId> unreplicated) {
        database.requireOpen();
        if (bucket < 0) {
            throw new IllegalArgumentException("bucket " + bucket);
        }
        if (buckets.isEmpty()) {
            // Here, since it may take longer than the start of a plugin is allowed to.
            QuerySchema.migrate(database, connections, schema);
        }
        return buckets.computeIfAbsent(bucket, number -> load(number, unreplicated));
    }

    private PostgresBucket load(int number, Set<PartitionId> unreplicated) {
        SyncCounterFile counter = new SyncCounterFile(context.dataFolder(), schema, number, run);
        PostgresBucket bucket = new PostgresBucket(number, database, context.node(), run, counter);
        return new BucketLoader(database, bucket, counter, number, run, unreplicated, isRepair)
                .load();
    }

    private static String requireValid(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name \"" + name + "\" must have 1 to 64 characters of a-z, 0-9 and -");
        }
        return name;
    }

    private static int checksum(byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(value);
        return (int) crc.getValue();
    }

    @Override
    public Optional<ByteBuffer> read(String name) {
        requireValid(name);
        return database.query(connection -> {
            try (PreparedStatement statement =
                    connection.prepareStatement(
                            "SELECT value, checksum FROM node_value WHERE name = ?")) {
                statement.setString(1, name);
                try (ResultSet rows = statement.executeQuery()) {
                    if (!rows.next()) {
                        return Optional.empty();
                    }
                    byte[] value = rows.getBytes(1);
                    if (checksum(value) != rows.getInt(2)) {
                        throw new StorageException(
                                Kind.DAMAGED,
                                "the value " + name + " in the table node_value is damaged");
                    }
                    return Optional.of(ByteBuffer.wrap(value));
                }
            }
        });
    }

    @Override
    public void write(String name, ByteBuffer value) {
        requireValid(name);
        if (value.remaining() > VALUE_BYTES_MAX) {
            throw new StorageException(
                    Kind.TOO_LARGE,
                    "%s would have %d bytes; the limit is %d"
                            .formatted(name, value.remaining(), VALUE_BYTES_MAX));
        }
        byte[] bytes = new byte[value.remaining()];
        value.duplicate().get(bytes);
        synchronized (valueWrites) {
            database.commits().forgetValue(name);
            database.untilDone(connection -> write(connection, name, bytes));
            database.commits().setValue(name, checksum(bytes));
        }
    }

    private int write(Connection connection, String name, byte[] value) throws SQLException {
        OwnerLock.requireRun(connection, run);
        try (PreparedStatement statement =
                connection.prepareStatement(
                        "INSERT INTO node_value (name, value, checksum) VALUES (?, ?, ?)"
                                + " ON CONFLICT (name) DO UPDATE"
                                + " SET value = excluded.value, checksum = excluded.checksum")) {
            statement.setString(1, name);
            statement.setBytes(2, value);
            statement.setInt(3, checksum(value));
            return statement.executeUpdate();
        }
    }

    @Override
    public synchronized void close() {
        if (!database.isClosed()) {
            buckets.values().forEach(PostgresBucket::close);
            database.close();
            lock.close();
            connections.close();
        }
    }
}
