package io.ridgeline.storage.postgres;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import java.nio.ByteBuffer;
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

    private final ConnectionPool connections;
    private final Database database;
    private final NodeId self;
    private final OwnerLock lock;
    private final long run;
    private final boolean isRepair;
    private final Map<Integer, PostgresBucket> buckets = new TreeMap<>();

    private PostgresStorage(
            ConnectionPool connections,
            Database database,
            NodeId self,
            OwnerLock lock,
            long run,
            boolean isRepair) {
        this.connections = connections;
        this.database = database;
        this.self = self;
        this.lock = lock;
        this.run = run;
        this.isRepair = isRepair;
    }

    /// Opens the storage of a node.
    ///
    /// @param isRepair whether to search unreplicated partitions for damage, and to replace it
    /// @param dryRun whether to discard all changes
    static PostgresStorage open(ProviderContext context, boolean isRepair, boolean dryRun) {
        String schema = PostgresStorageProvider.schema(context.config());
        ConnectionPool connections = ConnectionPool.open(context.config());
        OwnerLock lock = null;
        try {
            connections.requireUsable();
            lock = OwnerLock.acquire(connections.dataSource(), schema);
            Schema tables = new Schema(schema, connections.dataSource());
            if (!isRepair) {
                tables.migrate();
            } else if (!tables.isCurrent()) {
                throw connections.unusable("a database with the data of a node that has run");
            }
            Database database =
                    dryRun
                            ? Database.discardingChanges(connections.dataSource())
                            : new Database(connections.dataSource());
            long run = database.attempt(connection -> OwnerLock.newRun(connection, context.node()));
            return new PostgresStorage(connections, database, context.node(), lock, run, isRepair);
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

    @Override
    public synchronized LogBucket bucket(int bucket, Set<PartitionId> unreplicated) {
        database.requireOpen();
        if (bucket < 0) {
            throw new IllegalArgumentException("bucket " + bucket);
        }
        if (buckets.isEmpty()) {
            // Here, since it may take longer than the start of a plugin is allowed to.
            QuerySchema.create(database);
        }
        return buckets.computeIfAbsent(
                bucket,
                number ->
                        new BucketLoader(
                                        database,
                                        new PostgresBucket(number, database, self, run),
                                        number,
                                        run,
                                        unreplicated,
                                        isRepair)
                                .load());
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
        database.untilDone(connection -> write(connection, name, bytes));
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
