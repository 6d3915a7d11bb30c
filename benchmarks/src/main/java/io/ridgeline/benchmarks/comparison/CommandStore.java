package io.ridgeline.benchmarks.comparison;

import io.ridgeline.benchmarks.calls.TephraConnection;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.IntConsumer;

/// The two steps of a command in one store. Each takes the number of the calling thread, from 0.
abstract sealed class CommandStore {
    /// The number of events with which a stream begins.
    static final int EVENTS = 20;

    private static final String TYPE = "Happened";
    private static final byte[] DATA =
            ('"' + "x".repeat(254) + '"').getBytes(StandardCharsets.UTF_8);

    /// Writes the first events of a stream.
    abstract void fill(int caller, String stream) throws IOException, SQLException;

    /// Reads a whole stream.
    ///
    /// @param decoded gets a digest of the fields of each event, so that they must be decoded
    /// @return the version or position of the last event
    abstract long load(int caller, String stream, IntConsumer decoded)
            throws IOException, SQLException;

    /// Appends an event, unless the stream has one after `last`.
    abstract void append(int caller, String stream, long last) throws IOException, SQLException;

    /// All callers share one client, and read with its default consistency.
    static final class InRidgeline extends CommandStore {
        private final RidgelineClient client;

        InRidgeline(RidgelineClient client) {
            this.client = client;
        }

        @Override
        void fill(int caller, String stream) {
            Append append = client.append(stream);
            for (int i = 0; i < EVENTS; i++) {
                append.event(EventData.of(TYPE, "", DATA));
            }
            append.send();
        }

        @Override
        long load(int caller, String stream, IntConsumer decoded) {
            long version = -1;
            try (EventIterator events = client.read(Source.stream(stream)).iterator()) {
                while (events.hasNext()) {
                    RecordedEvent event = events.next();
                    byte[] data = new byte[event.data().remaining()];
                    event.data().get(data);
                    version = event.version();
                    decoded.accept(
                            event.id().hashCode()
                                    + event.type().length()
                                    + event.created().hashCode()
                                    + data.length);
                }
            }
            return version;
        }

        @Override
        void append(int caller, String stream, long last) {
            client.append(stream)
                    .expect(Expect.version(last))
                    .event(EventData.of(TYPE, "", DATA))
                    .send();
        }
    }

    /// Each caller has a connection to the table of [PostgreSql].
    static final class InPostgreSql extends CommandStore {
        private static final String INSERT =
                "insert into events (id, stream, version, type, data) ";

        private final List<Connection> connections;

        InPostgreSql(List<Connection> connections) {
            this.connections = connections;
        }

        @Override
        void fill(int caller, String stream) throws SQLException {
            String rows = "select gen_random_uuid(), ?, v, ?, ? from generate_series(0, ?) v";
            execute(caller, INSERT + rows, stream, TYPE, DATA, EVENTS - 1);
        }

        @Override
        long load(int caller, String stream, IntConsumer decoded) throws SQLException {
            String query =
                    "select id, version, type, created, data from events where stream = ? order by version";
            long version = -1;
            try (PreparedStatement statement = connections.get(caller).prepareStatement(query)) {
                statement.setString(1, stream);
                try (ResultSet rows = statement.executeQuery()) {
                    while (rows.next()) {
                        version = rows.getLong(2);
                        decoded.accept(
                                rows.getObject(1).hashCode()
                                        + rows.getString(3).length()
                                        + rows.getTimestamp(4).hashCode()
                                        + rows.getBytes(5).length);
                    }
                }
            }
            return version;
        }

        @Override
        void append(int caller, String stream, long last) throws SQLException {
            String row = "values (?, ?, ?, ?, ?)";
            execute(caller, INSERT + row, UUID.randomUUID(), stream, last + 1, TYPE, DATA);
        }

        private void execute(int caller, String sql, Object... values) throws SQLException {
            try (PreparedStatement statement = connections.get(caller).prepareStatement(sql)) {
                for (int i = 0; i < values.length; i++) {
                    statement.setObject(i + 1, values[i]);
                }
                statement.execute();
            }
        }
    }

    /// Each caller has a connection, and a stream is a tag.
    static final class InTephra extends CommandStore {
        private final List<TephraConnection> connections;

        InTephra(List<TephraConnection> connections) {
            this.connections = connections;
        }

        @Override
        void fill(int caller, String stream) throws IOException {
            connections.get(caller).append(stream, Collections.nCopies(EVENTS, DATA));
        }

        @Override
        long load(int caller, String stream, IntConsumer decoded) throws IOException {
            return connections.get(caller).read(stream, data -> decoded.accept(data.length));
        }

        @Override
        void append(int caller, String stream, long last) throws IOException {
            connections.get(caller).appendIfUnchanged(stream, last, stream, DATA);
        }
    }
}
