package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/// One version of a projection: tables in PostgreSQL, MariaDB or H2, on which each event takes
/// effect exactly once. Run it in any number of instances. Thread-safe.
///
/// ```java
/// ReadModel orders = ReadModel.builder(client, dataSource, "orders", 1)
///         .streamPrefix("order-")
///         .tables("orders.sql")
///         .on(OrderPlaced.class, (event, recorded, sql) ->
///                 sql.batch("INSERT INTO orders VALUES (?, ?)", recorded.stream(), event.total()))
///         .onErased((notice, sql) -> sql.batch("DELETE FROM orders WHERE id = ?", notice.stream()))
///         .build()
///         .start();
/// orders.after(result.position()).query("SELECT total FROM orders", row -> row.getLong(1));
/// ```
///
/// Each version has a consumer group and a schema of its own, so a new one is built while the old
/// one serves. Methods that wait or query throw [ProjectionException].
///
/// This type may grow in later releases, so a `switch` over it needs a `default` branch.
public sealed class ReadModel implements AutoCloseable permits Fold {
    private static final Set<ReadModel> STARTED = ConcurrentHashMap.newKeySet();
    private static final int PARKED_MAX = 20;

    /// A reader that fails this often right after a statement has succeeded has a mistake.
    private static final int READER_FAILURES_MAX = 3;

    /// If this many queries in a row work only in separate steps, the driver or a pooler cannot
    /// take a [SingleTripQuery]. It is more than the queries that one outage interrupts.
    private static final int DETOURS_MAX = 1_000;

    /// The state of a statement that has run into its timeout, which a second attempt would double.
    private static final String CANCELLED = "57014";

    private final RidgelineClient client;
    private final Definition definition;
    private final Database database;
    private final AtomicInteger detours = new AtomicInteger();

    /// Null before the first start.
    private volatile @Nullable Supervisor supervisor;

    /// A function that reads the tables of a projection in one transaction.
    ///
    /// @param <T> the result
    @FunctionalInterface
    public interface Reader<T extends @Nullable Object> {
        /// {@return the result of reading the tables} This method may be called again if the
        /// database fails.
        T read(Tables sql) throws SQLException;
    }

    ReadModel(RidgelineClient client, Transactions transactions, Definition definition) {
        this.client = client;
        this.definition = definition;
        database = new Database(transactions, definition);
    }

    /// {@return a builder for a projection that takes its connections from a pool}
    ///
    /// @param name 1 to 40 characters a-z, 0-9 and `-`, beginning with a letter
    /// @param version from 1. Raise it whenever the tables, the handlers or the events change
    /// @throws IllegalArgumentException if the name or the version is invalid
    public static ProjectionBuilder builder(
            RidgelineClient client, DataSource pool, String name, int version) {
        return builder(client, Transactions.of(pool), name, version);
    }

    /// {@return a builder for a projection that runs in the transactions of a framework}
    ///
    /// @param name 1 to 40 characters a-z, 0-9 and `-`, beginning with a letter
    /// @param version from 1. Raise it whenever the tables, the handlers or the events change
    /// @throws IllegalArgumentException if the name or the version is invalid
    public static ProjectionBuilder builder(
            RidgelineClient client, Transactions transactions, String name, int version) {
        return new ProjectionBuilder(client, transactions, name, version);
    }

    /// {@return the models that were started with a client and are not closed, sorted by group}
    public static List<ReadModel> startedBy(RidgelineClient client) {
        return STARTED.stream()
                .filter(model -> model.client.equals(client))
                .sorted(Comparator.comparing(ReadModel::group))
                .toList();
    }

    /// Starts the projection: creates its tables and its consumer group if they are missing, and
    /// joins the group. Blocks for the first attempt; while the database or the cluster is down, it
    /// keeps trying on a daemon thread. It does nothing if the model is running, and can be called
    /// again after [#close].
    ///
    /// @return this model, which may not be [ready][#awaitReady] yet
    /// @throws ProjectionException if its script fails or reaches outside the version's schema, or
    ///   if the version exists with another selection of events, or in another database
    public synchronized ReadModel start() {
        if (STARTED.add(this)) {
            Supervisor next = new Supervisor(client, definition, database);
            supervisor = next;
            try {
                next.start(() -> forget(next));
            } catch (RuntimeException e) {
                close();
                throw e;
            }
        }
        return this;
    }

