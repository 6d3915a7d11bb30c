package io.ridgeline.storage.postgres.table;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import io.ridgeline.storage.postgres.sql.StoredText;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The SQL that writes the table `event`.
public final class EventTable {
    /// Has gaps for the column `ordinal` and for the type of its array.
    private static final String INSERT =
            """
            INSERT INTO event (partition, sequence, index, id, partition_key, stream, version,
              type, created_at, content_type, schema_id, tags, metadata_at, metadata_length, data_at,
              data_length%1$s)
            SELECT partition, sequence, index, id, partition_key, stream, version, type,
              to_timestamp(0) + created_micros * interval '1 microsecond', content_type, schema_id,
              tags::jsonb, metadata_at, metadata_length, data_at, data_length%1$s
            FROM unnest(?::int[], ?::bigint[], ?::bigint[], ?::uuid[], ?::text[], ?::text[],
              ?::bigint[], ?::text[], ?::bigint[], ?::text[], ?::int[], ?::text[],
              ?::int[], ?::int[], ?::int[], ?::int[]%2$s)
              AS new (partition, sequence, index, id, partition_key, stream, version, type,
                created_micros, content_type, schema_id, tags, metadata_at, metadata_length, data_at,
                data_length%1$s)
            """;

    private static final String INSERT_TIMED = INSERT.formatted(", ordinal", ", ?::bigint[]");

    /// Also suits the dry run of a repair, which does not add the column to older tables.
    private static final String INSERT_UNTIMED = INSERT.formatted("", "");

    /// The type of an inserted column. The driver sends an array in binary form only if it has the
    /// matching Java type.
    private record Column(String type, IntFunction<@Nullable Object[]> newArray) {}

    private static final Column INT = new Column("int4", Integer[]::new);
    private static final Column LONG = new Column("int8", Long[]::new);
    private static final Column TEXT = new Column("text", String[]::new);
    private static final Column UUIDS = new Column("uuid", UUID[]::new);

    private static final List<Column> COLUMNS =
            List.of(
                    INT, LONG, LONG, UUIDS, TEXT, TEXT, LONG, TEXT, LONG, TEXT, INT, TEXT, INT, INT,
                    INT, INT, LONG);

    /// The first year that a timestamp of PostgreSQL shares with the calendar of users.
    private static final long CREATED_MICROS_MIN = -62_135_596_800_000_000L;

    private EventTable() {}

    /// Replaces the events of entries.
    public static void replace(SqlBatch batch, List<Entry> entries) throws SQLException {
        for (Entry entry : entries) {
            if (entry.hasEvents()) {
                batch.add(
                        "DELETE FROM event WHERE partition = ? AND sequence BETWEEN ? AND ?",
                        entry.partition().value(),
                        entry.transaction().firstSequence(),
                        entry.transaction().lastSequence());
            }
        }
        insert(batch, entries);
    }

    /// Inserts the events of entries.
    public static void insert(SqlBatch batch, List<Entry> entries) throws SQLException {
        List<@Nullable Object[]> rows = new ArrayList<>();
        boolean isTimed = false;
        for (Entry entry : entries) {
            if (entry.hasEvents()) {
                addRows(entry, batch.storedText(), rows);
                isTimed |= entry.transaction().commitTime() != 0;
            }
        }
        if (rows.isEmpty()) {
            return;
        }
        Object[] arrays = new Object[COLUMNS.size() - (isTimed ? 0 : 1)];
        for (int column = 0; column < arrays.length; column++) {
            @Nullable Object[] values = COLUMNS.get(column).newArray().apply(rows.size());
            for (int i = 0; i < values.length; i++) {
                values[i] = rows.get(i)[column];
            }
            arrays[column] = batch.array(COLUMNS.get(column).type(), values);
        }
        batch.add(isTimed ? INSERT_TIMED : INSERT_UNTIMED, arrays);
    }

    private static void addRows(Entry entry, StoredText stored, List<@Nullable Object[]> rows) {
        Transaction transaction = entry.transaction();
        String partitionKey = stored.name(transaction.partitionKey());
        long commitTime = transaction.commitTime();
        Events events = transaction.events();
        while (events.next()) {
            rows.add(
                    new @Nullable Object[] {
                        entry.partition().value(),
                        events.sequence(),
                        entry.index(),
                        events.id(),
                        partitionKey,
                        stored.name(events.stream()),
                        events.version(),
                        stored.name(events.type()),
                        Math.max(events.createdMicros(), CREATED_MICROS_MIN),
                        stored.text(events.contentType()),
                        events.schemaId(),
                        events.tagCount() == 0 ? null : json(events.tags(), stored),
                        Entry.HEADER_BYTES + events.metadataPosition() + 1,
                        events.metadataLength(),
                        Entry.HEADER_BYTES + events.dataPosition() + 1,
                        events.dataLength(),
                        commitTime == 0 ? null : Ordinals.ofEvent(commitTime, events.place())
                    });
        }
    }

    /// {@return a JSON object with the values of each key, since several tags may have the same
    /// one}
    ///
    /// @param tags sorted by key
    private static String json(List<Tag> tags, StoredText stored) {
        StringBuilder json = new StringBuilder("{");
        String key = null;
        for (Tag tag : tags) {
            if (tag.key().equals(key)) {
                json.append(',');
            } else {
                json.append(key == null ? "" : "],");
                key = tag.key();
                quote(stored.text(key), json);
                json.append(":[");
            }
            quote(stored.text(tag.value()), json);
        }
        return json.append("]}").toString();
    }

    private static void quote(String text, StringBuilder json) {
        json.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\');
            }
            json.append(c);
        }
        json.append('"');
    }
}
