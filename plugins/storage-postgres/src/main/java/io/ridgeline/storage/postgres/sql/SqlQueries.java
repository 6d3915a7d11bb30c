package io.ridgeline.storage.postgres.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;

/// Runs small queries.
public final class SqlQueries {
    private SqlQueries() {}

    /// {@return the number that a query finds}
    ///
    /// @param otherwise the result if it finds no row
    public static long number(
            Connection connection, long otherwise, String sql, Object... parameters)
            throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            try (ResultSet rows = statement.executeQuery()) {
                return rows.next() ? rows.getLong(1) : otherwise;
            }
        }
    }
}
