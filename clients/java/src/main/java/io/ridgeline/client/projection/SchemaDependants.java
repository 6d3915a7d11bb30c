package io.ridgeline.client.projection;

import java.sql.SQLException;
import java.util.List;

/// Finds the objects outside a schema that dropping it would remove or break.
final class SchemaDependants {
    private static final String POSTGRES_TABLES =
            "SELECT 'ONLY ' || oid::regclass FROM pg_class WHERE relnamespace = to_regnamespace(?) AND relkind IN ('r', 'p') ORDER BY oid";

    /// A view depends on its tables through a rule, for which the query names the view.
    private static final String POSTGRES_DEPENDANTS =
            """
            SELECT DISTINCT named.type || ' ' || named.identity
            FROM owned o JOIN pg_depend d ON (d.refclassid, d.refobjid) = (o.classid, o.objid)
            LEFT JOIN pg_depend whole ON (whole.classid, whole.objid, whole.deptype) = (d.classid, d.objid, 'i')
                AND d.classid = 'pg_rewrite'::regclass
            CROSS JOIN pg_identify_object(coalesce(whole.refclassid, d.classid), coalesce(whole.refobjid, d.objid), d.objsubid) named
            WHERE (d.classid, d.objid) NOT IN (SELECT * FROM owned)
            ORDER BY 1
            """;

    private static final String STANDARD_DEPENDANTS =
            """
            SELECT LOWER(CONCAT('foreign key ', constraint_schema, '.', constraint_name)) FROM information_schema.referential_constraints
            WHERE LOWER(unique_constraint_schema) = ? AND LOWER(constraint_schema) <> ?
            UNION
            SELECT LOWER(CONCAT('view ', table_schema, '.', table_name)) FROM information_schema.views
            WHERE LOWER(table_schema) <> ? AND LOCATE(?, LOWER(view_definition)) > 0
            ORDER BY 1
            """;

    private SchemaDependants() {}

    /// {@return the kind and the name of each dependant}
    static List<String> of(Tables sql, Dialect dialect, String schema) throws SQLException {
        return switch (dialect) {
            case POSTGRESQL -> inPostgres(sql, schema);
            case MARIADB -> inInformationSchema(sql, schema, "`");
            case H2 -> inInformationSchema(sql, schema, "\"");
        };
    }

    /// Locks the tables first, so that a migration that is under way cannot add a dependant between
    /// this check and the drop.
    private static List<String> inPostgres(Tables sql, String schema) throws SQLException {
        List<String> tables = sql.query(POSTGRES_TABLES, row -> row.getString(1), schema);
        if (!tables.isEmpty()) {
            sql.execute("LOCK TABLE " + String.join(", ", tables));
        }
        return sql.query(
                PostgresCatalog.OWNED + POSTGRES_DEPENDANTS,
                row -> row.getString(1),
                schema,
                schema);
    }

    /// These databases store the query of a view with quoted, qualified names.
    private static List<String> inInformationSchema(Tables sql, String schema, String quote)
            throws SQLException {
        return sql.query(
                STANDARD_DEPENDANTS,
                row -> row.getString(1),
                schema,
                schema,
                schema,
                quote + schema + quote + ".");
    }
}
