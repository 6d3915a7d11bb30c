package io.ridgeline.runtime.shard;

import io.ridgeline.runtime.thread.Threads;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jboss.logging.Logger;

/// Waits for the disk in place of a bucket's thread (M19). Thread-safe.
final class LookupThreads {
    private static final Logger LOG = Logger.getLogger(LookupThreads.class);

    private static final int THREADS = 16;
    private static final int QUEUED_MAX = 8_192;

    private final ExecutorService workers;

    LookupThreads(int bucketNumber) {
        workers = Threads.workers("lookup-" + bucketNumber, THREADS, QUEUED_MAX);
    }

    /// Runs lookups side by side. Those that do not fit into the queue are left to the shard.
    ///
    /// @param lookups at least one
    /// @param onEnded runs once, on any thread
    void run(List<Runnable> lookups, Runnable onEnded) {
        AtomicInteger open = new AtomicInteger(lookups.size());
        Runnable countDown =
                () -> {
                    if (open.decrementAndGet() == 0) {
                        onEnded.run();
                    }
                };
        for (Runnable lookup : lookups) {
            try {
                workers.execute(() -> run(lookup, countDown));
            } catch (RejectedExecutionException _) {
                countDown.run();
            }
        }
    }

    /// Lets the threads end after their lookups.
    void stop() {
        workers.shutdown();
    }

    private static void run(Runnable lookup, Runnable countDown) {
        try {
            lookup.run();
        } catch (RuntimeException e) {
            LOG.debug("a lookup has failed; the shard will repeat it", e);
        } finally {
            countDown.run();
        }
    }
}
