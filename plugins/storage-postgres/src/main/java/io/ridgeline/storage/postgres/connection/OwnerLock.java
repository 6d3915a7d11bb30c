package io.ridgeline.storage.postgres.connection;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// Keeps other processes from opening the storage: an advisory lock that PostgreSQL releases when
/// the process ends.
///
/// The lock is also lost with its connection. Until it is taken again, another process may take
/// over, which each `PostgresBucket` notices by the higher run before it writes anything.
public final class OwnerLock implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(OwnerLock.class.getName());

    /// PostgreSQL needs a moment to notice that a killed process is gone.
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long RETRY_MILLIS = 50;

    private static final long CHECK_MILLIS = 1_000;

    private final String schema;
    private final CountDownLatch closed = new CountDownLatch(1);

    /// Null while the lock is lost. Belongs to the keeper, if there is one.
    private @Nullable Connection connection;

    private @Nullable Thread keeper;

    private OwnerLock(Connection connection, String schema) {
        this.connection = connection;
        this.schema = schema;
    }

    /// Locks a schema.
    ///
    /// @throws StorageException of kind `IN_USE` if another process has locked it
    public static OwnerLock acquire(DataSource connections, String schema) throws SQLException {
        Connection connection = connections.getConnection();
        boolean locked = false;
        try {
            long deadline = System.nanoTime() + WAIT_NANOS;
            while (!tryLock(connection, schema)) {
                if (System.nanoTime() - deadline > 0) {
                    throw new StorageException(Kind.IN_USE, inUse(connection, schema));
                }
                TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
            }
            locked = true;
            return new OwnerLock(connection, schema);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(Kind.IN_USE, "interrupted while waiting for the lock", e);
        } finally {
            if (!locked) {
                connection.close();
            }
        }
    }

    /// Watches the connection of the lock, and takes the lock again after it was lost. So even an
    /// idle node checks the server that follows a failover, and no proxy finds the connection idle.
    public void keep(CheckedConnections connections, long run) {
        keeper =
                Thread.ofPlatform()
                        .daemon()
                        .name("ridgeline-lock")
                        .start(() -> {
                            try {
                                while (!closed.await(CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
                                    renew(connections, run);
                                }
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            } finally {
                                release();
                            }
                        });
    }

    private void renew(CheckedConnections connections, long run) {
        try {
            if (connection != null) {
                CheckedConnections.requireSuitable(connection);
                return;
            }
            Connection next = connections.get();
            connection = next;
            requireRun(next, run);
            if (!tryLock(next, schema)) {
                release();
            }
        } catch (SQLException e) {
            connections.onFailure(e);
            release();
        } catch (StorageException e) {
            // The buckets report it with their next query.
            release();
        }
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static boolean tryLock(Connection connection, String schema) throws SQLException {
        try (PreparedStatement statement =
                connection.prepareStatement(
                        "SELECT pg_try_advisory_lock(hashtextextended(?, 0))")) {
            statement.setString(1, "ridgeline " + schema);
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next() && rows.getBoolean(1);
            }
        }
    }

    private static String inUse(Connection connection, String schema) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT node, opened_at FROM owner")) {
            String owner =
                    rows.next()
                            ? "node %s, which opened it at %s"
                                    .formatted(rows.getString(1), rows.getString(2))
                            : "another process";
            return "the schema %s is in use by %s; stop that node, or choose another schema"
                    .formatted(schema, owner);
        }
    }

    /// Registers this process as the owner.
    ///
    /// @return its run, which is higher than that of all processes before it
    public static long newRun(Connection connection, NodeId node) throws SQLException {
        // For the triggers of the QuerySchema.
        execute(connection, "SET LOCAL ridgeline.reads_trims = 'on'");
        execute(connection, "SET LOCAL ridgeline.reads_commit_times = 'on'");
        execute(connection, "SET LOCAL ridgeline.reads_erasures = 'on'");
        try (PreparedStatement statement =
                connection.prepareStatement(
                        """
                        INSERT INTO owner (run, node, opened_at) VALUES (1, ?, now())
                        ON CONFLICT (only_row) DO UPDATE
                          SET run = owner.run + 1, node = excluded.node, opened_at = now()
                        RETURNING run
                        """)) {
            statement.setString(1, node.name());
            try (ResultSet rows = statement.executeQuery()) {
                rows.next();
                return rows.getLong(1);
            }
        }
    }

    /// Requires that no other process has opened the storage, and keeps others from doing so until
    /// the end of the transaction.
    ///
    /// @throws StorageException of kind `FAILED` if another process has
    public static void requireRun(Connection connection, long run) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT run FROM owner FOR SHARE")) {
            if (!rows.next() || rows.getLong(1) != run) {
                throw replaced();
            }
        }
    }

    /// {@return the failure of a process that is no longer the owner}
    public static StorageException replaced() {
        return new StorageException(
                Kind.FAILED,
                "another process has opened the storage of this node; stop one of them, and restart"
                        + " the other");
    }

    private void release() {
        try (Connection released = connection) {
            connection = null;
            if (released != null) {
                // A pooled connection would keep the lock.
                execute(released, "SELECT pg_advisory_unlock_all()");
            }
        } catch (SQLException e) {
            // The connection is lost, and the lock with it.
            LOG.log(System.Logger.Level.DEBUG, "lock connection", e);
        }
    }

    @Override
    public void close() {
        closed.countDown();
        if (keeper == null) {
            release();
            return;
        }
        try {
            // If the database does not answer, closing the pool ends the session.
            keeper.join(CHECK_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