    private synchronized void forget(Supervisor ended) {
        if (ended.equals(supervisor)) {
            STARTED.remove(this);
        }
    }

    /// {@return the name of this version's consumer group, such as `orders.v2`}
    public String group() {
        return definition.group();
    }

    /// {@return the status of the projection in this instance} Does not block.
    public ProjectionStatus status() {
        Supervisor current = supervisor;
        return current == null
                ? new ProjectionStatus(ProjectionStatus.State.CATCHING_UP, false, null, List.of())
                : current.status();
    }

    /// Waits until the projection has caught up and [is ready][ProjectionStatus#isReady] for
    /// queries.
    ///
    /// @throws ProjectionException at once if the projection has stopped, or with
    ///   [ErrorCode#TIMEOUT] after the timeout
    public void awaitReady(Duration timeout) {
        awaitReady(new Deadline(timeout));
    }

    private boolean isReady() {
        Supervisor current = supervisor;
        return current != null && current.isReady();
    }

    private void awaitReady(Deadline deadline) {
        if (isReady()) {
            return;
        }
        for (ProjectionStatus status = status(); !status.isReady(); status = status()) {
            ProjectionException problem = status.problem().orElse(null);
            if (problem != null && status.state() == ProjectionStatus.State.STOPPED) {
                throw new ProjectionException(
                        problem.code(),
                        definition + " has stopped: " + problem.getMessage(),
                        problem);
            } else if (!deadline.pause()) {
                throw new ProjectionException(
                        ErrorCode.TIMEOUT,
                        "%s is not ready after %d ms: %s; see 'ridgeline group show %s'"
                                .formatted(
                                        definition,
                                        deadline.timeout().toMillis(),
                                        supervisor != null ? status : "it was not started",
                                        group()));
            }
        }
    }

    /// Waits until the tables include a write, so that the next query sees it. It waits at most for
    /// the model's [timeout][ProjectionBuilder#timeout], which is 10 seconds by default. See
    /// [#after(Position, Duration)] for the position and for errors.
    ///
    /// @return this model
    public ReadModel after(Position write) {
        return after(write, definition.timeout());
    }

    /// Waits until the tables include a write, so that the next query sees it. An error concerns
    /// only the wait: the write stays stored.
    ///
    /// @param write from [io.ridgeline.client.AppendResult#position]; [Position#START] for all
    ///   events that were acknowledged before this call
    /// @return this model
    public ReadModel after(Position write, Duration timeout) {
        Deadline deadline = new Deadline(timeout);
        do {
            awaitReady(deadline);
            try {
                Supervisor current = Objects.requireNonNull(supervisor);
                current.awaitWrite(write, deadline);
                if (!write.equals(Position.START)) {
                    current.noticeSkips();
                } else if (!current.awaitSkips(deadline)) {
                    throw new ProjectionException(
                            ErrorCode.TIMEOUT,
                            "%s has not checked the latest skipped events within %d ms"
                                    .formatted(definition, timeout.toMillis()));
                }
            } catch (RidgelineException e) {
                ProjectionStatus status = status();
                String state = status.problem().isPresent() ? " (" + status + ")" : "";
                throw new ProjectionException(
                        e.code(), definition + state + ": " + e.getMessage() + parkedError(e), e);
            }
            // The tables may have been restored meanwhile.
        } while (!isReady());
        return this;
    }

    /// {@return the first line of the error with which the stream of a wait is parked, if any}
    private String parkedError(RidgelineException failure) {
        if (failure.code() != ErrorCode.GROUP_BLOCKED) {
            return "";
        }
        String stream = failure.details().get("stream");
        try {
            return client.groups().parked(group(), "", PARKED_MAX).streams().stream()
                    .filter(parked ->
                            stream == null
                                    ? !definition.isByStream()
                                    : parked.stream().equals(stream))
                    .flatMap(parked -> parked.error().lines().limit(1))
                    .map(line -> " (" + line + ")")
                    .findFirst()
                    .orElse("");
        } catch (RidgelineException e) {
            failure.addSuppressed(e);
            return "";
        }
    }

