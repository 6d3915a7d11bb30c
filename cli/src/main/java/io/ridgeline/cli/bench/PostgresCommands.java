package io.ridgeline.cli.bench;

import io.ridgeline.cli.command.PostgresUrl;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// Commands on a plain PostgreSQL table with unique ids and versions: one `SELECT` and one
/// `INSERT`, with a connection for each caller. It creates a table of its own, and drops it when it
/// is closed.
final class PostgresCommands implements CommandStore, AutoCloseable {
    private final List<Connection> connections = new ArrayList<>();
    private final String table = "ridgeline_bench_" + UUID.randomUUID().toString().substring(0, 8);
    private final String select =
            "select id, version, type, created, data from "
                    + table
                    + " where stream = ? order by version";
    private final String insert =
            "insert into "
                    + table
                    + "(id, stream, version, type, data) values (?, ?, ?, 'Happened', ?)";
    private final byte[] data;

    /// Keeps the compiler from dropping the decoding.
    @SuppressWarnings("UnusedVariable")
    private int sink;

    PostgresCommands(byte[] data) {
        this.data = data;
    }

    /// Connects, and writes the first events of the streams, whose names are a prefix and a number.
    void fill(PostgresUrl database, int callers, String prefix, int streams, int events)
            throws IOException {
        while (connections.size() < callers) {
            connections.add(database.connect());
        }
        Connection first = connections.getFirst();
        try (Statement statement = first.createStatement();
                PreparedStatement rows =
                        first.prepareStatement(
                                "insert into "
                                        + table
                                        + "(id, stream, version, type, data) select gen_random_uuid(), ? || s, v, 'Happened', ?"
                                        + " from generate_series(0, ? - 1) s, generate_series(0, ? - 1) v order by s, v")) {
            statement.execute(
                    "create table "
                            + table
                            + "(position bigserial primary key, id uuid unique, stream text, version bigint,"
                            + " type text, created timestamptz default now(), data bytea, unique(stream, version))");
            rows.setString(1, prefix);
            rows.setBytes(2, data);
            rows.setInt(3, streams);
            rows.setInt(4, events);
            rows.execute();
            statement.execute("analyze " + table);
            // Otherwise the database would write these rows during the measurement. It needs a
            // privilege.
            statement.execute(
                    "do $$ begin checkpoint; exception when insufficient_privilege then null; end $$");
        } catch (SQLException e) {
            throw failure(e);
        }
    }

    @Override
    public long run(int caller, String stream) throws IOException {
        Connection connection = connections.get(caller);
        long version = -1;
        int state = 0;
        try (PreparedStatement load = connection.prepareStatement(select)) {
            load.setString(1, stream);
            try (ResultSet rows = load.executeQuery()) {
                while (rows.next()) {
                    version = rows.getLong(2);
                    state +=
                            rows.getObject(1).hashCode()
                                    + rows.getString(3).length()
                                    + rows.getTimestamp(4).hashCode()
                                    + rows.getBytes(5).length;
                }
            }
            sink = state;
            append(connection, stream, version + 1);
        } catch (SQLException e) {
            throw failure(e);
        }
        return version + 1;
    }

    private void append(Connection connection, String stream, long version) throws SQLException {
        try (PreparedStatement append = connection.prepareStatement(insert)) {
            append.setObject(1, UUID.randomUUID());
            append.setString(2, stream);
            append.setLong(3, version);
            append.setBytes(4, data);
            append.execute();
        }
    }

    /// {@return the same commands with the versions of all streams in a cache, so that they only
    /// insert}
    CommandStore cached() throws IOException {
        Map<String, Long> versions = new ConcurrentHashMap<>();
        try (Statement statement = connections.getFirst().createStatement();
                ResultSet rows =
                        statement.executeQuery(
                                "select stream, max(version) from " + table + " group by stream")) {
            while (rows.next()) {
                versions.put(rows.getString(1), rows.getLong(2));
            }
        } catch (SQLException e) {
            throw failure(e);
        }
        return (caller, stream) -> {
            try {
                append(connections.get(caller), stream, versions.merge(stream, 1L, Long::sum));
                return 0;
            } catch (SQLException e) {
                throw failure(e);
            }
        };
    }

    private IOException failure(SQLException cause) {
        return new IOException("PostgreSQL, table " + table + ": " + cause.getMessage(), cause);
    }

    @Override
    public void close() throws IOException {
        if (connections.isEmpty()) {
            return;
        }
        try (Connection first = connections.getFirst();
                Statement statement = first.createStatement()) {
            for (Connection other : connections.subList(1, connections.size())) {
                other.close();
            }
            statement.execute("drop table if exists " + table);
        } catch (SQLException e) {
            throw failure(e);
        }
    }
}
