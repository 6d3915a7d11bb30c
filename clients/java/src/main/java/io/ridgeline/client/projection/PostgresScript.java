package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs the script of a version in PostgreSQL, where a name that the version's schema lacks would
/// find an object of the application. The caller must roll back after an exception.
final class PostgresScript {
    /// A type, a class of operators, or a function is undefined.
    private static final Set<String> NEEDS_EXTENSION = Set.of("42704", "42883");

    private static final String FEATURE_NOT_SUPPORTED = "0A000";

    private static final String UNDEFINED_TABLE = "42P01";

    /// A name in a message of the server, in the quotes of any language.
    private static final Pattern QUOTED = Pattern.compile("[\"«»]\\h*([^\"«»]+?)\\h*[\"«»]");

    private static final int NAMES_MAX = 5;

    private static final String FOREIGN_OBJECTS =
            "SELECT o.oid, n.nspname || '.' || o.name FROM (SELECT oid, relnamespace AS space, relname AS name FROM pg_class"
                    + " UNION ALL SELECT oid, typnamespace, typname FROM pg_type UNION ALL SELECT oid, pronamespace, proname FROM pg_proc"
                    + " UNION ALL SELECT oid, extnamespace, extname FROM pg_extension UNION ALL SELECT oid, oid, '*' FROM pg_namespace) o"
                    + " JOIN pg_namespace n ON n.oid = o.space WHERE n.nspname NOT IN (current_schema(), 'information_schema') AND n.nspname !~ '^pg_'";

    /// `DROP`, `TRUNCATE` and most forms of `ALTER` take this lock.
    private static final String LOCKED =
            "SELECT coalesce(relation, objid) FROM pg_locks WHERE pid = pg_backend_pid() AND mode = 'AccessExclusiveLock' ORDER BY 1";

    private PostgresScript() {}

    /// Runs a script that sees only the version's schema. If it needs the types or functions of
    /// another one, it runs again with the whole search path.
    ///
    /// @throws ProjectionException if it makes, changes or drops anything outside that schema
    static void run(Tables sql, String schema, String script) throws SQLException {
        Map<Long, String> foreign = new HashMap<>();
        sql.query(FOREIGN_OBJECTS, row -> foreign.put(row.getLong(1), row.getString(2)));
        // Dropping the earlier tables of the version has locked those that they refer to.
        sql.query(LOCKED, row -> foreign.remove(row.getLong(1)));
        List<String> writtenBefore = ForeignWrites.ofRowsInPostgres(sql, schema);
        PostgresCatalog catalog = new PostgresCatalog(sql, schema);
        runIsolated(sql, script);
        refuseChanges(sql, foreign);
        List<String> changed = new ArrayList<>(ForeignWrites.ofRowsInPostgres(sql, schema));
        changed.removeAll(writtenBefore);
        changed.addAll(catalog.foreignChanges());
        if (!changed.isEmpty()) {
            throw ForeignWrites.ofScript(
                    String.join(", ", changed.subList(0, Math.min(NAMES_MAX, changed.size())))
                            + (changed.size() > NAMES_MAX ? " and more" : ""));
        }
    }

    private static void runIsolated(Tables sql, String script) throws SQLException {
        String path = sql.query("SHOW search_path", row -> row.getString(1)).get(0);
        String role = sql.query("SHOW role", row -> row.getString(1)).get(0);
        set(sql, "ridgeline.script", script);
        sql.execute("SAVEPOINT ridgeline_script");
        try {
            sql.execute("SELECT set_config('search_path', quote_ident(current_schema()), true)");
            runWithoutCommits(sql);
        } catch (SQLException e) {
            if (UNDEFINED_TABLE.equals(e.getSQLState())) {
                sql.execute("ROLLBACK TO SAVEPOINT ridgeline_script");
                explainHiddenTable(sql, e);
            }
            if (!NEEDS_EXTENSION.contains(String.valueOf(e.getSQLState()))) {
                throw e;
            }
            sql.execute("ROLLBACK TO SAVEPOINT ridgeline_script");
            runWithoutCommits(sql);
        }
        set(sql, "role", role);
        set(sql, "search_path", path);
    }

    /// @throws ProjectionException if the missing table is one of the application
    private static void explainHiddenTable(Tables sql, SQLException failure) throws SQLException {
        String cause = SqlFailures.describe(failure);
        Matcher name = QUOTED.matcher(cause);
        List<String> found =
                !name.find()
                        ? List.of()
                        : sql.query(
                                "SELECT identity FROM pg_identify_object('pg_class'::regclass, to_regclass(quote_ident(?)), 0) WHERE identity IS NOT NULL",
                                row -> row.getString(1),
                                name.group(1));
        if (!found.isEmpty()) {
            throw new ProjectionException(
                    ErrorCode.INVALID_REQUEST,
                    "cannot create its tables: %s; a script sees only the version's schema, so to refer to the application's table, write %s"
                            .formatted(cause, found.get(0)),
                    failure);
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
