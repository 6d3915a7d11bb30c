package io.ridgeline.storage.postgres.sql;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/// Statements that the driver sends together, so that they need only one round trip.
public final class SqlBatch {
    private final Connection connection;
    private final StringJoiner statements = new StringJoiner(";\n");
    private final List<Object> parameters = new ArrayList<>();

    public SqlBatch(Connection connection) {
        this.connection = connection;
    }

    /// Adds a statement.
    ///
    /// @param values the parameters, in the order of their question marks
    public void add(String statement, Object... values) {
        statements.add(statement);
        parameters.addAll(List.of(values));
    }

    public StoredText storedText() throws SQLException {
        return StoredText.of(connection);
    }

    /// {@return a parameter with an array}
    public Object array(String type, @Nullable Object[] values) throws SQLException {
        return connection.createArrayOf(type, values);
    }

    /// Executes all statements.
    ///
    /// @return the number of rows that the first one has changed
    public int execute() throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(statements.toString())) {
            for (int i = 0; i < parameters.size(); i++) {
                statement.setObject(i + 1, parameters.get(i));
            }
            statement.execute();
            return statement.getUpdateCount();
        }
    }
}
