package io.ridgeline.client.projection;

import io.ridgeline.client.projection.PositionTables.Row;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends PostgreSQL all statements of a query's transaction at once: it enters the schema, reads
/// the counts of the ranges, runs the query and commits. A statement that writes fails, since it
/// would be committed before the counts are checked.
final class SingleTripQuery {
    private SingleTripQuery() {}

    /// {@return whether a statement can be sent together with others}
    static boolean suits(Dialect dialect, String query) {
        return dialect == Dialect.POSTGRESQL && query.indexOf(';') < 0;
    }

    /// {@return the rows; empty if the tables are outdated}
    static <T extends @Nullable Object> Optional<List<T>> run(
            Connection connection,
            String schema,
            boolean isUtc,
            Predicate<List<Row>> isOutdated,
            String query,
            Tables.RowMapper<T> mapper,
            @Nullable Object[] arguments)
            throws SQLException {
        // The outer join applies the settings exactly once, whatever the number of ranges.
        // The line break after the user's query ends any SQL comment on its last line.
        String text =
                "WITH settings AS (SELECT "
                        + Dialect.postgresSettings(isUtc)
                        + ", set_config('transaction_read_only', 'on', true)) SELECT "
                        + PositionTables.COUNTS
                        + " FROM settings LEFT JOIN "
                        + schema
                        + "."
                        + PositionTables.RANGES
                        + " ON true; /* "
                        + schema
                        + " */ "
                        + query
                        + "\n;COMMIT";
        try (PreparedStatement statement = connection.prepareStatement(text)) {
            Tables.bind(
                    statement,
                    Stream.concat(Stream.of(schema), Arrays.stream(arguments)).toArray());
            // A cursor would not outlast the commit.
            statement.setFetchSize(0);
            statement.execute();
            if (isOutdated.test(current(statement, PositionTables::countsOf))) {
                return Optional.empty();
            }
            statement.getMoreResults();
            return Optional.of(current(statement, mapper));
        }
    }

    private static <T extends @Nullable Object> List<T> current(
            PreparedStatement statement, Tables.RowMapper<T> mapper) throws SQLException {
        try (ResultSet rows = statement.getResultSet()) {
            if (rows == null) {
                throw new SQLException("the statement is not a query");
            }
            return Tables.map(rows, mapper);
        }
    }
}
