package io.ridgeline.client.projection;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Keeps the handlers of a projection from [writing outside their version][ForeignWrites].
final class WriteGuard {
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

    private WriteGuard() {}

    /// Makes the statements of a handler fail if they write to another schema.
    ///
    /// @return a check to run once all changes are sent
    static Dialect.Restore install(Tables sql, Dialect dialect, String schema) {
        if (dialect == Dialect.MARIADB) {
            sql.setGuard(statement ->
                    ForeignWrites.inText(statement, schema)
                            .ifPresent(table -> refuse(List.of(table))));
            return () -> sql.setGuard(statement -> {});
        }
        return () -> {
            List<String> tables =
                    new ArrayList<>(
                            dialect == Dialect.H2
                                    ? sql.query(IN_H2, row -> row.getString(1), schema)
                                    : ForeignWrites.inPostgres(sql, "AccessExclusiveLock", schema));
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
}
