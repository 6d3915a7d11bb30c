package io.ridgeline.runtime.thread;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// A thread for delayed and repeated tasks, which it runs one at a time. Thread-safe.
public final class TimerThread implements Executor {
    private final ScheduledThreadPoolExecutor executor;

    TimerThread(String name) {
        executor = new ScheduledThreadPoolExecutor(1, Threads.named(name).daemon().factory());
        executor.setKeepAliveTime(1, TimeUnit.MINUTES);
        executor.allowCoreThreadTimeOut(true);
    }

    /// @throws RejectedExecutionException if the timer is stopped
    @Override
    public void execute(Runnable task) {
        executor.execute(task);
    }

    /// Runs a task once, unless the timer is stopped.
    public void schedule(Duration delay, Runnable task) {
        unlessStopped(() -> executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS));
    }

    /// Repeats a task until it throws, or the timer is stopped.
    ///
    /// @param pause the time between two runs
    public void repeat(Duration delay, Duration pause, Runnable task) {
        unlessStopped(() ->
                executor.scheduleWithFixedDelay(
                        task, delay.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS));
    }

    private static void unlessStopped(Supplier<ScheduledFuture<?>> scheduling) {
        try {
            ScheduledFuture<?> _ = scheduling.get();
        } catch (RejectedExecutionException _) {
            // The node is stopping.
        }
    }

    /// {@return whether it accepts no more tasks}
    public boolean isStopped() {
        return executor.isShutdown();
    }

    /// Does not interrupt a task, which would close the file that it is using.
    void stop() {
        executor.shutdown();
    }

    /// Stops, and drops the tasks that are not due yet.
    ///
    /// @return the executor, whose end can be awaited
    ExecutorService end() {
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.shutdown();
        return executor;
    }
}
