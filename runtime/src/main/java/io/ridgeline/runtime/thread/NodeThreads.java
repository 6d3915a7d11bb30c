package io.ridgeline.runtime.thread;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// The threads of a node's features, which end when it stops. Thread-safe.
public final class NodeThreads {
    private final List<TimerThread> timers = new CopyOnWriteArrayList<>();
    private final List<ExecutorService> pools = new CopyOnWriteArrayList<>();

    /// {@return a timer that stops as soon as the node begins to stop}
    public TimerThread timer(String name) {
        TimerThread timer = new TimerThread(name);
        timers.add(timer);
        return timer;
    }

    /// {@return a pool that works until the writes in progress are finished} Its user must limit
    /// its queue.
    public Executor pool(String name, int threads) {
        ExecutorService pool =
                Executors.newFixedThreadPool(
                        threads,
                        Thread.ofPlatform()
                                .daemon()
                                .name(Threads.PREFIX + name + "-", 0)
                                .factory());
        pools.add(pool);
        return pool;
    }

    /// Stops all timers. Does not wait for them, because the disk may be stalled.
    public void stopTimers() {
        timers.forEach(TimerThread::stop);
    }

    /// Stops all pools, and gives each a second to finish its tasks.
    public void stopPools() {
        pools.forEach(ExecutorService::shutdown);
        pools.forEach(NodeThreads::awaitEnd);
    }

    private static void awaitEnd(ExecutorService pool) {
        try {
            if (!pool.awaitTermination(1, TimeUnit.SECONDS)) {
                pool.shutdownNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            pool.shutdownNow();
        }
    }
}