    /// {@return the rows of an SQL query on the tables of this version} The query runs in a new
    /// transaction, and waits while the model is not ready or the database is down; see [#read].
    /// After a failure, the mapper may get the same rows again.
    ///
    /// @param <T> the type of a row
    public <T extends @Nullable Object> List<T> query(
            String sql, Tables.RowMapper<T> mapper, @Nullable Object... arguments) {
        Deadline deadline = new Deadline(definition.timeout());
        awaitReady(deadline);
        boolean triesAtOnce =
                detours.get() < DETOURS_MAX && SingleTripQuery.suits(database.dialect(), sql);
        Exception failure = null;
        try {
            Optional<List<T>> rows =
                    triesAtOnce
                            ? database.queryAtOnce(isOutdated(), sql, mapper, arguments)
                            : Optional.empty();
            if (rows.isPresent()) {
                detours.set(0);
                return rows.get();
            }
        } catch (Exception e) {
            failure = e;
        }
        if (failure instanceof SQLException known
                && (deadline.isOver() || CANCELLED.equals(known.getSQLState()))) {
            throw cannotRead(SqlFailures.mayPass(failure), failure);
        }
        // The separate steps of a read tell the causes of a failure apart.
        List<T> rows = read(tables -> tables.query(sql, mapper, arguments), deadline);
        if (failure != null) {
            detours.incrementAndGet();
        }
        return rows;
    }

    /// Reads the tables of this version in a new transaction. In Spring Boot and Quarkus,
    /// `JdbcClient`, JPA and Panache find them during the call. It waits up to the model's
    /// [timeout][ProjectionBuilder#timeout] while the model is not ready, or while the database is
    /// down.
    ///
    /// @param <T> the result
    /// @return the result of the reader. Its unchecked exceptions are passed on to the caller
    public <T extends @Nullable Object> T read(Reader<T> reader) {
        return read(reader, new Deadline(definition.timeout()));
    }

    private Predicate<List<PositionTables.Row>> isOutdated() {
        return Objects.requireNonNull(supervisor).isOutdated();
    }

    private ProjectionException cannotRead(boolean mayPass, Exception cause) {
        return new ProjectionException(
                mayPass ? ErrorCode.UNAVAILABLE : ErrorCode.INVALID_REQUEST,
                "cannot read %s: %s".formatted(definition, SqlFailures.describe(cause)),
                cause);
    }

    private <T extends @Nullable Object> T read(Reader<T> reader, Deadline deadline) {
        int readerFailures = 0;
        while (true) {
            awaitReady(deadline);
            Predicate<List<PositionTables.Row>> isOutdated = isOutdated();
            AtomicBoolean isChecked = new AtomicBoolean();
            try {
                return database.inside(
                        false,
                        sql -> {
                            if (isOutdated.test(PositionTables.readCounts(sql))) {
                                throw new SQLRecoverableException(
                                        "its database was emptied or restored");
                            }
                            isChecked.set(true);
                            return reader.read(sql);
                        });
            } catch (Exception e) {
                // The check fails in a schema that was dropped, and is about to be rebuilt.
                readerFailures = isChecked.get() ? readerFailures + 1 : 0;
                boolean mayPass =
                        SqlFailures.isConflict(e)
                                || (SqlFailures.suggestsOutage(e)
                                        && readerFailures < READER_FAILURES_MAX)
                                || (e instanceof SQLException && !isChecked.get());
                if (!mayPass && e instanceof RuntimeException own) {
                    throw own;
                } else if (!mayPass || !deadline.pause()) {
                    throw cannotRead(mayPass, e);
                }
            }
        }
    }

    /// Stops the projection in this instance: lets the running transaction finish, and hands its
    /// streams to the other instances. The tables and the group stay until the version is
    /// [retired][Projections#retire].
    @Override
    public synchronized void close() {
        Supervisor current = supervisor;
        if (current != null) {
            current.close();
        }
        STARTED.remove(this);
    }

    @Override
    public String toString() {
        return definition.toString();
    }
}
