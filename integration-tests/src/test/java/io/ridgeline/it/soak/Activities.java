package io.ridgeline.it.soak;

import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.RefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Repeats steps on threads of their own, and collects their failures.
final class Activities implements AutoCloseable {
    /// The longest time for which faults may keep a step from succeeding.
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Random seeds;
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final Map<String, Long> steps = new ConcurrentSkipListMap<>();
    private final CountDownLatch finishing = new CountDownLatch(1);

    /// One repetition of an activity.
    interface Step {
        void run(Random random) throws Exception;
    }

    Activities(Random seeds) {
        this.seeds = seeds;
    }

    /// Runs a step again and again, with random pauses of the given mean.
    void repeat(String name, Duration pause, Step step) {
        Random random = new Random(seeds.nextLong());
        threads.add(
                Thread.ofPlatform()
                        .daemon()
                        .name(name)
                        .start(() -> {
                            try {
                                do {
                                    step.run(random);
                                    steps.merge(name, 1L, Long::sum);
                                } while (!finishing.await(
                                        (long) (pause.toNanos() * (0.5 + random.nextDouble())),
                                        TimeUnit.NANOSECONDS));
                            } catch (Exception | AssertionError e) {
                                fail(name, e);
                            }
                        }));
    }

    /// Records a failure, which ends the test at its next check.
    void fail(String name, Throwable failure) {
        failures.add(new AssertionError(name + " failed: " + failure, failure));
        System.out.println("soak: " + name + " failed: " + failure);
    }

    /// Repeats a call while it fails in a way that a fault explains. Any other error is a defect.
    static <T> T persistently(Callable<T> call) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return call.call();
            } catch (RefusedException | IndeterminateException | IOException e) {
                if (System.nanoTime() - end > 0) {
                    throw new AssertionError("no success within " + PATIENCE + ": " + e, e);
                }
                TimeUnit.MILLISECONDS.sleep(250);
            }
        }
    }

    /// Waits until a condition holds.
    static void await(String description, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!persistently(condition)) {
            if (System.nanoTime() - end > 0) {
                throw new AssertionError("waited " + PATIENCE + " for " + description);
            }
            TimeUnit.MILLISECONDS.sleep(500);
        }
    }

    void requireNoFailure() {
        Throwable first = failures.peek();
        if (first != null) {
            AssertionError error = new AssertionError(first.getMessage(), first);
            failures.stream().skip(1).limit(5).forEach(error::addSuppressed);
            throw error;
        }
    }

    /// Lets each activity complete its step, and ends it.
    ///
    /// @return the number of steps of each activity
    Map<String, Long> finish() throws InterruptedException {
        finishing.countDown();
        for (Thread thread : threads) {
            if (!thread.join(PATIENCE.multipliedBy(2))) {
                throw new AssertionError(
                        thread.getName() + " does not end: " + List.of(thread.getStackTrace()));
            }
        }
        requireNoFailure();
        return steps;
    }

    @Override
    public void close() {
        finishing.countDown();
        threads.forEach(Thread::interrupt);
    }
}
