package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The differences between the supported databases.
enum Dialect {
    /// Its settings end with the transaction, so they work behind a pooler.
    POSTGRESQL("PostgreSQL", "TEXT", "") {
        @Override
        Restore enter(Tables sql, String schema, Duration idleMax, boolean isUtc)
                throws SQLException {
            sql.query(
                    "SELECT "
                            + postgresSettings(isUtc)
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
        void runScript(Tables sql, String schema, String script) throws SQLException {
            PostgresScript.run(sql, schema, script);
        }

        @Override
        String databaseName(Connection connection, String home) throws SQLException {
            return textOf(connection, "SELECT current_database()") + "." + home;
        }
    },

    /// Its schemas are databases.
    MARIADB(
            "MariaDB",
            "LONGTEXT",
            " ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_nopad_bin") {
        // The driver's `getCatalog` and `setCatalog` do nothing with `useCatalogTerm=SCHEMA`.
        @Override
        @Nullable String currentSchema(Connection connection) throws SQLException {
            return textOf(connection, "SELECT DATABASE()");
        }

        @Override
        String databaseName(Connection connection, String home) {
            return home;
        }

        // The time zone stays, since the driver converts times in a zone of its own, which that of
        // the session must match.
        @Override
        Restore enter(Tables sql, String schema, Duration idleMax, boolean isUtc)
                throws SQLException {
            String before = sql.query("SELECT DATABASE()", row -> row.getString(1)).get(0);
            sql.execute("USE " + schema);
            if (!idleMax.isZero()) {
                sql.execute(
                        "SET @ridgeline_idle = @@idle_transaction_timeout, idle_transaction_timeout = "
                                + idleMax.toSeconds());
            }
            return () -> sql.execute("USE `" + before.replace("`", "``") + "`");
        }

        @Override
        void removeIdleLimit(Connection connection) throws SQLException {
            new Tables(connection)
                    .execute(
                            "SET idle_transaction_timeout = CAST(COALESCE(@ridgeline_idle, @@idle_transaction_timeout) AS UNSIGNED), @ridgeline_idle = NULL");
        }

        // The server's default character set may be another than the application's.
        @Override
        void createSchema(Tables sql, String schema) throws SQLException {
            sql.execute(
                    "CREATE SCHEMA %s COLLATE %s"
                            .formatted(
                                    schema,
                                    textOf(
                                            sql.connection(),
                                            "SELECT default_collation_name FROM information_schema.schemata WHERE schema_name = DATABASE()")));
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
        Restore enter(Tables sql, String schema, Duration idleMax, boolean isUtc)
                throws SQLException {
            Connection connection = sql.connection();
            String before = connection.getSchema();
            String zone =
                    textOf(
                            connection,
                            "SELECT setting_value FROM information_schema.settings WHERE setting_name = 'TIME ZONE'");
            sql.execute("SET SCHEMA " + schema + (isUtc ? "; SET TIME ZONE 'UTC'" : ""));
            return () -> {
                connection.setSchema(before);
                sql.update("SET TIME ZONE ?", zone);
            };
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
    /// @param isUtc whether it gets the time zone UTC, except in MariaDB
    abstract Restore enter(Tables sql, String schema, Duration idleMax, boolean isUtc)
            throws SQLException;

    /// {@return the expressions with which a transaction of PostgreSQL enters the schema of their
    /// parameter}
    static String postgresSettings(boolean isUtc) {
        // The schemas after the first one have the types and functions of extensions.
        return "set_config('search_path', concat_ws(', ', ?::text, nullif(current_setting('search_path'), '')), true)"
                + (isUtc ? ", set_config('TimeZone', 'UTC', true)" : "");
    }

    /// Removes the limit of [#enter] once its transaction has ended. An instance can freeze just
    /// before the commit, too.
    void removeIdleLimit(Connection connection) throws SQLException {}

    /// Limits the waits and pauses of a transaction that creates or drops a schema.
    void limitSchemaWork(Tables sql, Duration idleMax) throws SQLException {}

    /// Runs one of the [parts][#statementsOf] of a script.
    ///
    /// @throws ProjectionException if it would change anything outside the schema
    void runScript(Tables sql, String schema, String script) throws SQLException {
        for (String statement : SqlScript.split(script)) {
            Optional<String> foreign = ForeignWrites.inText(statement, schema);
            if (foreign.isPresent()) {
                throw ForeignWrites.ofScript(foreign.get());
            }
        }
        sql.execute(script);
    }

    /// {@return a name that all instances with this database and default schema agree on} A
    /// framework may name a database of H2 anew at each start.
    String databaseName(Connection connection, String home) throws SQLException {
        return product;
    }

    private static @Nullable String textOf(Connection connection, String query)
            throws SQLException {
        return new Tables(connection)
                .<@Nullable String>query(query, row -> row.getString(1))
                .get(0);
    }

    void createSchema(Tables sql, String schema) throws SQLException {
        sql.execute("CREATE SCHEMA " + schema);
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
