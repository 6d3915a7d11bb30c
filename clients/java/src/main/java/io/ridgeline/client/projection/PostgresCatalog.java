package io.ridgeline.client.projection;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.Collectors;

/// Finds the objects outside a schema that a transaction makes or changes, by the rows that it
/// writes to PostgreSQL's catalogs. The migrations of other connections do not count.
final class PostgresCatalog {
    /// The schema owns the objects in it, and their parts, such as indexes, constraints and the
    /// members of extensions. A partition in another schema depends on its table like a part, but
    /// is none. Both parameters are the schema.
    static final String OWNED =
            """
            WITH RECURSIVE owned (classid, objid) AS (
                SELECT 'pg_namespace'::regclass::oid, to_regnamespace(?)::oid
                UNION
                SELECT d.classid, d.objid
                FROM owned o JOIN pg_depend d ON (d.refclassid, d.refobjid) = (o.classid, o.objid)
                WHERE o.classid = 'pg_namespace'::regclass OR d.deptype IN ('i', 'e')
                    OR (d.deptype <> 'n' AND coalesce((pg_identify_object(d.classid, d.objid, 0)).schema IN (?, 'pg_toast'), true)))
            """;

    /// All catalogs of objects, so that later kinds are covered, too.
    private static final String CATALOGS =
            """
            SELECT c.relname FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attname = 'oid'
            WHERE c.relnamespace = 'pg_catalog'::regnamespace AND c.relkind = 'r' AND has_table_privilege(c.oid, 'SELECT')
                AND c.relname NOT IN ('pg_enum', 'pg_largeobject_metadata')
            """;

    /// The catalogs whose rows describe a part of another object.
    private static final String PARTS =
            """
            SELECT tableoid, ctid, xmin, 'pg_class'::regclass::oid AS classid, attrelid AS objid FROM pg_attribute
            UNION ALL SELECT tableoid, ctid, xmin, 'pg_class'::regclass, seqrelid FROM pg_sequence
            UNION ALL SELECT tableoid, ctid, xmin, 'pg_type'::regclass, enumtypid FROM pg_enum
            UNION ALL SELECT tableoid, ctid, xmin, classoid, objoid FROM pg_description
            UNION ALL SELECT tableoid, ctid, xmin, CASE setrole WHEN 0 THEN 'pg_database' ELSE 'pg_authid' END::regclass,
                CASE setrole WHEN 0 THEN setdatabase ELSE setrole END FROM pg_db_role_setting
            """;

    /// A visible row whose writer is in progress is this transaction's. A foreign key marks the
    /// table that it refers to as having triggers. An extension serves the whole database,
    /// whichever schema has it.
    @SuppressWarnings("InlineFormatString") // The query is too long for its caller.
    private static final String FOREIGN =
            """
            , written AS MATERIALIZED (SELECT * FROM (%s) recent WHERE place <> ALL (string_to_array(?, ' ')))
            SELECT named.type || ' ' || named.identity
            FROM (SELECT DISTINCT classid, objid FROM written
                WHERE pg_xact_status((pg_current_xact_id()::text::bigint - age)::text::xid8) = 'in progress'
                    AND (classid = 'pg_extension'::regclass OR (classid, objid) NOT IN (SELECT * FROM owned))
                    AND NOT (tableoid = 'pg_class'::regclass AND objid IN (
                        SELECT confrelid FROM pg_constraint WHERE connamespace = to_regnamespace(?)
                        UNION SELECT pg_partition_ancestors(confrelid) FROM pg_constraint WHERE connamespace = to_regnamespace(?)))) changed
            CROSS JOIN pg_identify_object(classid, objid, 0) named
            WHERE NOT (named.type = 'schema' AND named.identity ~ '^pg_(toast_)?temp')
            ORDER BY classid <> 'pg_extension'::regclass, classid <> 'pg_class'::regclass, objid
            """;

    private final Tables sql;
    private final String schema;

    /// The query for the rows that are no older than the transaction.
    private final String recent;

    private final String earlierPlaces;

    /// Notes the rows that the transaction has written so far.
    PostgresCatalog(Tables sql, String schema) throws SQLException {
        this.sql = sql;
        this.schema = schema;
        recent =
                "SELECT tableoid, concat(tableoid, ctid, xmin) AS place, age(xmin), classid, objid FROM ("
                        + PARTS
                        + sql.query(CATALOGS, row -> row.getString(1)).stream()
                                .map(
                                        " UNION ALL SELECT tableoid, ctid, xmin, tableoid, oid FROM "
                                                ::concat)
                                .collect(Collectors.joining())
                        + ") catalogs WHERE age(xmin) <= 0";
        earlierPlaces = String.join(" ", sql.query(recent, row -> row.getString(2)));
    }

    /// {@return the kind and the name of each foreign object that was made or changed since}
    List<String> foreignChanges() throws SQLException {
        return sql.query(
                OWNED + FOREIGN.formatted(recent),
                row -> row.getString(1),
                schema,
                schema,
                earlierPlaces,
                schema,
                schema);
    }
}
