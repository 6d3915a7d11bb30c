package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Runs the script of a version in PostgreSQL, where a name that the version's schema lacks would
/// find an object of the application. The caller must roll back after an exception.
final class PostgresScript {
    /// A type, a class of operators, or a function is undefined.
    private static final Set<String> NEEDS_EXTENSION = Set.of("42704", "42883");

    private static final String FEATURE_NOT_SUPPORTED = "0A000";

    private static final String FOREIGN_OBJECTS =
            "SELECT o.oid, n.nspname || '.' || o.name FROM (SELECT oid, relnamespace AS space, relname AS name FROM pg_class"
                    + " UNION ALL SELECT oid, typnamespace, typname FROM pg_type UNION ALL SELECT oid, pronamespace, proname FROM pg_proc) o"
                    + " JOIN pg_namespace n ON n.oid = o.space WHERE n.nspname = ANY (current_schemas(false)) AND n.nspname <> current_schema()";

    /// `DROP`, `TRUNCATE` and most forms of `ALTER` take this lock.
    private static final String LOCKED =
            "SELECT coalesce(relation, objid) FROM pg_locks WHERE pid = pg_backend_pid() AND mode = 'AccessExclusiveLock' ORDER BY 1";

    private PostgresScript() {}

    /// Runs a script that sees only the version's schema. If it needs the types or functions of
    /// another one, it runs again with the whole search path.
    ///
    /// @throws ProjectionException if it drops a relation, type or function elsewhere on that path
    static void run(Tables sql, String script) throws SQLException {
        Map<Long, String> foreign = new HashMap<>();
        sql.query(FOREIGN_OBJECTS, row -> foreign.put(row.getLong(1), row.getString(2)));
        // Dropping the earlier tables of the version has locked those that they refer to.
        sql.query(LOCKED, row -> foreign.remove(row.getLong(1)));
        runIsolated(sql, script);
        refuseChanges(sql, foreign);
    }

    private static void runIsolated(Tables sql, String script) throws SQLException {
        String path = sql.query("SHOW search_path", row -> row.getString(1)).get(0);
        set(sql, "ridgeline.script", script);
        sql.execute("SAVEPOINT ridgeline_script");
        try {
            sql.execute("SELECT set_config('search_path', quote_ident(current_schema()), true)");
            runWithoutCommits(sql);
            set(sql, "search_path", path);
        } catch (SQLException e) {
            if (!NEEDS_EXTENSION.contains(String.valueOf(e.getSQLState()))) {
                throw e;
            }
            sql.execute("ROLLBACK TO SAVEPOINT ridgeline_script");
            runWithoutCommits(sql);
        }
    }

    private static void refuseChanges(Tables sql, Map<Long, String> foreign) throws SQLException {
        List<String> changed =
                sql.query(LOCKED, row -> foreign.get(row.getLong(1))).stream()
                        .filter(Objects::nonNull)
                        .sorted()
                        .toList();
        if (!changed.isEmpty()) {
            throw new ProjectionException(
                    ErrorCode.INVALID_REQUEST,
                    "its script would drop or alter %s, which it has not created, or remove a foreign key to it; leave out that statement, since the script begins in an empty schema"
                            .formatted(String.join(", ", changed)));
        }
    }

    private static void set(Tables sql, String setting, String value) throws SQLException {
        sql.query("SELECT 1 FROM set_config(?, ?, true)", row -> true, setting, value);
    }

    /// A `COMMIT` would end the search path of the version, and make a drop final. `EXECUTE`
    /// refuses it.
    private static void runWithoutCommits(Tables sql) throws SQLException {
        try {
            sql.execute("DO $$ BEGIN EXECUTE current_setting('ridgeline.script'); END $$");
        } catch (SQLException e) {
            String cause = SqlFailures.describe(e);
            if (!FEATURE_NOT_SUPPORTED.equals(e.getSQLState()) || !cause.contains("EXECUTE")) {
                throw e;
            }
            throw new ProjectionException(
                    ErrorCode.INVALID_REQUEST,
                    "cannot create its tables: %s; leave out BEGIN, COMMIT, SAVEPOINT and SELECT INTO"
                            .formatted(cause),
                    e);
        }
    }
}
