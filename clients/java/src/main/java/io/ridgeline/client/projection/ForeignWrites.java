package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds writes outside the schema of a version. PostgreSQL and H2 show them by the locks of a
/// transaction. MariaDB shows nothing, and neither it nor H2 can roll back a script, so the text of
/// a statement is checked there. That is enough, since a plain name never leaves the schema.
final class ForeignWrites {
    private static final String IN_POSTGRES =
            """
            SELECT DISTINCT n.nspname || '.' || c.relname
            FROM pg_locks l JOIN pg_class c ON c.oid = l.relation JOIN pg_namespace n ON n.oid = c.relnamespace
            WHERE l.pid = pg_backend_pid() AND l.mode IN ('RowExclusiveLock', ?) AND c.relkind IN ('r', 'p', 'v', 'f', 'm')
                AND c.relpersistence <> 't' AND n.nspname NOT IN (?, 'pg_catalog')
            ORDER BY 1
            """;

    private static final String IN_H2 =
            "SELECT LOWER(table_schema || '.' || table_name) FROM information_schema.locks"
                    + " WHERE session_id = SESSION_ID() AND LOWER(table_schema) <> ? ORDER BY 1";

    /// The tables and the targets of the foreign keys that pass on a change.
    private static final String CASCADES_IN_POSTGRES =
            """
            SELECT n.nspname || '.' || c.relname, tn.nspname || '.' || t.relname
            FROM pg_constraint k JOIN pg_class c ON c.oid = k.conrelid JOIN pg_namespace n ON n.oid = c.relnamespace
                JOIN pg_class t ON t.oid = k.confrelid JOIN pg_namespace tn ON tn.oid = t.relnamespace
            WHERE k.confdeltype IN ('c', 'n', 'd') OR k.confupdtype IN ('c', 'n', 'd')
            """;

    private static final String CASCADES_IN_H2 =
            """
            SELECT LOWER(c.table_schema || '.' || c.table_name), LOWER(t.table_schema || '.' || t.table_name)
            FROM information_schema.referential_constraints k
                JOIN information_schema.table_constraints c ON c.constraint_schema = k.constraint_schema AND c.constraint_name = k.constraint_name
                JOIN information_schema.table_constraints t ON t.constraint_schema = k.unique_constraint_schema AND t.constraint_name = k.unique_constraint_name
            WHERE k.delete_rule NOT IN ('RESTRICT', 'NO ACTION') OR k.update_rule NOT IN ('RESTRICT', 'NO ACTION')
            """;

    /// Texts, comments, and the marks of the comments that MariaDB runs.
    private static final Pattern NO_CODE =
            Pattern.compile(
                    "'(?:[^'\\\\]++|\\\\.)*+'|(?:#|--\\s)[^\\r\\n]*+|/\\*M?!\\d*+|/\\*.*?\\*/|\\*/",
                    Pattern.DOTALL);

    private static final String NAME = "(?:`[^`]++`|\"[^\"]++\"|[\\p{L}\\w$]++)";
    private static final String QUALIFIED =
            "(?<schema>" + NAME + ")\\s*+\\.\\s*+(?<name>" + NAME + ")";

    /// The places of the object that a statement makes or changes.
    private static final List<Pattern> TARGETS =
            List.of(
                    target("(?:^(?:DROP|RENAME|TRUNCATE)\\b|(?!^)\\G).*?(?<![\\p{L}\\w$])"),
                    target(
                            "\\b(?:TABLE|VIEW|SEQUENCE|TRIGGER|FUNCTION|PROCEDURE|EVENT|INTO|RENAME(?:\\s++(?:TO|AS))?)\\s++(?:IF\\s++(?:NOT\\s++)?EXISTS\\s++)?"),
                    target(
                            "^(?:UPDATE|INSERT|REPLACE|DELETE)(?:\\s++(?:LOW_PRIORITY|QUICK|IGNORE|FROM))*\\s++"),
                    target("^CREATE\\s[^(]*?\\b(?:INDEX|TRIGGER)\\b(?>.*?\\bON\\s++)"));

