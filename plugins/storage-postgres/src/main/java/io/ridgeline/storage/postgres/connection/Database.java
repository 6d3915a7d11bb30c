package io.ridgeline.storage.postgres.connection;

import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.PgConnection;

/// Runs transactions in the database of a node, and repeats those that fail. Thread-safe.
///
/// A failure proves nothing about the data: the connection may have broken after the commit. So
/// every transaction must be written such that it can be repeated.
public final class Database {
    private static final System.Logger LOG = System.getLogger(Database.class.getName());

    private static final long PAUSE_MILLIS_MIN = 20;
    private static final long PAUSE_MILLIS_MAX = 1_000;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// How long a reader waits for a database that does not answer.
    private static final long READ_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private static final int LONG_RUNNING_MILLIS_MAX = 3_600_000;

    /// The SQL state of a full disk.
    private static final String DISK_FULL = "53100";

    private final CheckedConnections connections;

    /// The transactions that are being repeated, and have last failed for lack of disk space.
    private final Set<Attempt<?>> waitingForSpace = ConcurrentHashMap.newKeySet();

    /// The only connection if all changes are to be discarded.
    private final @Nullable Connection discarding;

    private final CountDownLatch closed = new CountDownLatch(1);

    /// The statements of a transaction, which may run several times.
    @FunctionalInterface
    public interface Work<T> {
        public T run(Connection connection) throws SQLException;
    }

    /// Runs work for a caller.
    public interface Session {
        <T> T run(Work<T> work);
    }

    public Database(CheckedConnections connections) {
        this(connections, null);
    }

    private Database(CheckedConnections connections, @Nullable Connection discarding) {
        this.connections = connections;
        this.discarding = discarding;
    }

    /// {@return a database whose changes are visible to its own transactions only, and discarded in
    /// the end}
    public static Database discardingChanges(CheckedConnections connections) throws SQLException {
        Connection connection = connections.get();
        connection.setAutoCommit(false);
        return new Database(connections, connection);
    }

    public KnownCommits commits() {
        return connections.commits();
    }

    /// {@return the [DatabaseTimeline] of the server}
    public String timeline() {
        return connections.timeline();
    }

    public boolean discardsChanges() {
        return discarding != null;
    }

    /// Runs a single statement, which needs no transaction.
    private <T> T attemptQuery(Work<T> work) throws SQLException {
        if (discarding != null) {
            return attempt(work);
        }
        try (Connection connection = connections.get()) {
            return work.run(connection);
        }
    }

    /// Runs a transaction once.
    public <T> T attempt(Work<T> work) throws SQLException {
        if (discarding != null) {
            synchronized (discarding) {
                return work.run(discarding);
            }
        }
        try (Connection connection = connections.get()) {
            connection.setAutoCommit(false);
            try {
                T result = work.run(connection);
                connection.commit();
                return result;
            } catch (SQLException | RuntimeException e) {
                rollBack(connection, e);
                throw e;
            } finally {
                // On a lost connection, this would hide the first failure.
                if (!connection.isClosed()) {
                    connection.setAutoCommit(true);
                }
            }
        }
    }

    private static void rollBack(Connection connection, Exception failure) {
        try {
            connection.rollback();
        } catch (SQLException e) {
            failure.addSuppressed(e);
        }
    }

    /// Runs a transaction until it succeeds. Meanwhile, the caller is blocked, so its partitions
    /// are unavailable, and other replicas take over.
    ///
    /// @throws StorageException of kind `CLOSED` once the storage is closed
    public <T> T untilDone(Work<T> work) {
        return repeat(() -> attempt(work), Long.MAX_VALUE);
    }

    /// {@return the same work with a longer network timeout, since its duration depends on the size
    /// of a table; otherwise it could time out and be repeated forever}
    public static <T> Work<T> longRunning(Work<T> work) {
        return withNetworkTimeout(LONG_RUNNING_MILLIS_MAX, work);
    }

    /// {@return the same work with another limit on the wait for each answer}
    public static <T> Work<T> withNetworkTimeout(int millis, Work<T> work) {
        return connection -> {
            int usual = connection.getNetworkTimeout();
            setNetworkTimeout(connection, millis);
            try {
                return work.run(connection);
            } finally {
                if (!connection.isClosed()) {
                    setNetworkTimeout(connection, usual);
                }
            }
        };
    }

    public static void extendNetworkTimeout(Connection connection) throws SQLException {
        setNetworkTimeout(connection, LONG_RUNNING_MILLIS_MAX);
    }

    /// Bypasses the pool, which would reset a changed timeout to none at all.
    private static void setNetworkTimeout(Connection connection, int millis) throws SQLException {
        connection.unwrap(PgConnection.class).setNetworkTimeout(Runnable::run, millis);
    }

    /// Statements without a result.
    public interface Change {
        void run(Connection connection) throws SQLException;
    }

