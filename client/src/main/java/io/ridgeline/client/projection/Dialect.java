package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The differences between the supported databases.
enum Dialect {
    /// Its settings end with the transaction, so they work behind a pooler.
    POSTGRESQL("PostgreSQL", "TEXT", "") {
        @Override
        Restore enter(Tables sql, String schema, Duration idleMax) throws SQLException {
            // The schemas after the first one have the types and functions of extensions.
            sql.query(
                    "SELECT set_config('search_path', concat_ws(', ', ?::text, nullif(current_setting('search_path'), '')), true)"
                            + (idleMax.isZero()
                                    ? ""
                                    : ", set_config('idle_in_transaction_session_timeout', '"
                                            + idleMax.toMillis()
                                            + "', true)"),
                    row -> true,
                    schema);
            return () -> {};
        }

        @Override
        void limitSchemaWork(Tables sql, Duration idleMax) throws SQLException {
            sql.execute(
                    "SET LOCAL lock_timeout = '"
                            + SCHEMA_LOCK_SECONDS
                            + "s'; SET LOCAL idle_in_transaction_session_timeout = "
                            + idleMax.toMillis());
        }

        @Override
        void runScript(Tables sql, String script) throws SQLException {
            PostgresScript.run(sql, script);
        }
    },

    /// Its schemas are databases.
    MARIADB(
            "MariaDB",
            "LONGTEXT",
            " ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin") {
        @Override
        @Nullable String currentSchema(Connection connection) throws SQLException {
            return connection.getCatalog();
        }

        @Override
        Restore enter(Tables sql, String schema, Duration idleMax) throws SQLException {
            Connection connection = sql.connection();
            String before = connection.getCatalog();
            connection.setCatalog(schema);
            if (!idleMax.isZero()) {
                sql.execute("SET SESSION idle_transaction_timeout = " + idleMax.toSeconds());
            }
            return () -> connection.setCatalog(before);
        }

        @Override
        void removeIdleLimit(Connection connection) throws SQLException {
            new Tables(connection).execute("SET SESSION idle_transaction_timeout = DEFAULT");
        }

        @Override
        String dropSchema(String schema) {
            return "SET STATEMENT lock_wait_timeout = "
                    + SCHEMA_LOCK_SECONDS
                    + " FOR DROP SCHEMA IF EXISTS "
                    + schema;
        }
    },

    /// It has no limit for idle transactions.
    H2("H2", "VARCHAR", "") {
        @Override
        Restore enter(Tables sql, String schema, Duration idleMax) throws SQLException {
            Connection connection = sql.connection();
            String before = connection.getSchema();
            sql.execute("SET SCHEMA " + schema);
            return () -> connection.setSchema(before);
        }
    };

    /// Gives a connection its earlier settings.
    interface Restore {
        void run() throws SQLException;
    }

    /// A dump can lock the tables of a schema for hours, and the thread that drops them has other
    /// work.
    private static final int SCHEMA_LOCK_SECONDS = 1;

    private final String product;
    private final String textType;
    private final String tableOptions;

    Dialect(String product, String textType, String tableOptions) {
        this.product = product;
        this.textType = textType;
        this.tableOptions = tableOptions;
    }

    /// @throws ProjectionException for another database
    static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return Arrays.stream(values())
                .filter(dialect -> dialect.product.equals(product))
                .findFirst()
                .orElseThrow(() ->
                        new ProjectionException(
                                ErrorCode.INVALID_REQUEST,
                                "projections need PostgreSQL, MariaDB or H2, but the database is "
                                        + product));
    }

    /// Makes the rest of a transaction find its tables in a schema.
    ///
    /// @param idleMax the pause after which the database ends the transaction, and so frees the
    ///   locks of a frozen instance; zero for no limit
    abstract Restore enter(Tables sql, String schema, Duration idleMax) throws SQLException;

    /// Removes the limit of [#enter] once its transaction has ended. An instance can freeze just
    /// before the commit, too.
    void removeIdleLimit(Connection connection) throws SQLException {}

    /// Limits the waits and pauses of a transaction that creates or drops a schema.
    void limitSchemaWork(Tables sql, Duration idleMax) throws SQLException {}

    /// Runs one of the [parts][#statementsOf] of a script.
    void runScript(Tables sql, String script) throws SQLException {
        sql.execute(script);
    }

    @Nullable String currentSchema(Connection connection) throws SQLException {
        return connection.getSchema();
    }

    /// The statement cascades, so check for [SchemaDependants] first.
    String dropSchema(String schema) {
        return "DROP SCHEMA IF EXISTS " + schema + " CASCADE";
    }

    /// @param columns in which `TEXT` stands for a text of any length
    String createTable(String name, String columns) {
        return "CREATE TABLE IF NOT EXISTS "
                + name
                + " ("
                + columns.replace("TEXT", textType)
                + ")"
                + tableOptions;
    }

    /// {@return whether creating a table leaves the transaction open, and keeps its locks}
    boolean hasTransactionalDdl() {
        return this == POSTGRESQL;
    }

    /// {@return the parts of a script that the driver can run}
    List<String> statementsOf(String script) {
        return this == MARIADB ? SqlScript.split(script) : List.of(script);
    }
}
