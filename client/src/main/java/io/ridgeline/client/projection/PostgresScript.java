package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Runs the script of a version in PostgreSQL, where a name that is missing in the version's schema
/// finds the application's own table. The caller must roll back after an exception.
final class PostgresScript {
    private static final String FEATURE_NOT_SUPPORTED = "0A000";

    private static final String VISIBLE =
            "SELECT c.oid, n.nspname || '.' || c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
                    + " WHERE n.nspname = ANY (current_schemas(false)) ORDER BY c.oid";

    /// The lock tells the drops of this transaction from those of others.
    private static final String DROPPED =
            "SELECT relation FROM pg_locks WHERE pid = pg_backend_pid() AND mode = 'AccessExclusiveLock'"
                    + " AND relation NOT IN (SELECT oid FROM pg_class) ORDER BY relation";

    private PostgresScript() {}

    /// @throws ProjectionException if it drops a table or an index that it has not created
    static void run(Tables sql, String script) throws SQLException {
        Map<Long, String> before = new HashMap<>();
        sql.query(VISIBLE, row -> before.put(row.getLong(1), row.getString(2)));
        runWithoutCommits(sql, script);
        List<String> lost =
                sql.query(DROPPED, row -> before.get(row.getLong(1))).stream()
                        .filter(Objects::nonNull)
                        .toList();
        if (!lost.isEmpty()) {
            throw new ProjectionException(
                    ErrorCode.INVALID_REQUEST,
                    "its script would drop %s, which it has not created; remove the DROP statements, since it runs in an empty schema"
                            .formatted(lost.get(0)));
        }
    }

    /// A `COMMIT` would end the search path of the version, and make a drop final. `EXECUTE`
    /// refuses it.
    private static void runWithoutCommits(Tables sql, String script) throws SQLException {
        sql.query("SELECT 1 FROM set_config('ridgeline.script', ?, true)", row -> true, script);
        try {
            sql.execute("DO $$ BEGIN EXECUTE current_setting('ridgeline.script'); END $$");
        } catch (SQLException e) {
            if (!FEATURE_NOT_SUPPORTED.equals(e.getSQLState())) {
                throw e;
            }
            throw new ProjectionException(
                    ErrorCode.INVALID_REQUEST,
                    "cannot create its tables: %s; a script runs in one transaction, so leave out BEGIN and COMMIT"
                            .formatted(SqlFailures.describe(e)),
                    e);
        }
    }
}
