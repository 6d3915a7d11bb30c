package io.ridgeline.storage.postgres.connection;

import io.ridgeline.storage.postgres.sql.SqlQueries;
import io.ridgeline.storage.postgres.sql.StoredText;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The settings of PostgreSQL that the storage depends on. It sets those that a session may set,
/// and checks the others.
public final class ServerSettings {
    private static final System.Logger LOG = System.getLogger(ServerSettings.class.getName());

    private static final List<String> SESSION =
            List.of(
                    // The limits of a server are meant for applications. They would end the session
                    // that holds
                    // the lock, and make long work start again for ever.
                    "SET statement_timeout = 0",
                    "SET lock_timeout = 0",
                    "SET idle_in_transaction_session_timeout = '5min'",
                    // Not every version knows these, and one that is too old must be refused by
                    // name.
                    "SELECT set_config(name, '0', false) FROM pg_settings"
                            + " WHERE name IN ('idle_session_timeout', 'transaction_timeout')",
                    // Otherwise the server would keep our locks for hours after this machine has
                    // failed.
                    "SET tcp_keepalives_idle = 5",
                    "SET tcp_keepalives_interval = 5",
                    "SET tcp_keepalives_count = 3",
                    // A statement that has waited for a row must see its new values.
                    "SET default_transaction_isolation = 'read committed'",
                    "SET standard_conforming_strings = on",
                    // Planning a small write takes longer than executing it. A plan that is kept
                    // must use the
                    // indexes, although the tables may have been empty when it was made. A bitmap
                    // scan would
                    // read a whole stream to find its first few events, and compiling a query takes
                    // longer than
                    // any of them runs.
                    "SET plan_cache_mode = force_generic_plan",
                    "SET enable_indexscan = on",
                    "SET enable_seqscan = off",
                    "SET enable_bitmapscan = off",
                    "SET jit = off");

    /// @param condition an expression in SQL that is true if the requirement is met
    /// @param expected the requirement in words
    private record Requirement(String condition, String expected) {}

    private static final List<Requirement> REQUIRED =
            List.of(
                    new Requirement(
                            "NOT pg_is_in_recovery()",
                            "the primary server, not a standby that is read-only"),
                    new Requirement(
                            "current_setting('synchronous_commit') <> 'off'",
                            "a server with synchronous_commit=on, since acknowledged events must survive"
                                    + " a crash; it is off for this user or database"),
                    new Requirement(
                            "current_setting('fsync') = 'on'",
                            "a server with fsync=on, since acknowledged events must survive a crash"),
                    new Requirement(
                            "current_setting('session_replication_role') <> 'replica'",
                            "a server with session_replication_role=origin, since triggers index the tags"));

    private static final int VERSION_MIN = 15;

    private ServerSettings() {}

    /// {@return the statements that prepare a new connection}
    ///
    /// They are not parameters of the connection, which poolers refuse.
    static String sessionSql(String schema) {
        return "SET search_path = \"%s\"; %s".formatted(schema, String.join("; ", SESSION));
    }

    /// {@return a description of a suitable server; empty if this one is suitable}
    static Optional<String> unmetRequirement(Connection connection) throws SQLException {
        if (connection.getMetaData().getDatabaseMajorVersion() < VERSION_MIN) {
            return Optional.of(
                    "PostgreSQL %d or newer, not %s"
                            .formatted(
                                    VERSION_MIN,
                                    connection.getMetaData().getDatabaseProductVersion()));
        }
        List<String> conditions = REQUIRED.stream().map(Requirement::condition).toList();
        try (Statement statement = connection.createStatement();
                ResultSet rows =
                        statement.executeQuery("SELECT " + String.join(", ", conditions))) {
            rows.next();
            for (int i = 0; i < REQUIRED.size(); i++) {
                if (!rows.getBoolean(i + 1)) {
                    return Optional.of(REQUIRED.get(i).expected());
                }
            }
            return Optional.empty();
        }
    }

    /// Checks a database at the start of a node. Some requirements refuse only a new schema, so
    /// that a node with data keeps running, with a warning.
    ///
    /// @throws io.ridgeline.spi.config.ConfigurationException if the database is not suitable
    public static void checkAtStart(ConnectionPool pool, String schema) throws SQLException {
        List<String> unmet = new ArrayList<>();
        try (Connection first = pool.dataSource().getConnection();
                Connection second = pool.dataSource().getConnection()) {
            boolean isNew =
                    SqlQueries.number(
                                    first,
                                    0,
                                    "SELECT count(to_regclass(?))",
                                    "\"" + schema + "\".owner")
                            == 0;
            String encoding = StoredText.encoding(first);
            if (!encoding.equals(StoredText.UTF8)) {
                unmet.add(
                        "a database with the encoding UTF8, not "
                                + encoding
                                + ", which cannot show all events in SQL");
            }
            if (text(first, "SHOW full_page_writes").equals("off")) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "PostgreSQL runs with full_page_writes=off, so a power cut can damage events"
                                + " unless its file system prevents torn pages");
            }
            if (shareSessions(first, second)) {
                unmet.add(
                        "a direct connection or a pooler in session mode, not one in transaction or"
                                + " statement mode, which loses the lock and the settings of a session");
                if (isNew) {
                    // Other clients of the pooler get these sessions next.
                    text(first, "RESET ALL");
                    text(second, "RESET ALL");
                }
            }
            if (isNew && !unmet.isEmpty()) {
                throw pool.unusable(String.join("; and ", unmet));
            }
        }
        for (String expected : unmet) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "the storage needs "
                            + expected
                            + "; see \"Requirements\" in docs/operating/postgresql.md");
        }
    }

    /// A pooler that lends sessions for single transactions takes either the session that was
    /// returned last, which two connections then share, or the next one in turn.
    private static boolean shareSessions(Connection first, Connection second) throws SQLException {
        String session = "SELECT pg_backend_pid()";
        String own = text(first, session);
        return !text(first, session).equals(own)
                || text(second, session).equals(own)
                || !text(first, session).equals(own);
    }

    /// {@return the first value of a statement's result; empty if it has none}
    private static String text(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            if (!statement.execute(sql)) {
                return "";
            }
            try (ResultSet rows = statement.getResultSet()) {
                return rows.next() ? rows.getString(1) : "";
            }
        }
    }
}
