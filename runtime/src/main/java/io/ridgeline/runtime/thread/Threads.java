package io.ridgeline.runtime.thread;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Creates threads that end by themselves. [NodeThreads] has those that end with the node.
///
/// All are platform threads, because the storage must not be called from a virtual thread (decision
/// 20). Their names begin with `ridgeline-`.
public final class Threads {
    static final String PREFIX = "ridgeline-";

    private Threads() {}

    /// {@return a started daemon thread}
    public static Thread start(String name, Runnable task) {
        return named(name).daemon().start(task);
    }

    /// {@return a thread that keeps the process alive once it is started}
    public static Thread unstarted(String name, Runnable task) {
        return named(name).daemon(false).unstarted(task);
    }

    /// {@return an executor that runs its tasks in order, and has a thread only while there is
    /// work}
    static ExecutorService queue(String name, int queuedMax) {
        return new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(queuedMax),
                named(name).daemon().factory());
    }

    /// {@return an executor that runs several tasks at once, and has threads only while there is
    /// work} Its user must shut it down.
    public static ExecutorService workers(String name, int threads, int queuedMax) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(
                        threads,
                        threads,
                        1,
                        TimeUnit.MINUTES,
                        new LinkedBlockingQueue<>(queuedMax),
                        named(name).daemon().factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /// {@return a pool for the tasks of one call, which closes it}
    public static ExecutorService pool(String name, int threads) {
        return Executors.newFixedThreadPool(threads, named(name).daemon().factory());
    }

    static Thread.Builder.OfPlatform named(String name) {
        return Thread.ofPlatform().name(PREFIX + name);
    }
}
