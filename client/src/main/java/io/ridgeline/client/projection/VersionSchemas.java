package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Creates and drops the schemas of a projection's versions. A row in the table
/// `ridgeline_projections` lists each version, and serves as the lock for both. Thread-safe.
final class VersionSchemas {
    private static final String REGISTRY = "ridgeline_projections";
    private static final String OF_VERSION = " WHERE projection = ? AND version = ?";
    private static final int REGISTER_ATTEMPTS = 3;

    private final Database database;
    private final Definition definition;

    VersionSchemas(Database database, Definition definition) {
        this.database = database;
        this.definition = definition;
    }

    /// Creates the tables of this version anew, unless they have positions.
    ///
    /// @param replaces whether to do so in any case
    void prepare(boolean replaces) throws Exception {
        // Another instance may create the table, and then the row, at the same moment.
        for (int attempt = 1; ; attempt++) {
            try {
                register();
                break;
            } catch (SQLException | RuntimeException e) {
                if (attempt == REGISTER_ATTEMPTS || SqlFailures.isOutage(e)) {
                    throw e;
                }
            }
        }
        underLock(
                definition.version(),
                sql -> replaces || !aside(sql, this::hasPositions),
                sql -> {
                    drop(sql, database.schema());
                    sql.execute("CREATE SCHEMA " + database.schema());
                    return database.inside(sql, false, this::createTables);
                });
    }

    private void register() throws Exception {
        database.outside(sql -> {
            sql.execute(
                    database.dialect()
                            .createTable(
                                    REGISTRY,
                                    "projection VARCHAR(100) NOT NULL, version INT NOT NULL, PRIMARY KEY (projection, version)"));
            return versions(sql).contains(definition.version())
                    ? 0
                    : sql.update(
                            "INSERT INTO " + REGISTRY + " VALUES (?, ?)",
                            definition.name(),
                            definition.version());
        });
    }

    private boolean createTables(Tables sql) throws SQLException {
        PositionTables.create(sql, database.dialect());
        for (String statement : definition.tables().apply(database.dialect())) {
            database.dialect().runScript(sql, statement);
        }
        // These rows come last, since they say that the schema is complete.
        PositionTables.fill(sql, definition.rangeCount());
        return true;
    }

    private void underLock(int version, Database.Work<Boolean> isNeeded, Database.Work<?> change)
            throws Exception {
        database.outside(sql -> {
            database.dialect().limitSchemaWork(sql, definition.idleMax());
            boolean isListed =
                    !sql.query(
                                    "SELECT version FROM " + REGISTRY + OF_VERSION + " FOR UPDATE",
                                    row -> true,
                                    definition.name(),
                                    version)
                            .isEmpty();
            if (isListed && isNeeded.run(sql)) {
                return aside(sql, change);
            }
            return null;
        });
    }

    /// Works on a schema while a transaction holds its lock. Except in PostgreSQL, that takes
    /// another transaction: a change would commit the first, or wait for the tables that it has
    /// read.
    private <T extends @Nullable Object> T aside(Tables locking, Database.Work<T> work)
            throws Exception {
        return database.dialect().hasTransactionalDdl()
                ? work.run(locking)
                : database.outside(work);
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

    private void drop(Tables sql, String schema) throws SQLException {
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
        sql.execute(database.dialect().dropSchema(schema));
    }

    private static List<String> tablesIn(Tables sql, String schema) throws SQLException {
        return sql.query(
                "SELECT table_name FROM information_schema.tables WHERE table_schema IN (?, ?)",
                row -> row.getString(1).toLowerCase(Locale.ROOT),
                schema,
                schema.toUpperCase(Locale.ROOT));
    }

    private List<Integer> versions(Tables sql) throws SQLException {
        return sql.query(
                "SELECT version FROM " + REGISTRY + " WHERE projection = ? ORDER BY version",
                row -> row.getInt(1),
                definition.name());
    }

    /// {@return the other versions in this database}
    List<Integer> otherVersions() throws Exception {
        return database.outside(this::versions).stream()
                .filter(version -> version != definition.version())
                .toList();
    }

    boolean hasTables(int version) throws Exception {
        return database.outside(sql -> !tablesIn(sql, database.schemaOf(version)).isEmpty());
    }

    /// Drops the tables of another version.
    ///
    /// @param isRetired asked under the lock, since the version may have been started again
    /// @throws ProjectionException if that would drop or break objects of the application
    void dropTables(int version, BooleanSupplier isRetired) throws Exception {
        underLock(
                version,
                sql -> isRetired.getAsBoolean(),
                sql -> {
                    drop(sql, database.schemaOf(version));
                    return true;
                });
    }

    /// Removes another version from the list, unless it has tables.
    void forget(int version) throws Exception {
        underLock(
                version,
                sql -> {
                    if (tablesIn(sql, database.schemaOf(version)).isEmpty()) {
                        sql.update(
                                "DELETE FROM " + REGISTRY + OF_VERSION, definition.name(), version);
                    }
                    return false;
                },
                sql -> true);
    }
}
