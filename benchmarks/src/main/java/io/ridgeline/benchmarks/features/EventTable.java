package io.ridgeline.benchmarks.features;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;

/// The baseline: a table of events in PostgreSQL, with plain JDBC. Like the client, it caches the
/// state of each stream.
final class EventTable implements AutoCloseable {
    static final String INSERT =
            "insert into event(id, stream, version, type, customer, data) values (?, ?, ?, 'Ordered', ?, ?)";
    static final String SELECT = "select id, stream, version, created, data from event ";
    static final String SELECT_JSON =
            """
            select json_build_object('id', id, 'stream', stream, 'version', version, 'type', type,
                'timestamp', created, 'tags', json_build_object('customer', customer),
                'data', convert_from(data, 'UTF8')::json) from event
            """
                    .replace('\n', ' ');
    static final String STORE_STATE =
            "insert into state values (?, ?) on conflict (id) do update set state = excluded.state";
    static final String OF_STREAM = "where stream = ? order by version";

    private static final String TABLES =
            """
            create table state(id text primary key, state text compression lz4);
            create table event(position bigserial primary key, id uuid unique, stream text,
                version bigint, type text, created timestamptz default now(), customer text,
                data bytea compression lz4, unique(stream, version));
            create index on event(customer)
            """;
    private static final int CONNECTIONS = 24;

    private final HikariDataSource pool = new HikariDataSource();
    private final Map<String, Shop.Total> states = new ConcurrentHashMap<>();

    interface RowReader {
        void read(ResultSet row) throws Exception;
    }

    interface Steps {
        void run(Connection connection) throws Exception;
    }

    EventTable(String jdbcUrl) throws Exception {
        pool.setJdbcUrl(jdbcUrl);
        pool.setMaximumPoolSize(CONNECTIONS);
        update(TABLES);
    }

    DataSource pool() {
        return pool;
    }

    /// {@return the address for `psql`}
    String url() {
        return pool.getJdbcUrl().substring("jdbc:".length());
    }

    /// {@return the arguments of [#INSERT]}
    static Object[] values(String stream, long version, Shop.Ordered order) {
        return new Object[] {
            UUID.randomUUID(), stream, version, order.customer(), Shop.json(order)
        };
    }

    /// {@return the arguments of [#INSERT], with the version after that of the cached state}
    Object[] next(String stream, Shop.Ordered order) {
        Shop.Total total =
                states.compute(stream, (_, old) -> (old == null ? Shop.ZERO : old).apply(order));
        return values(stream, total.orders() - 1, order);
    }

    void append(String stream, Shop.Ordered order) throws Exception {
        update(INSERT, next(stream, order));
    }

    void update(String sql, Object... arguments) throws Exception {
        query(sql, _ -> {}, arguments);
    }

    void query(String sql, RowReader reader, Object... arguments) throws Exception {
        try (Connection connection = pool.getConnection()) {
            query(connection, sql, reader, arguments);
        }
    }

    void transaction(Steps steps) throws Exception {
        try (Connection connection = pool.getConnection()) {
            connection.setAutoCommit(false);
            steps.run(connection);
            connection.commit();
        }
    }

    static void update(Connection connection, String sql, Object... arguments) throws Exception {
        query(connection, sql, _ -> {}, arguments);
    }

    static void query(Connection connection, String sql, RowReader reader, Object... arguments)
            throws Exception {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            bind(statement, arguments);
            if (statement.execute()) {
                for (ResultSet row = statement.getResultSet(); row.next(); ) {
                    reader.read(row);
                }
            }
        }
    }

    void batch(String sql, List<Object[]> rows) throws Exception {
        transaction(connection -> {
            try (PreparedStatement statement = connection.prepareStatement(sql)) {
                for (Object[] row : rows) {
                    bind(statement, row);
                    statement.addBatch();
                }
                statement.executeBatch();
            }
        });
    }

    private static void bind(PreparedStatement statement, Object[] arguments) throws SQLException {
        for (int i = 0; i < arguments.length; i++) {
            statement.setObject(i + 1, arguments[i]);
        }
    }

    /// Reads all columns of some events.
    ///
    /// @return their number
    int read(String where, Object argument) throws Exception {
        List<Object> events = new ArrayList<>();
        RowReader reader =
                row ->
                        events.add(
                                List.of(
                                        row.getObject(1),
                                        row.getString(2),
                                        row.getLong(3),
                                        row.getTimestamp(4),
                                        row.getBytes(5)));
        query(SELECT + where, reader, argument);
        return events.size();
    }

    static Shop.Ordered decode(ResultSet row) throws Exception {
        return Shop.decode(row.getBytes(5));
    }

    static Shop.Total fold(Connection connection, String where, Object argument) throws Exception {
        Shop.Total[] total = {Shop.ZERO};
        query(connection, SELECT + where, row -> total[0] = total[0].apply(decode(row)), argument);
        return total[0];
    }

    @Override
    public void close() {
        pool.close();
    }
}
