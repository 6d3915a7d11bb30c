package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.internal.Loggers;
import java.io.Flushable;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Runs transactions in the schema of one version. Thread-safe.
final class Database {
    private static final System.Logger LOG = Loggers.PROJECTIONS;
    private static final int IDENTIFIER_LENGTH_MAX = 63;

    /// The work of one transaction.
    interface Work<T extends @Nullable Object> {
        T run(Tables sql) throws Exception;
    }

    /// @param prefix begins the names of the projection's schemas
    private record Server(Dialect dialect, String home, String name, String prefix) {}

    private final Transactions transactions;
    private final Definition definition;
    private volatile @Nullable Server server;
    private volatile boolean isUtc = true;

    Database(Transactions transactions, Definition definition) {
        this.transactions = transactions;
        this.definition = definition;
    }

    /// Runs a transaction in the schema that the application's connections have.
    <T extends @Nullable Object> T outside(Work<T> work) throws Exception {
        return transactions.run((connection, pending) -> {
            identify(connection);
            return run(new Tables(connection), pending, work);
        });
    }

    /// Runs a transaction in the schema of the version.
    ///
    /// @param holdsLocks whether the database must end it if this instance freezes
    <T extends @Nullable Object> T inside(boolean holdsLocks, Work<T> work) throws Exception {
        return transactions.run(
                new Transactions.Work<T>() {
                    @Override
                    public T run(Connection connection, Flushable pending) throws Exception {
                        identify(connection);
                        return inside(
                                new Tables(connection),
                                holdsLocks,
                                sql -> Database.run(sql, pending, work));
                    }

                    @Override
                    public void cleanUp(Connection connection) {
                        if (holdsLocks && server != null) {
                            removeIdleLimit(connection);
                        }
                    }
                });
    }

    /// Runs a [SingleTripQuery] in the schema of the version.
    <T extends @Nullable Object> Optional<List<T>> queryAtOnce(
            Predicate<List<PositionTables.Row>> isOutdated,
            String query,
            Tables.RowMapper<T> mapper,
            @Nullable Object[] arguments)
            throws Exception {
        return transactions.run((connection, pending) ->
                SingleTripQuery.run(
                        connection, schema(), isUtc, isOutdated, query, mapper, arguments));
    }

    /// The outcome of the transaction stands, so a failure only costs the connection.
    private void removeIdleLimit(Connection connection) {
        try {
            leave(connection, () -> dialect().removeIdleLimit(connection));
        } catch (SQLException e) {
            LOG.log(System.Logger.Level.DEBUG, definition + " has closed a broken connection", e);
        }
    }

    /// Does a part of a transaction in the schema of the version.
    <T extends @Nullable Object> T inside(Tables sql, boolean holdsLocks, Work<T> work)
            throws Exception {
        Connection connection = sql.connection();
        Dialect.Restore restore =
                dialect()
                        .enter(
                                sql,
                                schema(),
                                holdsLocks ? definition.idleMax() : Duration.ZERO,
                                isUtc);
        sql.setSchema(schema());
        T result;
        try {
            result = work.run(sql);
        } catch (Exception | Error e) {
            try {
                sql.discard();
                leave(connection, restore);
            } catch (SQLException second) {
                e.addSuppressed(second);
            }
            throw e;
        }
        leave(connection, restore);
        return result;
    }

    /// The next user of a pooled connection must not get the settings of a projection.
    static void leave(Connection connection, Dialect.Restore restore) throws SQLException {
        try {
            restore.run();
        } catch (SQLException e) {
            connection.abort(Runnable::run);
            throw e;
        }
    }

    private static <T extends @Nullable Object> T run(Tables sql, Flushable pending, Work<T> work)
            throws Exception {
        sql.onFlushAll(pending);
        T result = work.run(sql);
        sql.flushAll();
        return result;
    }

    private void identify(Connection connection) throws SQLException {
        if (server == null) {
            Dialect dialect = Dialect.of(connection);
            String home = dialect.currentSchema(connection);
            if (home == null || home.isEmpty()) {
                throw new ProjectionException(
                        ErrorCode.INVALID_REQUEST,
                        definition + " needs connections with a default database or schema");
            }
            // Applications with schemas of their own can share a server.
            String prefix =
                    home.equalsIgnoreCase("public")
                            ? ""
                            : home.toLowerCase(Locale.ROOT).replaceAll("^(?=[0-9])|[^a-z0-9]", "_")
                                    + "_";
            server =
                    new Server(
                            dialect,
                            home,
                            dialect.databaseName(connection, home),
                            prefix + definition.name().replace('-', '_') + "_v");
        }
    }

    /// Known from the first transaction on, like the schemas.
    Dialect dialect() {
        return Objects.requireNonNull(server).dialect();
    }

    /// {@return the default schema of the application's connections}
    String home() {
        return Objects.requireNonNull(server).home();
    }

    /// {@return the name of the database, for a [Binding]}
    String name() {
        return Objects.requireNonNull(server).name();
    }

    /// Sets the time zone of later transactions; see [VersionFacts#isUtc].
    void setUtc(boolean value) {
        isUtc = value;
    }

    void forgetCachedIds() {
        transactions.forgetCachedIds();
    }

    /// {@return the beginning of the names of all versions' schemas}
    String schemaPrefix() {
        return Objects.requireNonNull(server).prefix();
    }

    String schema() {
        return schemaOf(definition.version());
    }

    String schemaOf(int version) {
        String schema = schemaPrefix() + version;
        if (schema.length() > IDENTIFIER_LENGTH_MAX) {
            throw new ProjectionException(
                    ErrorCode.INVALID_REQUEST,
                    "the name of the schema %s has more than %d characters; give the projection a shorter name"
                            .formatted(schema, IDENTIFIER_LENGTH_MAX));
        }
        return schema;
    }
}
