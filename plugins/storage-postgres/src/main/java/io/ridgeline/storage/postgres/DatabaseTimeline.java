package io.ridgeline.storage.postgres;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/// Identifies the history of a database: the server's data and its timeline, which rises when a
/// standby takes over or a backup is restored.
///
/// After such a change, committed transactions may be missing, and nothing in the database tells
/// which ones. A running process knows how far it was. A new one must assume the worst.
///
/// The column `bucket.lineage` stores it.
final class DatabaseTimeline {
    private DatabaseTimeline() {}

    static String read(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                """
                                SELECT system_identifier || '/'
                                  || left(pg_walfile_name(pg_current_wal_lsn()), 8)
                                FROM pg_control_system()
                                """)) {
            rows.next();
            return rows.getString(1);
        }
    }
}
