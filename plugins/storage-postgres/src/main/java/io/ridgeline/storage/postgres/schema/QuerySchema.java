package io.ridgeline.storage.postgres.schema;

import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.storage.postgres.connection.ConnectionPool;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.sql.SqlQueries;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.callback.Callback;
import org.flywaydb.core.api.callback.Context;
import org.flywaydb.core.api.callback.Event;

/// The indexes, tables, triggers and the view for searches, trims and erasures (decisions 2 and
/// 54).
///
/// They have a version of their own, in the table `query_version`, since the previous release would
/// refuse a new version of the [Schema]. So each script must leave a database in which that release
/// works. The database derives them from the table `event`, so they stay complete while that
/// release writes.
public final class QuerySchema {
    private static final System.Logger LOG = System.getLogger(QuerySchema.class.getName());

    /// The scripts, whose versions count from 1.
    static final List<String> SCRIPTS =
            List.of(
                    "db/ridgeline-query/V1__index_types_and_tags.sql",
                    "db/ridgeline-query/V2__read_all_json.sql",
                    "db/ridgeline-query/V3__index_filters_and_names.sql",
                    "db/ridgeline-query/V4__show_commit_times.sql",
                    "db/ridgeline-query/V5__erase_events.sql");

    private QuerySchema() {}

    public static boolean exists(Connection connection) throws SQLException {
        return SqlQueries.number(connection, 0, "SELECT count(to_regclass('event_tag'))") > 0;
    }

    /// {@return whether the tables for filters and for the names of streams exist}
    public static boolean indexesFilters(Connection connection) throws SQLException {
        return SqlQueries.number(connection, 0, "SELECT count(to_regclass('event_term'))") > 0;
    }

    private static long version(Connection connection) throws SQLException {
        return SqlQueries.number(connection, 0, "SELECT count(to_regclass('query_version'))") == 0
                ? 0
                : SqlQueries.number(
                        connection, 0, "SELECT max(version::int) FROM query_version WHERE success");
    }

    /// Runs the scripts that the database lacks. All but the second read all events.
    ///
    /// @throws StorageException of kind `FAILED` if that is not possible
    public static void migrate(Database database, ConnectionPool pool, String schema) {
        if (!database.discardsChanges()) {
            database.query(connection ->
                    version(connection) < SCRIPTS.size() && migrate(connection, pool, schema));
        } else if (!database.query(QuerySchema::exists)) {
            throw new StorageException(
                    Kind.FAILED,
                    "the schema %s has no index of types and tags yet; start the node once to create it"
                            .formatted(schema));
        }
    }

    private static boolean migrate(Connection connection, ConnectionPool pool, String schema)
            throws SQLException {
        // Release 0.2 has run the first script without recording it.
        boolean exists = exists(connection);
        if (!indexesFilters(connection)
                && SqlQueries.number(connection, 0, "SELECT 1 FROM replica LIMIT 1") > 0) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "indexing the streams, types and tags of all events; the node starts when this is done");
        }
        try {
            return Schema.configure(schema, pool.dataSource(), SCRIPTS)
                    .table("query_version")
                    .baselineOnMigrate(true)
                    .baselineVersion(exists ? "1" : "0")
                    .callbacks(new LongRunning())
                    .load()
                    .migrate()
                    .success;
        } catch (FlywayException e) {
            for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                if (cause instanceof SQLException failure) {
                    throw failure;
                }
            }
            throw Schema.failed(schema, e);
        } finally {
            // One of them has kept the longer timeout.
            pool.evictAll();
        }
    }

    /// See [Database#longRunning].
    private static final class LongRunning implements Callback {
        @Override
        public boolean supports(Event event, Context context) {
            return event == Event.BEFORE_EACH_MIGRATE;
        }

        @Override
        public boolean canHandleInTransaction(Event event, Context context) {
            return true;
        }

        @Override
        public void handle(Event event, Context context) {
            try {
                Database.extendNetworkTimeout(context.getConnection());
            } catch (SQLException e) {
                throw new FlywayException(e);
            }
        }

        @Override
        public String getCallbackName() {
            return "long-running";
        }
    }
}
