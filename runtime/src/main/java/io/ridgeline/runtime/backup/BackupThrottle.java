package io.ridgeline.runtime.backup;

import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/// Runs the reads of backups. While clients write, it runs one at a time, and only for a quarter of
/// the time. Thread-safe.
final class BackupThrottle implements Executor {
    /// A read that has waited this long is not paced, or its call could time out. That happens on a
    /// slow disk, and with several backups at once.
    static final long WAIT_NANOS_MAX = 500_000_000;

    /// The time after an append for which the node counts as busy.
    static final long BUSY_NANOS = 1_000_000_000;

    private static final int PAUSE_FACTOR = 3;
    private static final long PAUSE_NANOS_MAX = 200_000_000;

    private final LongSupplier events;
    private final LongSupplier clock;
    private final Executor pool;
    private final Executor singleThread;
    private long knownEvents = -1;
    private long changedNanos;

    /// @param events returns a number that changes with each append
    /// @param clock returns nanoseconds
    /// @param pool for the reads that are not paced
    BackupThrottle(LongSupplier events, LongSupplier clock, Executor pool, Executor singleThread) {
        this.events = events;
        this.clock = clock;
        this.pool = pool;
        this.singleThread = singleThread;
    }

    @Override
    public void execute(Runnable read) {
        if (isBusy()) {
            long queuedAt = clock.getAsLong();
            singleThread.execute(() -> runAndPause(read, queuedAt));
        } else {
            pool.execute(read);
        }
    }

    private synchronized boolean isBusy() {
        long now = clock.getAsLong();
        long count = events.getAsLong();
        if (count != knownEvents) {
            knownEvents = count;
            changedNanos = now;
        }
        return now - changedNanos < BUSY_NANOS;
    }

    private void runAndPause(Runnable read, long queuedAt) {
        long began = clock.getAsLong();
        if (began - queuedAt >= WAIT_NANOS_MAX) {
            pool.execute(read);
            return;
        }
        read.run();
        long ended = clock.getAsLong();
        long resumeAt = ended + Math.min(PAUSE_FACTOR * (ended - began), PAUSE_NANOS_MAX);
        while (resumeAt - clock.getAsLong() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(resumeAt - clock.getAsLong());
        }
    }
}
