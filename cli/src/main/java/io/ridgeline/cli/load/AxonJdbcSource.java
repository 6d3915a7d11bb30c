package io.ridgeline.cli.load;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.cli.command.PostgresUrl;
import io.ridgeline.client.EventData;
import io.ridgeline.input.EventSource;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.InputException;
import io.ridgeline.input.Timestamps;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Reads a snapshot of the table of events that Axon Framework 4 keeps in PostgreSQL, through JPA
/// or JDBC. The README of `clients/axon4` defines the result.
public final class AxonJdbcSource implements EventSource {
    private static final int FETCHED_ROWS = 100;
    private static final List<String> COLUMNS =
            List.of(
                    "global_index",
                    "event_identifier",
                    "aggregate_identifier",
                    "sequence_number",
                    "type",
                    "payload_type",
                    "payload_revision",
                    "time_stamp",
                    "payload",
                    "meta_data");

    /// Writers reserve global indexes in blocks, so a row waits for the earlier ones of its
    /// aggregate.
    private static final String ORDER =
            "max(global_index) OVER (PARTITION BY aggregate_identifier ORDER BY sequence_number), sequence_number";

    private final Connection connection;
    private final String table;
    private final String context;
    private final Timestamps times;
    private @Nullable ResultSet rows;

    /// Connects to the database.
    ///
    /// @param password empty if it is in the URL, or not needed
    /// @param table the name as in SQL
    /// @param context the partition key of all events
    /// @param times reads the times, which are text unless someone has changed their column
    public AxonJdbcSource(
            String url, String password, String table, String context, Timestamps times)
            throws IOException {
        this.table = table;
        this.context = context;
        this.times = times;
        connection = new PostgresUrl(url, password, "the source").connect();
    }

    @Override
    public @Nullable InputEvent next() throws IOException {
        try {
            if (rows == null) {
                rows = select();
            }
            return rows.next() ? event(rows) : null;
        } catch (SQLException e) {
            throw new IOException(
                    "cannot read table " + table + " (see --table): " + e.getMessage(), e);
        }
    }

    private ResultSet select() throws SQLException {
        connection.setAutoCommit(false);
        connection.setReadOnly(true);
        connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
        Statement statement = connection.createStatement();
        ResultSetMetaData found =
                statement.executeQuery("SELECT * FROM " + table + " LIMIT 0").getMetaData();
        StringJoiner columns = new StringJoiner(", ");
        for (String column : COLUMNS) {
            columns.add(expression(found, column) + " AS " + column);
        }
        statement.setFetchSize(FETCHED_ROWS);
        return statement.executeQuery(
                "SELECT * FROM (SELECT %s FROM %s) events ORDER BY %s"
                        .formatted(columns, table, ORDER));
    }

    /// Names have underscores or not, and content is in the row or in a large object, depending on
    /// who has created the table.
    private static String expression(ResultSetMetaData found, String column) throws SQLException {
        for (int i = 1; i <= found.getColumnCount(); i++) {
            String name = found.getColumnName(i);
            if (name.replace("_", "").equalsIgnoreCase(column.replace("_", ""))) {
                return found.getColumnTypeName(i).equals("oid")
                        ? "lo_get(\"" + name + "\")"
                        : '"' + name + '"';
            }
        }
        throw new SQLException("it has no column " + column);
    }

    private InputEvent event(ResultSet row) throws SQLException {
        long index = row.getLong("global_index");
        byte[] payload = bytes(row, "payload");
        String identifier = row.getString("event_identifier");
        Optional<UUID> same = Ids.parse(identifier).filter(id -> id.toString().equals(identifier));
        EventData event =
                EventData.of(row.getString("payload_type"), contentType(payload), payload)
                        .withId(
                                same.orElseGet(() ->
                                        UUID.nameUUIDFromBytes(
                                                identifier.getBytes(StandardCharsets.UTF_8))))
                        .withMetadata(bytes(row, "meta_data"))
                        .withCreated(time(index, row.getString("time_stamp")))
                        .withTag("axon-index", Long.toString(index));
        if (same.isEmpty()) {
            event = event.withTag("axon-id", identifier);
        }
        String revision = row.getString("payload_revision");
        if (revision != null) {
            event = event.withTag("axon-revision", revision);
        }
        String type = row.getString("type");
        if (type == null) {
            return new InputEvent(index, context, context, event);
        }
        return new InputEvent(
                index,
                context,
                context + "/" + row.getString("aggregate_identifier"),
                event.withTag("axon-type", type)
                        .withTag("axon-sequence", row.getString("sequence_number")));
    }

    private static byte[] bytes(ResultSet row, String column) throws SQLException {
        return Objects.requireNonNullElse(row.getBytes(column), new byte[0]);
    }

    private static String contentType(byte[] payload) {
        return switch (payload.length == 0 ? 0 : payload[0]) {
            case '{' -> "";
            case '<' -> "application/xml";
            default -> "application/octet-stream";
        };
    }

    private Instant time(long index, String text) {
        try {
            return times.parse(text);
        } catch (DateTimeException e) {
            throw new InputException(index, "time_stamp: " + e.getMessage());
        }
    }

    @Override
    public String unit() {
        return "row";
    }

    @Override
    public void close() throws IOException {
        try {
            connection.close();
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }
}
