package io.ridgeline.it.projections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ridgeline.client.Append;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.projection.Erased;
import io.ridgeline.client.projection.Fold;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ProjectionException;
import io.ridgeline.client.projection.Projections;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.projection.Tables;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/// The events of accounts with one prefix, and projections of them. A row lists the amounts of its
/// account, so it shows any event that is missing, repeated or out of order.
final class Accounts implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(2);

    /// It runs on all databases, and has the parts at which a script must not be split.
    static final String TABLES =
            """
            -- One row for each account; it's built from events.
            CREATE TABLE accounts (id VARCHAR(100) PRIMARY KEY, amounts TEXT NOT NULL);
            /* A fixed row; a rebuild must add it once. */
            CREATE TABLE notes (note VARCHAR(100));
            INSERT INTO notes VALUES ('a;b?');
            """;

    private static final AtomicInteger NAMES = new AtomicInteger();

    sealed interface Event {}

    record Deposited(int amount) implements Event {}

    record Viewed() implements Event {}

    record Balance(List<Integer> amounts) {
        static final Balance NONE = new Balance(List.of());

        Balance apply(Event event) {
            return event instanceof Deposited(int amount)
                    ? new Balance(Stream.concat(amounts.stream(), Stream.of(amount)).toList())
                    : this;
        }
    }

    final String name;
    final RidgelineClient client;
    private final TypedEvents<Event> events;
    private final List<ReadModel> models = new CopyOnWriteArrayList<>();

    /// Runs for each deposit and notice, with its stream and its amount, or −1.
    volatile BiConsumer<String, Integer> inHandler = (_, _) -> {};

    Accounts(RidgelineClient client) {
        this(client, "test" + NAMES.incrementAndGet());
    }

    Accounts(RidgelineClient client, String name) {
        this.client = client;
        this.name = name;
        events = TypedClient.of(client).events(Event.class);
    }

    static HikariDataSource pool(String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        pool.setConnectionTimeout(2_000);
        pool.setInitializationFailTimeout(-1);
        return pool;
    }

    static String urlOf(Map<String, String> settings) {
        return settings.get("url") + "?user=" + settings.get("username");
    }

    static void until(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    static void assertFails(ErrorCode code, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        ProjectionException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    static void execute(DataSource pool, String sql) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static String valueOf(DataSource pool, String query) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            return valueOf(connection, query);
        }
    }

    private static String valueOf(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            assertThat(row.next()).isTrue();
            return String.valueOf(row.getString(1));
        }
    }

    static List<String> valuesOnAllConnections(HikariDataSource pool, String query)
            throws SQLException {
        List<Connection> all = new ArrayList<>();
        List<String> values = new ArrayList<>();
        try {
            while (all.size() < pool.getMaximumPoolSize()) {
                all.add(pool.getConnection());
                values.add(valueOf(all.getLast(), query));
            }
            return values;
        } finally {
            for (Connection connection : all) {
                connection.close();
            }
        }
    }

    String stream(String account) {
        return name + "-" + account;
    }

    Append deposits(String account, int... amounts) {
        return events.append(
                stream(account), IntStream.of(amounts).mapToObj(Deposited::new).toList());
    }

    Position deposit(String account, int... amounts) {
        return deposits(account, amounts).send().position();
    }

    void view(String account) {
        events.append(stream(account), List.of(new Viewed())).send();
    }

    ProjectionBuilder builder(Transactions database, int version, boolean byStream) {
        ProjectionBuilder builder =
                ReadModel.builder(client, database, name, version)
                        .streamPrefix(name + "-")
                        .timeout(PATIENCE);
        return byStream ? builder.byStream() : builder;
    }

    ProjectionBuilder withTables(Transactions database, int version, boolean byStream) {
        return builder(database, version, byStream)
                .tablesSql(TABLES)
                .on(Deposited.class, this::add)
                .onErased(this::remove);
    }

    private void add(Deposited event, RecordedEvent recorded, Tables sql) throws SQLException {
        String amount = event.amount() + ",";
        if (sql.update(
                        "UPDATE accounts SET amounts = CONCAT(amounts, ?) WHERE id = ?",
                        amount,
                        recorded.stream())
                == 0) {
            sql.batch("INSERT INTO accounts VALUES (?, ?)", recorded.stream(), amount);
        }
        inHandler.accept(recorded.stream(), event.amount());
    }

    private void remove(Erased notice, Tables sql) throws SQLException {
        inHandler.accept(notice.stream(), -1);
        sql.batch("DELETE FROM accounts WHERE id = ?", notice.stream());
    }

    ReadModel start(DataSource pool, int version, boolean byStream) {
        return start(withTables(Transactions.of(pool), version, byStream).build());
    }

    <M extends ReadModel> M start(M model) {
        models.add(model);
        model.start();
        return model;
    }

    Fold<Balance> startFold(DataSource pool, int version, boolean byStream) {
        return start(
                builder(Transactions.of(pool), version, byStream)
                        .fold(Event.class, Balance.class, Balance.NONE, Balance::apply));
    }

    /// Creates the group of a version, so that it parks an event after two attempts.
    void retryBriefly(ReadModel model) {
        client.group(model.group()).attempts(2).backoff(Duration.ofMillis(1)).create();
    }

    /// {@return the amounts in the table, by account}
    Map<String, String> rows(ReadModel model) {
        Map<String, String> rows = new TreeMap<>();
        model.query(
                        "SELECT id, amounts FROM accounts",
                        row -> Map.entry(row.getString(1), row.getString(2)))
                .forEach(
                        row -> rows.put(row.getKey().substring(name.length() + 1), row.getValue()));
        return rows;
    }

    /// {@return the same, as a fold of the log}
    Map<String, String> log() {
        Map<String, String> rows = new TreeMap<>();
        try (Stream<RecordedEvent> all =
                client
                        .read(Source.all())
                        .ordered()
                        .linearizable()
                        .streamPrefix(name + "-")
                        .stream()) {
            all.forEach(recorded -> {
                if (events.decode(recorded).orElse(null) instanceof Deposited(int amount)) {
                    rows.merge(
                            recorded.stream().substring(name.length() + 1),
                            amount + ",",
                            String::concat);
                }
            });
        }
        return rows;
    }

    void assertComplete(ReadModel model) {
        assertThat(rows(model.after(Position.START))).isEqualTo(log());
    }

    /// Closes its models, and deletes their groups.
    @Override
    public void close() {
        models.forEach(ReadModel::close);
        Projections.of(client).list().stream()
                .filter(version -> version.name().equals(name))
                .forEach(version -> client.groups().delete(version.group().name(), false));
    }
}
