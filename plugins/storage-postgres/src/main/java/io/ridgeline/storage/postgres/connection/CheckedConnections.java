package io.ridgeline.storage.postgres.connection;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.postgresql.PGConnection;

/// Lends connections that lead to a suitable primary server with all commits of this process.
/// Thread-safe.
///
/// Each new connection may lead to another server, so it is checked before its first use.
public final class CheckedConnections {
    /// The SQL state `object_not_in_prerequisite_state`, such as "recovery is in progress".
    private static final String WRONG_STATE = "55000";

    private static final String READ_ONLY = "25006";

    private final ConnectionPool pool;
    private final KnownCommits commits = new KnownCommits();
    private final DatabaseTimeline timeline = new DatabaseTimeline();
    private final Set<PGConnection> checked =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    public CheckedConnections(ConnectionPool pool) {
        this.pool = pool;
    }

    KnownCommits commits() {
        return commits;
    }

    /// {@return the [DatabaseTimeline] of the server that was checked last}
    String timeline() {
        return timeline.latest();
    }

    /// {@return a connection in auto-commit mode}
    ///
    /// @throws SQLException also if the server is not suitable at the moment
    /// @throws io.ridgeline.spi.storage.StorageException of kind `FAILED` if it has lost commits,
    ///   or if another process has opened the storage
    Connection get() throws SQLException {
        Connection connection = pool.dataSource().getConnection();
        try {
            PGConnection physical = connection.unwrap(PGConnection.class);
            if (!checked.contains(physical)) {
                requireSuitable(connection);
                commits.requireAll(connection);
                commits.saveTimeline(connection, timeline.read(connection));
                checked.add(physical);
            }
            return connection;
        } catch (SQLException | RuntimeException e) {
            pool.evictAll();
            connection.close();
            throw e;
        }
    }

    /// Requires the [ServerSettings], which can change while a connection is open.
    static void requireSuitable(Connection connection) throws SQLException {
        Optional<String> expected = ServerSettings.unmetRequirement(connection);
        if (expected.isPresent()) {
            throw new SQLException("expected " + expected.get(), WRONG_STATE);
        }
    }

    /// Replaces all connections if a failure shows that their server is gone, or is not the primary
    /// any more. A proxy may lead new ones to the right server.
    void onFailure(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        if (state.equals(READ_ONLY)
                || state.equals(WRONG_STATE)
                || state.startsWith("08")
                || state.startsWith("57P")) {
            pool.evictAll();
        }
    }
}