    /// Runs a transaction that must not take effect twice, until it succeeds, see [#untilDone].
    ///
    /// @param isDone finds out whether an earlier attempt was committed although it seemed to fail
    public void once(Work<Boolean> isDone, Change change) {
        boolean[] isRepeated = new boolean[1];
        untilDone(connection -> {
            if (!isRepeated[0] || !isDone.run(connection)) {
                isRepeated[0] = true;
                change.run(connection);
            }
            return true;
        });
    }

    /// Runs a single statement that guards itself against taking effect twice, until it succeeds,
    /// see [#untilDone]. It commits by itself, which saves a round trip.
    ///
    /// @param isDone finds out whether an earlier attempt was committed although it seemed to fail.
    ///   That can happen at any time before the statement has its locks, so it is asked afterwards
    /// @param statement returns whether its guard has let it take effect
    /// @return whether any attempt has taken effect
    public boolean onceInStatement(Work<Boolean> isDone, Work<Boolean> statement) {
        int[] attempts = new int[1];
        return query(connection -> {
            attempts[0]++;
            return statement.run(connection) || (attempts[0] > 1 && isDone.run(connection));
        });
    }

    /// Runs queries until they succeed, see [#untilDone].
    public <T> T query(Work<T> work) {
        return repeat(() -> attemptQuery(work), Long.MAX_VALUE);
    }

    /// Runs queries for a reader, which does not wait for long.
    ///
    /// @throws StorageException of kind `FAILED` if the database does not answer in time
    public <T> T read(Work<T> work) {
        return repeat(() -> attemptQuery(work), READ_NANOS_MAX);
    }

    private interface Attempt<T> {
        T run() throws SQLException;
    }

    /// {@return whether a transaction waits for disk space}
    public boolean isFull() {
        return !waitingForSpace.isEmpty();
    }

    private <T> T repeat(Attempt<T> attempt, long nanosMax) {
        try {
            return repeatAndReport(attempt, nanosMax);
        } finally {
            waitingForSpace.remove(attempt);
        }
    }

    private <T> T repeatAndReport(Attempt<T> attempt, long nanosMax) {
        long startedAt = System.nanoTime();
        long reportedAt = startedAt - REPORT_NANOS;
        boolean isReported = false;
        int refusals = 0;
        for (long pause = PAUSE_MILLIS_MIN; ; pause = Math.min(2 * pause, PAUSE_MILLIS_MAX)) {
            requireOpen();
            try {
                T result = attempt.run();
                if (isReported) {
                    LOG.log(System.Logger.Level.INFO, "the database answers again");
                }
                return result;
            } catch (SQLException e) {
                // Closing the storage cuts its connections.
                requireOpen();
                connections.onFailure(e);
                if (DISK_FULL.equals(e.getSQLState())) {
                    waitingForSpace.add(attempt);
                } else {
                    waitingForSpace.remove(attempt);
                }
                long now = System.nanoTime();
                refusals = isRefused(e) ? refusals + 1 : 0;
                if (now - startedAt >= nanosMax || refusals > 1) {
                    throw new StorageException(
                            Kind.FAILED, "the database has failed: " + message(e), e);
                }
                if (now - reportedAt >= REPORT_NANOS) {
                    reportedAt = now;
                    isReported = true;
                    LOG.log(System.Logger.Level.WARNING, "waiting for the database: " + message(e));
                }
            }
            pause(pause);
        }
    }

    /// Whether the database refuses the data, by the classes 22 and 23 of SQL states. A repeated
    /// attempt notices if another process has written it; if that is refused, too, the next ones
    /// will be.
    private static boolean isRefused(SQLException e) {
        String state = e.getSQLState();
        return state != null && (state.startsWith("22") || state.startsWith("23"));
    }

    private void pause(long millis) {
        try {
            if (closed.await(millis, TimeUnit.MILLISECONDS)) {
                requireOpen();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StorageException(
                    Kind.CLOSED, "interrupted while waiting for the database", e);
        }
    }

    /// {@return what happened, in one line}
    static String message(SQLException failure) {
        String text = "";
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            // The deepest cause says most, but may have no message.
            text = cause.getMessage() == null ? text : cause.getMessage();
        }
        text = text.lines().findFirst().orElse("");
        return failure.getSQLState() == null ? text : text + " (" + failure.getSQLState() + ")";
    }

    public void requireOpen() {
        if (isClosed()) {
            throw new StorageException(Kind.CLOSED, "the storage is closed");
        }
    }

    public boolean isClosed() {
        return closed.getCount() == 0;
    }

    /// Ends all waiting.
    public void close() {
        closed.countDown();
        if (discarding != null) {
            synchronized (discarding) {
                try {
                    discarding.rollback();
                    discarding.setAutoCommit(true);
                    discarding.close();
                } catch (SQLException e) {
                    LOG.log(System.Logger.Level.DEBUG, "the changes are discarded anyway", e);
                }
            }
        }
    }
}