    private static final Pattern LEAVES_SCHEMA =
            Pattern.compile(
                    "(?i)(?:USE\\s|SET\\s++(?:SCHEMA\\s|GLOBAL\\s|@@GLOBAL\\.)|INSTALL\\s|(?:CREATE(?:\\s++OR\\s++REPLACE)?|DROP|ALTER(?!\\s++(?:DATABASE|SCHEMA)\\s++(?:DEFAULT|CHARACTER|COLLATE)\\s))\\s++(?:DATABASE|SCHEMA|USER|ROLE)\\s)\\S*+");

    private ForeignWrites() {}

    private static Pattern target(String before) {
        return Pattern.compile(before + QUALIFIED, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
    }

    /// Makes the statements of a handler fail if they write to another schema.
    ///
    /// @return a check to run once all changes are sent
    static Dialect.Restore guard(Tables sql, Dialect dialect, String schema) {
        if (dialect == Dialect.MARIADB) {
            sql.setGuard(statement ->
                    inText(statement, schema).ifPresent(table -> refuse(List.of(table))));
            return () -> sql.setGuard(statement -> {});
        }
        return () -> {
            List<String> tables =
                    new ArrayList<>(
                            dialect == Dialect.H2
                                    ? sql.query(IN_H2, row -> row.getString(1), schema)
                                    : sql.query(
                                            IN_POSTGRES,
                                            row -> row.getString(1),
                                            "AccessExclusiveLock",
                                            schema));
            if (!tables.isEmpty()) {
                tables.removeAll(reachedByCascades(sql, dialect, schema));
            }
            refuse(tables);
        };
    }

    /// {@return the tables to which foreign keys pass on the changes in a schema, also indirectly}
    private static Set<String> reachedByCascades(Tables sql, Dialect dialect, String schema)
            throws SQLException {
        record Key(String table, String target) {}
        List<Key> keys =
                sql.query(
                        dialect == Dialect.H2 ? CASCADES_IN_H2 : CASCADES_IN_POSTGRES,
                        row -> new Key(row.getString(1), row.getString(2)));
        Set<String> reached = new HashSet<>();
        int before;
        do {
            before = reached.size();
            for (Key key : keys) {
                if (key.target().startsWith(schema + ".") || reached.contains(key.target())) {
                    reached.add(key.table());
                }
            }
        } while (reached.size() > before);
        return reached;
    }

    private static void refuse(List<String> tables) {
        if (!tables.isEmpty()) {
            throw new IllegalStateException(
                    "a handler writes to %s, outside its version, so a rebuild would repeat that; create the table in the script, and name it without a schema (in Hibernate, set no default_schema)"
                            .formatted(String.join(", ", tables)));
        }
    }

    /// {@return the tables in other schemas whose rows a transaction has changed}
    static List<String> ofRowsInPostgres(Tables sql, String schema) throws SQLException {
        return sql.query(IN_POSTGRES, row -> row.getString(1), "RowExclusiveLock", schema);
    }

    /// {@return what a statement would change outside a schema}
    static Optional<String> inText(String statement, String schema) {
        String code = NO_CODE.matcher(statement).replaceAll(" ").strip();
        Matcher leaves = LEAVES_SCHEMA.matcher(code);
        if (leaves.lookingAt()) {
            return Optional.of("the subject of " + leaves.group());
        }
        for (Pattern target : code.contains(".") ? TARGETS : List.<Pattern>of()) {
            for (Matcher found = target.matcher(code); found.find(); ) {
                String other = unquote(found.group("schema"));
                if (!other.toLowerCase(Locale.ROOT).equals(schema)) {
                    return Optional.of(other + "." + unquote(found.group("name")));
                }
            }
        }
        return Optional.empty();
    }

    private static String unquote(String name) {
        return name.replaceAll("^[`\"]|[`\"]$", "");
    }

    /// {@return the error for a script that reaches outside its schema}
    static ProjectionException ofScript(String objects) {
        return new ProjectionException(
                ErrorCode.INVALID_REQUEST,
                "its script would make or change %s, which is not the version's own; name the version's tables without a schema, and leave everything else, such as extensions, to a migration of the application"
                        .formatted(objects));
    }
}
