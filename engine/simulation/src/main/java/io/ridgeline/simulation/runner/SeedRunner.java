package io.ridgeline.simulation.runner;

import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.simulation.trace.Coverage;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Runs many seeds on several threads. The totals do not depend on the number of threads.
public final class SeedRunner {
    private record Running(Thread thread, long beganNanos) {}

    /// The number of failing seeds that are listed. All are counted.
    private static final int FAILURES_KEPT = 20;

    private final boolean fileStorage;
    private final Consumer<RunResult> onFailure;
    private final Coverage coverage = new Coverage();
    private final List<Long> failed = new ArrayList<>();
    private final SortedMap<Long, Running> running = new TreeMap<>();
    private long nextSeed;
    private long seeds;
    private long simulatedNanos;
    private long steps;
    private long hash;
    private int violations;

    /// @param fileStorage whether to run the storage plugin instead of the model
    /// @param onFailure called for each failing run, by one thread at a time
    public SeedRunner(boolean fileStorage, Consumer<RunResult> onFailure) {
        this.fileStorage = fileStorage;
        this.onFailure = onFailure;
    }

    /// Runs consecutive seeds.
    ///
    /// @param enough asked before each seed whether to stop
    public void run(long firstSeed, int jobs, BooleanSupplier enough) throws InterruptedException {
        nextSeed = firstSeed;
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < jobs; i++) {
            Thread thread = new Thread(() -> work(enough), "seeds-" + i);
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /// Reports seeds that run for longer than any healthy one, as no check inside the run can
    /// detect an endless loop.
    public void watch(long nanosMax, BiConsumer<Long, Thread> onStuck) {
        Thread watcher = new Thread(() -> reportStuckSeeds(nanosMax, onStuck), "watcher");
        watcher.setDaemon(true);
        watcher.start();
    }

    private void reportStuckSeeds(long nanosMax, BiConsumer<Long, Thread> onStuck) {
        while (true) {
            LockSupport.parkNanos(nanosMax / 10);
            synchronized (running) {
                running.forEach((seed, run) -> {
                    if (cpuNanos(run.thread()) - run.beganNanos() > nanosMax) {
                        onStuck.accept(seed, run.thread());
                    }
                });
            }
        }
    }

    /// Processor time, which does not advance while the machine is suspended.
    private static long cpuNanos(Thread thread) {
        return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId());
    }

    private void work(BooleanSupplier enough) {
        Thread self = Thread.currentThread();
        while (true) {
            long seed;
            synchronized (this) {
                if (enough.getAsBoolean()) {
                    return;
                }
                seed = nextSeed++;
                seeds++;
            }
            SimPlan plan = PlanGenerator.plan(seed, fileStorage);
            synchronized (running) {
                running.put(seed, new Running(self, cpuNanos(self)));
            }
            RunResult result = Simulation.run(plan);
            synchronized (running) {
                running.remove(seed);
            }
            add(seed, result);
        }
    }

    synchronized void add(long seed, RunResult result) {
        simulatedNanos += result.simulatedNanos();
        steps += result.steps();
        hash += SeededRandom.mix(result.hash() ^ SeededRandom.mix(seed));
        coverage.add(result.coverage());
        if (result.failure() != null) {
            violations++;
            if (failed.size() < FAILURES_KEPT) {
                failed.add(seed);
            }
            onFailure.accept(result);
        }
    }

    /// {@return the number of seeds begun}
    public synchronized long seeds() {
        return seeds;
    }

    /// {@return the total virtual time}
    public synchronized long simulatedNanos() {
        return simulatedNanos;
    }

    /// {@return the total number of events}
    public synchronized long steps() {
        return steps;
    }

    /// {@return the hash over all runs, independent of their order}
    public synchronized long hash() {
        return hash;
    }

    /// {@return the number of seeds that failed}
    public synchronized int violations() {
        return violations;
    }

    /// {@return the first seeds that failed}
    public synchronized List<Long> failed() {
        return List.copyOf(failed);
    }

    /// {@return the total counts of events}
    public Coverage coverage() {
        return coverage;
    }
}
