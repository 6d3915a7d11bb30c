package io.ridgeline.storage.postgres.background;

import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.storage.postgres.connection.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the [LogErasure]s of a bucket in the background, and vacuums the tables afterwards. Belongs
/// to the owner of the bucket.
public final class EventEraser {
    private static final System.Logger LOG = System.getLogger(EventEraser.class.getName());

    private static final long RETRY_NANOS = 5_000_000_000L;

    /// Also replaces the samples of these columns in the statistics of the planner.
    private static final String VACUUM =
            "VACUUM (ANALYZE) entry (checksum, encoded), event (tags), event_tag (term), event_term (term)";

    private final Database database;
    private @Nullable Thread thread;
    private volatile long retryAt = System.nanoTime();

    /// The number of rounds in a row in which something has failed.
    private int failures;

    public EventEraser(Database database) {
        this.database = database;
    }

    /// {@return whether [#start] may be called}
    public boolean isReady() {
        return (thread == null || !thread.isAlive()) && System.nanoTime() - retryAt >= 0;
    }

    /// Starts some erasures. The caller must create those that fail again.
    public void start(List<LogErasure> erasures) {
        thread = Thread.ofPlatform().daemon().name("ridgeline-erase").start(() -> run(erasures));
    }

    private void run(List<LogErasure> erasures) {
        List<StorageException> failed = new ArrayList<>();
        for (LogErasure erasure : erasures) {
            attempt(() -> erasure.run(database), failed);
        }
        if (erasures.stream().anyMatch(LogErasure::hasChangedRows)) {
            attempt(() -> database.query(Database.longRunning(EventEraser::vacuum)), failed);
        }
        if (failed.isEmpty()) {
            failures = 0;
            return;
        }
        retryAt = System.nanoTime() + RETRY_NANOS;
        // The first failure is often a damaged entry, which is repaired at once.
        if (++failures == 2 && !database.isClosed()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot destroy erased data yet: {0}; the node keeps trying",
                    failed.getFirst().getMessage());
        }
    }

    private static void attempt(Runnable work, List<StorageException> failed) {
        try {
            work.run();
        } catch (StorageException e) {
            failed.add(e);
        }
    }

    private static boolean vacuum(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(VACUUM);
        }
    }
}
