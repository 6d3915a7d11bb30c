package io.ridgeline.client.projection;

import java.sql.SQLException;
import java.util.Locale;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/// Lets one instance at a time create or drop the schema of a version. It needs no table, since the
/// default schema belongs to the application. Thread-safe.
final class VersionLock {
    /// Release 0.5.0 lists its versions in this table, and locks their rows.
    private static final String REGISTRY = "ridgeline_projections";

    private static final String ROW =
            "SELECT version FROM " + REGISTRY + " WHERE projection = ? AND version = ?";

    /// H2 has no named locks, and serves one instance.
    private static final Lock IN_THIS_JVM = new ReentrantLock();

    private final Database database;
    private final Definition definition;

    VersionLock(Database database, Definition definition) {
        this.database = database;
        this.definition = definition;
    }

    /// Takes the lock of a version. In PostgreSQL, it lasts until the transaction ends.
    ///
    /// @return the means to release it
    Dialect.Restore take(Tables sql, int version) throws SQLException {
        String schema = database.schemaOf(version);
        return switch (database.dialect()) {
            case POSTGRESQL -> {
                sql.query(
                        "SELECT pg_advisory_xact_lock(?, ?)",
                        row -> true,
                        REGISTRY.hashCode(),
                        schema.hashCode());
                yield () -> {};
            }
            case MARIADB -> {
                if (sql.query("SELECT GET_LOCK(?, 10)", row -> row.getInt(1), schema).get(0) != 1) {
                    throw new SQLException(
                            "another instance is creating or dropping " + schema, "40001");
                }
                yield () -> sql.query("SELECT RELEASE_LOCK(?)", row -> true, schema);
            }
            case H2 -> {
                IN_THIS_JVM.lock();
                yield IN_THIS_JVM::unlock;
            }
        };
    }

    /// Also locks out the instances of release 0.5.0, and shows them this version, if that release
    /// has left its table.
    void takeInRegistry(Tables sql, int version) throws SQLException {
        boolean exists =
                sql.query(
                                "SELECT table_name FROM information_schema.tables WHERE table_schema = ? AND table_name IN (?, ?)",
                                row -> true,
                                database.home(),
                                REGISTRY,
                                REGISTRY.toUpperCase(Locale.ROOT))
                        .contains(true);
        if (!exists) {
            return;
        }
        if (sql.query(ROW, row -> true, definition.name(), version).isEmpty()) {
            String values = " INTO " + REGISTRY + " VALUES (?, ?)";
            sql.update(
                    switch (database.dialect()) {
                        case POSTGRESQL -> "INSERT" + values + " ON CONFLICT DO NOTHING";
                        case MARIADB -> "INSERT IGNORE" + values;
                        case H2 -> "INSERT" + values;
                    },
                    definition.name(),
                    version);
        }
        sql.query(ROW + " FOR UPDATE", row -> true, definition.name(), version);
    }
}
