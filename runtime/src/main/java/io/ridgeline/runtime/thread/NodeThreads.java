package io.ridgeline.runtime.thread;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/// The threads of a node's features, which end when it stops. Thread-safe.
public final class NodeThreads {
    private final List<TimerThread> timers = new CopyOnWriteArrayList<>();
    private final List<TimerThread> lastingTimers = new CopyOnWriteArrayList<>();
    private final List<ExecutorService> queues = new CopyOnWriteArrayList<>();
    private final List<ExecutorService> pools = new CopyOnWriteArrayList<>();
    private volatile boolean areTimersStopped;

    /// {@return a timer that stops as soon as the node begins to stop}
    public TimerThread timer(String name) {
        TimerThread timer = new TimerThread(name);
        timers.add(timer);
        if (areTimersStopped) {
            timer.stop();
        }
        return timer;
    }

    /// {@return a timer that works until the node has stopped}
    public TimerThread lastingTimer(String name) {
        TimerThread timer = new TimerThread(name);
        lastingTimers.add(timer);
        return timer;
    }

    /// {@return an executor that runs its tasks in order, until the node has stopped} It has a
    /// thread only while there is work.
    public Executor queue(String name, int queuedMax) {
        ExecutorService queue = Threads.queue(name, queuedMax);
        queues.add(queue);
        return queue;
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
        areTimersStopped = true;
        timers.forEach(TimerThread::stop);
    }

    /// Stops all pools, and gives each a second to finish its tasks.
    public void stopPools() {
        pools.forEach(ExecutorService::shutdown);
        pools.forEach(NodeThreads::awaitEnd);
    }

    /// Ends all timers and queues, and gives them a second together to finish their tasks. Does not
    /// interrupt a task, which would close the file that it is using.
    public void end() {
        queues.forEach(ExecutorService::shutdown);
        List<ExecutorService> all = new ArrayList<>(queues);
        timers.forEach(timer -> all.add(timer.end()));
        lastingTimers.forEach(timer -> all.add(timer.end()));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        try {
            for (ExecutorService each : all) {
                boolean _ =
                        each.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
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
