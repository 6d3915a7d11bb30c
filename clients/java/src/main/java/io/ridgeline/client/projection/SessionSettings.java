package io.ridgeline.client.projection;

import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Takes back the `SET` statements of a script, which would outlast its transaction.
final class SessionSettings {
    /// The role comes first, since it may be needed to restore the others.
    private static final String OF_POSTGRES =
            """
            SELECT name, current_setting(name), plain FROM (
                VALUES (0, 'session_authorization', false), (1, 'role', false)
                UNION ALL SELECT 2, name, source <> 'session' FROM pg_settings
                WHERE context IN ('user', 'superuser') AND source <> 'override' AND name NOT LIKE 'transaction%') s (place, name, plain)
            ORDER BY place
            """;

    /// [PostgresScript] hides their session values behind local ones.
    private static final Set<String> HIDDEN = Set.of("role", "search_path");

    private static final String OF_MARIADB =
            """
            SELECT variable_name, session_value, variable_type LIKE '%INT%' OR variable_type = 'DOUBLE'
            FROM information_schema.system_variables
            WHERE variable_scope = 'SESSION' AND read_only = 'NO' AND variable_name <> 'CHARACTER_SET_DATABASE' AND variable_name <> 'COLLATION_DATABASE'
            ORDER BY variable_name
            """;

    /// @param isPlain in PostgreSQL, whether it is the default; in MariaDB, whether it is a number
    private record Value(@Nullable String text, boolean isPlain) {}

    private SessionSettings() {}

    /// {@return the means to give a connection its present settings again} In PostgreSQL, a
    /// rollback does that, too.
    static Dialect.Restore save(Tables sql, Dialect dialect) throws SQLException {
        if (dialect == Dialect.H2) {
            return () -> {};
        }
        Map<String, Value> before = read(sql, dialect);
        return () -> {
            Map<String, Value> after = read(sql, dialect);
            for (Map.Entry<String, Value> old : before.entrySet()) {
                Value now = after.getOrDefault(old.getKey(), old.getValue());
                if (HIDDEN.contains(old.getKey())
                        || !Objects.equals(now.text(), old.getValue().text())) {
                    write(sql, dialect, old.getKey(), old.getValue());
                }
            }
        };
    }

    private static Map<String, Value> read(Tables sql, Dialect dialect) throws SQLException {
        Map<String, Value> values = new LinkedHashMap<>();
        sql.query(
                dialect == Dialect.POSTGRESQL ? OF_POSTGRES : OF_MARIADB,
                row ->
                        values.put(
                                row.getString(1), new Value(row.getString(2), row.getBoolean(3))));
        return values;
    }

    private static void write(Tables sql, Dialect dialect, String name, Value value)
            throws SQLException {
        String text = value.text();
        if (dialect == Dialect.POSTGRESQL) {
            sql.query(
                    "SELECT set_config(?, ?, false)",
                    row -> true,
                    name,
                    value.isPlain() ? null : text);
        } else if (value.isPlain() && text != null) {
            sql.execute("SET SESSION " + name + " = " + new BigDecimal(text).toPlainString());
        } else {
            sql.update("SET SESSION " + name + " = ?", text);
        }
    }
}
