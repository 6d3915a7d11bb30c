package io.ridgeline.storage.file.disk;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Runs small reads side by side, so that their caller does not wait for the disk once for each.
/// Java has no other way to request several pages together (decision 12). Thread-safe.
public final class ParallelReads {
    private static final int HELPERS_PER_CALL = 7;
    private static final int HELPERS_MAX = 32;

    /// Has threads only while there is work. If all are busy, callers read without their help.
    private static final Executor HELPERS =
            new ThreadPoolExecutor(
                    0,
                    HELPERS_MAX,
                    1,
                    TimeUnit.MINUTES,
                    new SynchronousQueue<>(),
                    Thread.ofPlatform().daemon().name("ridgeline-cold-read-", 0).factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    private ParallelReads() {}

    /// {@return the results in order, up to the first read that has failed} The caller repeats that
    /// read to learn the reason.
    public static <T> List<T> run(List<Callable<T>> reads) {
        List<FutureTask<T>> tasks = reads.stream().map(FutureTask::new).toList();
        // A task runs only once, so each thread passes over those that others have begun.
        Runnable all = () -> tasks.forEach(FutureTask::run);
        for (int i = 0; i < Math.min(tasks.size() - 1, HELPERS_PER_CALL); i++) {
            HELPERS.execute(all);
        }
        all.run();
        List<T> results = new ArrayList<>(tasks.size());
        try {
            for (FutureTask<T> task : tasks) {
                results.add(task.get());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException _) {
            // The results so far are valid.
        }
        return results;
    }
}
