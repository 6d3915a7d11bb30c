package io.ridgeline.storage.postgres.connection;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;

/// Identifies the history of a database: the server's data and its timeline, which rises when a
/// standby takes over or a backup is restored. Thread-safe.
///
/// After such a change, committed transactions may be missing, and nothing in the database tells
/// which ones. A running process has its [KnownCommits]. A new one has the `SyncCounterFile`, and
/// must assume the worst without it.
///
/// The column `bucket.lineage` stores it.
final class DatabaseTimeline {
    private static final System.Logger LOG = System.getLogger(DatabaseTimeline.class.getName());

    private static final String UNKNOWN = "unknown";

    /// The SQL states with which hosted services refuse a function: it is not supported, not
    /// permitted, undefined, or needs another `wal_level`.
    private static final Set<String> REFUSALS = Set.of("0A000", "42501", "42883", "55000");

    private volatile String latest = "";

    /// {@return the result of the last call of [#read]}
    String latest() {
        return latest;
    }

    /// @param connection to a primary server, in auto-commit mode
    String read(Connection connection) throws SQLException {
        String found = UNKNOWN;
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                """
                                SELECT system_identifier || '/'
                                  || left(pg_walfile_name(pg_current_wal_lsn()), 8)
                                FROM pg_control_system()
                                """)) {
            rows.next();
            found = rows.getString(1);
        } catch (SQLException e) {
            if (!REFUSALS.contains(String.valueOf(e.getSQLState()))) {
                throw e;
            }
            if (!latest.equals(UNKNOWN)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "the database does not tell its timeline: "
                                + Database.message(e)
                                + "; only the counters in the data folder can show that it has lost commits, so keep that folder");
            }
        }
        latest = found;
        return found;
    }
}
