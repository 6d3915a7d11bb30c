package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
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

    /// {@return the tables in other schemas whose rows a transaction has changed}
    static List<String> ofRowsInPostgres(Tables sql, String schema) throws SQLException {
        return inPostgres(sql, "RowExclusiveLock", schema);
    }

    /// {@return those tables, and the ones on which the transaction has a lock of a further mode}
    static List<String> inPostgres(Tables sql, String lockMode, String schema) throws SQLException {
        return sql.query(IN_POSTGRES, row -> row.getString(1), lockMode, schema);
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
