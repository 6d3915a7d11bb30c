package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Creates and drops the schemas of a projection's versions. Thread-safe.
final class VersionSchemas {
    private static final String INSUFFICIENT_PRIVILEGE = "42501";
    private static final int PROBE_SECONDS = 5;

    /// The statements that empty a schema of PostgreSQL, and keep its privileges.
    private static final String POSTGRES_DROPS =
            """
            SELECT format('DROP %s IF EXISTS %s CASCADE', replace(o.type, 'statistics object', 'statistics'), o.identity)
            FROM pg_depend d CROSS JOIN pg_identify_object(d.classid, d.objid, 0) o
            WHERE d.refclassid = 'pg_namespace'::regclass AND d.refobjid = to_regnamespace(?) AND d.deptype = 'n'
            ORDER BY d.classid <> 'pg_extension'::regclass, o.type NOT LIKE '%table', d.objid
            """;

    private final Database database;
    private final Definition definition;
    private final VersionLock lock;

    VersionSchemas(Database database, Definition definition) {
        this.database = database;
        this.definition = definition;
        lock = new VersionLock(database, definition);
    }

    /// Creates the tables of this version anew, unless they have positions.
    ///
    /// @param replaces whether to do so in any case
    void prepare(boolean replaces) throws Exception {
        underLock(
                definition.version(),
                sql -> {
                    if (!replaces && hasPositions(sql)) {
                        return database.inside(sql, false, inside -> addTables(inside, false));
                    }
                    makeEmptySchema(sql);
                    database.setUtc(true);
                    return database.inside(sql, false, this::createTables);
                });
    }

    /// Keeps a schema that an administrator has prepared.
    private void makeEmptySchema(Tables sql) throws SQLException {
        String schema = database.schema();
        if (!tablesIn(sql, schema).isEmpty()) {
            drop(sql, schema, true);
        }
        if (!sql.query(
                        "SELECT schema_name FROM information_schema.schemata WHERE schema_name IN (?, ?)",
                        row -> true,
                        schema,
                        schema.toUpperCase(Locale.ROOT))
                .isEmpty()) {
            return;
        }
        try {
            database.dialect().createSchema(sql, schema);
        } catch (SQLException e) {
            if (!INSUFFICIENT_PRIVILEGE.equals(e.getSQLState())) {
                throw e;
            }
            throw new ProjectionException(
                    ErrorCode.INVALID_REQUEST,
                    "cannot create its schema: %s; have an administrator create the schema %s for this role"
                            .formatted(SqlFailures.describe(e), schema),
                    e);
        }
    }

    private boolean createTables(Tables sql) throws SQLException {
        PositionTables.create(sql, database.dialect());
        addTables(sql, true);
        try {
            for (String statement : definition.tables().apply(database.dialect())) {
                database.dialect().runScript(sql, database.schema(), statement);
            }
        } catch (SQLException e) {
            // The database has just taken the other tables.
            if (SqlFailures.isConflict(e) || !sql.connection().isValid(PROBE_SECONDS)) {
                throw e;
            }
            throw new ProjectionException(
                    ErrorCode.INVALID_REQUEST,
                    "cannot create its tables: " + SqlFailures.describe(e),
                    e);
        }
        // These rows come last, since they say that the schema is complete.
        PositionTables.fill(sql, definition.rangeCount());
        return true;
    }

    /// Adds the tables that a schema of release 0.5.0 lacks.
    private boolean addTables(Tables sql, boolean isNew) throws SQLException {
        Gaps.create(sql, database.dialect());
        VersionFacts.create(sql, database.dialect(), isNew);
        return true;
    }

    /// Works on a schema while a transaction holds its lock. Except in PostgreSQL, that takes
    /// another transaction, since a change would commit the first.
    private void underLock(int version, Database.Work<?> change) throws Exception {
        database.outside(sql -> {
            Dialect dialect = database.dialect();
            if (dialect.hasTransactionalDdl()) {
                Dialect.Restore settings = SessionSettings.save(sql, dialect);
                dialect.limitSchemaWork(sql, definition.idleMax());
                lock.take(sql, version);
                lock.takeInRegistry(sql, version);
                change.run(sql);
                settings.run();
                return true;
            }
            return thenRestore(
                    sql,
                    lock.take(sql, version),
                    locking -> {
                        lock.takeInRegistry(locking, version);
                        return database.outside(aside ->
                                thenRestore(aside, SessionSettings.save(aside, dialect), change));
                    });
        });
    }

