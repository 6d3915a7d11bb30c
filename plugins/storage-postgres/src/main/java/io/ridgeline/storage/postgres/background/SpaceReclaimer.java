package io.ridgeline.storage.postgres.background;

import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.sql.SqlBatch;
import io.ridgeline.storage.postgres.sql.SqlQueries;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/// Frees the space of a bucket's removed and formatted logs in the background (decision 23).
/// Belongs to the owner of the bucket.
///
/// A removed log keeps its row in the table `replica`, with `indexed` = −1, until all of its other
/// rows are deleted. Each transaction locks that row, so it never deletes rows of a new log.
public final class SpaceReclaimer {
    private static final System.Logger LOG = System.getLogger(SpaceReclaimer.class.getName());

    /// The number of rows that a transaction deletes.
    private static final int ROWS_MAX = 5_000;

    private static final String LOCK_REMOVED =
            "SELECT partition FROM replica WHERE bucket = ? AND indexed < 0 LIMIT 1 FOR UPDATE";

    private final Database database;
    private final int bucket;
    private boolean isDue;
    private @Nullable Thread thread;

    // The number of requests, and of those whose rows are deleted.
    private long requested;
    private volatile long completed;

    public SpaceReclaimer(Database database, int bucket) {
        this.database = database;
        this.bucket = bucket;
    }

    /// Notes that the database has a removed log, or has deleted a formatted one.
    public void request() {
        isDue = true;
        requested++;
    }

    /// {@return whether the rows of all requests are deleted} If an attempt has failed, [#start]
    /// makes another one.
    public boolean ensureDeleted() {
        boolean isIdle = thread == null || !thread.isAlive();
        isDue |= isIdle && completed < requested;
        return completed == requested;
    }

    /// Starts the requested work, unless earlier work is still running.
    ///
    /// @return whether the caller should call again
    public boolean start() {
        if (isDue && (thread == null || !thread.isAlive())) {
            isDue = false;
            long request = requested;
            thread =
                    Thread.ofPlatform()
                            .daemon()
                            .name("ridgeline-reclaim")
                            .start(() -> run(request));
        }
        return isDue;
    }

    private void run(long request) {
        try {
            while (database.untilDone(this::deleteRows)) {
                // Short transactions do not hold up the writers.
            }
            completed = request;
            database.query(Database.longRunning(SpaceReclaimer::vacuum));
        } catch (StorageException e) {
            if (!database.isClosed()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "cannot free the space of removed partitions: {0}; the next start tries again",
                        e.getMessage());
            }
        }
    }

    /// {@return false if no removed log is left}
    private boolean deleteRows(Connection connection) throws SQLException {
        long found = SqlQueries.number(connection, Long.MAX_VALUE, LOCK_REMOVED, bucket);
        if (found == Long.MAX_VALUE) {
            return false;
        }
        int partition = (int) found;
        if (!deleteFirst(connection, "event", "sequence", partition)
                && !deleteFirst(connection, "entry", "index", partition)) {
            SqlBatch batch = new SqlBatch(connection);
            batch.add("DELETE FROM replica WHERE partition = ?", partition);
            batch.execute();
        }
        return true;
    }

    /// {@return false if the table has no rows of the partition}
    private static boolean deleteFirst(
            Connection connection, String table, String key, int partition) throws SQLException {
        SqlBatch batch = new SqlBatch(connection);
        batch.add(
                """
                DELETE FROM %1$s WHERE partition = ?
                  AND %2$s < (SELECT min(%2$s) FROM %1$s WHERE partition = ?) + ?
                """
                        .formatted(table, key),
                partition,
                partition,
                ROWS_MAX);
        return batch.execute() > 0;
    }

    private static boolean vacuum(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute("VACUUM event, event_tag, event_term, stream_name, entry");
        }
    }
}
