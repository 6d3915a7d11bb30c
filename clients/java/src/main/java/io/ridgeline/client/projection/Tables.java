package io.ridgeline.client.projection;

import java.io.Flushable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The tables of one version of a projection, during one transaction. Statements name them without
/// a schema. For the thread of that transaction only.
///
/// Arguments are bound with `setObject`. An `Instant` becomes a time in UTC, and an enum its name.
/// The time zone of the transaction is UTC, too. In MariaDB, the connection keeps its zone, and the
/// driver converts an `Instant` to that.
public final class Tables {
    private final Connection connection;
    private @Nullable PreparedStatement batch;
    private String batchSql = "";
    private String comment = "";
    private Flushable pending = () -> {};
    private Consumer<String> guard = statement -> {};
    private boolean isCatchingUp;

    /// Converts a row of a query's result to an object.
    ///
    /// @param <T> the result
    @FunctionalInterface
    public interface RowMapper<T extends @Nullable Object> {
        /// {@return the value of the current row}
        T map(ResultSet row) throws SQLException;
    }

    Tables(Connection connection) {
        this.connection = connection;
    }

    /// Runs an SQL statement at once, after any that [#batch(String, Object...)] has queued.
    ///
    /// @return the number of rows that it has changed
    public int update(String sql, @Nullable Object... arguments) throws SQLException {
        try (PreparedStatement statement = prepare(sql)) {
            bind(statement, arguments);
            return statement.executeUpdate();
        }
    }

    /// Queues an SQL statement for a JDBC batch, which makes a rebuild many times faster than
    /// [#update]. Consecutive statements with the same text are sent together: before any other use
    /// of this object, and before the commit. Until then, JPA and `JdbcClient` do not see their
    /// changes.
    public void batch(String sql, @Nullable Object... arguments) throws SQLException {
        PreparedStatement statement = batch;
        if (statement == null || !sql.equals(batchSql)) {
            statement = prepare(sql);
            batch = statement;
            batchSql = sql;
        }
        bind(statement, arguments);
        statement.addBatch();
    }

    /// {@return the rows of an SQL query, each converted by the mapper}
    ///
    /// @param <T> the type of a row
    public <T extends @Nullable Object> List<T> query(
            String sql, RowMapper<T> mapper, @Nullable Object... arguments) throws SQLException {
        try (PreparedStatement statement = prepare(sql)) {
            bind(statement, arguments);
            try (ResultSet row = statement.executeQuery()) {
                return map(row, mapper);
            }
        }
    }

    static <T extends @Nullable Object> List<T> map(ResultSet row, RowMapper<T> mapper)
            throws SQLException {
        List<T> rows = new ArrayList<>();
        while (row.next()) {
            rows.add(mapper.map(row));
        }
        return rows;
    }

    /// {@return the connection of the transaction} Do not commit, roll back or close it.
    public Connection connection() throws SQLException {
        flush();
        return connection;
    }

    /// {@return whether a handler's event belongs to a rebuild, or to the backlog after a downtime}
    public boolean isCatchingUp() {
        return isCatchingUp;
    }

    /// Drivers keep prepared statements by their text, which has other columns in another schema.
    void setSchema(String schema) {
        comment = "/* " + schema + " */ ";
    }

    private PreparedStatement prepare(String sql) throws SQLException {
        guard.accept(sql);
        return connection().prepareStatement(comment + sql);
    }

    /// @param check throws for a statement that must not run
    void setGuard(Consumer<String> check) {
        guard = check;
    }

    void setCatchingUp(boolean value) {
        isCatchingUp = value;
    }

    /// Runs a statement without parameters, in which a `?` stands for itself.
    void execute(String sql) throws SQLException {
        try (Statement statement = connection().createStatement()) {
            statement.execute(sql);
        }
    }

    /// {@return the text of a list with some parameters, such as `(?, ?)`}
    static String parameters(int count) {
        return "(" + String.join(", ", Collections.nCopies(count, "?")) + ")";
    }

    private void flush() throws SQLException {
        try (PreparedStatement statement = batch) {
            batch = null;
            if (statement != null) {
                statement.executeBatch();
            }
        }
    }

    void onFlushAll(Flushable ofFramework) {
        pending = ofFramework;
    }

    /// Sends the queued statements, and the changes that a framework holds in memory.
    void flushAll() throws SQLException, IOException {
        flush();
        pending.flush();
    }

    /// Drops the statements that are queued.
    void discard() throws SQLException {
        PreparedStatement statement = batch;
        batch = null;
        if (statement != null) {
            statement.close();
        }
    }

    static void bind(PreparedStatement statement, @Nullable Object[] arguments)
            throws SQLException {
        statement.clearParameters();
        for (int i = 0; i < arguments.length; i++) {
            Object value = arguments[i];
            if (value instanceof Instant time) {
                value = time.atOffset(ZoneOffset.UTC);
            } else if (value instanceof Enum<?> constant) {
                value = constant.name();
            }
            statement.setObject(i + 1, value);
        }
    }
}