    private static boolean thenRestore(Tables sql, Dialect.Restore restore, Database.Work<?> work)
            throws Exception {
        Connection connection = sql.connection();
        try {
            work.run(sql);
            return true;
        } finally {
            Database.leave(connection, restore);
        }
    }

    private boolean hasPositions(Tables sql) throws SQLException {
        if (!tablesIn(sql, database.schema()).contains(PositionTables.RANGES)) {
            return false;
        }
        int count =
                sql.query(
                                "SELECT COUNT(*) FROM "
                                        + database.schema()
                                        + "."
                                        + PositionTables.RANGES,
                                row -> row.getInt(1))
                        .get(0);
        if (count != 0 && count != definition.rangeCount()) {
            throw new ProjectionException(
                    ErrorCode.COMMAND_REFUSED,
                    "%s has %d positions in schema %s, expected %d; to change between the cluster order and running by stream, raise the version"
                            .formatted(
                                    definition, count, database.schema(), definition.rangeCount()));
        }
        return count > 0;
    }

    /// @param isNeededAgain whether the version is rebuilt in place
    private void drop(Tables sql, String schema, boolean isNeededAgain) throws SQLException {
        List<String> tables = tablesIn(sql, schema);
        if (!tables.isEmpty() && !tables.contains(PositionTables.RANGES)) {
            throw new ProjectionException(
                    ErrorCode.COMMAND_REFUSED,
                    "the schema %s has tables, but no positions of a projection; drop it yourself, or give %s another name or version"
                            .formatted(schema, definition));
        }
        List<String> dependants = SchemaDependants.of(sql, database.dialect(), schema);
        if (!dependants.isEmpty()) {
            throw new ProjectionException(
                    ErrorCode.COMMAND_REFUSED,
                    "the schema %s is not dropped, since other objects depend on it; drop or change these first: %s"
                            .formatted(schema, String.join(", ", dependants)));
        }
        if (database.dialect() == Dialect.POSTGRESQL && (isNeededAgain || !owns(sql, schema))) {
            for (String statement : sql.query(POSTGRES_DROPS, row -> row.getString(1), schema)) {
                sql.execute(statement);
            }
        } else {
            sql.execute(database.dialect().dropSchema(schema));
        }
    }

    private static boolean owns(Tables sql, String schema) throws SQLException {
        return sql.query(
                        "SELECT pg_has_role(nspowner, 'USAGE') FROM pg_namespace WHERE nspname = ?",
                        row -> row.getBoolean(1),
                        schema)
                .contains(true);
    }

    private static List<String> tablesIn(Tables sql, String schema) throws SQLException {
        return sql.query(
                "SELECT table_name FROM information_schema.tables WHERE table_schema IN (?, ?)",
                row -> row.getString(1).toLowerCase(Locale.ROOT),
                schema,
                schema.toUpperCase(Locale.ROOT));
    }

    /// {@return the versions that have positions in this database}
    List<Integer> versions() throws Exception {
        List<String> schemas =
                database.outside(sql ->
                        sql.query(
                                "SELECT table_schema FROM information_schema.tables WHERE table_name IN (?, ?) AND LOWER(table_schema) LIKE ?",
                                row -> row.getString(1).toLowerCase(Locale.ROOT),
                                PositionTables.RANGES,
                                PositionTables.RANGES.toUpperCase(Locale.ROOT),
                                database.schemaPrefix() + "%"));
        Pattern name =
                Pattern.compile(Pattern.quote(database.schemaPrefix()) + "([1-9][0-9]{0,8})");
        return schemas.stream()
                .map(name::matcher)
                .filter(Matcher::matches)
                .map(found -> Integer.valueOf(found.group(1)))
                .toList();
    }

    boolean hasTables(int version) throws Exception {
        return database.outside(sql -> !tablesIn(sql, database.schemaOf(version)).isEmpty());
    }

    /// {@return whether one of the [#versions] has ever been in its group}
    boolean wasFed(int version) throws Exception {
        return database.outside(sql ->
                sql.query(
                                "SELECT MAX(generation) FROM %s.%s"
                                        .formatted(
                                                database.schemaOf(version), PositionTables.RANGES),
                                row -> row.getLong(1) > 0)
                        .get(0));
    }

    /// Drops the tables of another version.
    ///
    /// @param isRetired asked under the lock, since the version may have been started again
    /// @throws ProjectionException if that would drop or break objects of the application
    void dropTables(int version, BooleanSupplier isRetired) throws Exception {
        underLock(
                version,
                sql -> {
                    if (isRetired.getAsBoolean()) {
                        drop(sql, database.schemaOf(version), false);
                    }
                    return true;
                });
    }
}
