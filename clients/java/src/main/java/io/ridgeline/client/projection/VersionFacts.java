package io.ridgeline.client.projection;

import java.sql.SQLException;
import java.util.Optional;
import java.util.UUID;

/// The only row of a table in the schema of a version.
///
/// @param id tells these tables from those of the same version in another database
/// @param isUtc false for the tables of release 0.5.0, whose times are in the connections' zone
/// @param checkedSkips the cluster's number of skipped events when they were last checked
record VersionFacts(String id, boolean isUtc, long checkedSkips) {
    static final String TABLE = "ridgeline_version";

    /// The `checkedSkips` of tables of release 0.5.0, until their first check.
    static final long NEVER_CHECKED = -1;

    /// Creates the table and its row, unless they exist.
    ///
    /// @param isNew false for a schema of release 0.5.0
    static void create(Tables sql, Dialect dialect, boolean isNew) throws SQLException {
        sql.execute(
                dialect.createTable(
                        TABLE,
                        "id VARCHAR(36) PRIMARY KEY, is_utc BOOLEAN NOT NULL, checked_skips BIGINT NOT NULL"));
        if (read(sql).isEmpty()) {
            sql.update(
                    "INSERT INTO " + TABLE + " VALUES (?, ?, ?)",
                    UUID.randomUUID().toString(),
                    isNew,
                    isNew ? 0 : NEVER_CHECKED);
        }
    }

    static Optional<VersionFacts> read(Tables sql) throws SQLException {
        return sql
                .query(
                        "SELECT id, is_utc, checked_skips FROM " + TABLE,
                        row ->
                                new VersionFacts(
                                        row.getString(1), row.getBoolean(2), row.getLong(3)))
                .stream()
                .findFirst();
    }

    static int setCheckedSkips(Tables sql, long count) throws SQLException {
        return sql.update("UPDATE " + TABLE + " SET checked_skips = ?", count);
    }
}
