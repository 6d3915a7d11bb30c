package io.ridgeline.compatibility;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Polls until a condition holds. Awaitility is not in the jar of the CLI.
final class Await {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Duration INTERVAL = Duration.ofMillis(100);

    interface Attempt<T> {
        T run() throws IOException, InterruptedException;
    }

    private Await() {}

    /// {@return the first result that meets the condition, or the last one after the timeout}
    static <T> T until(Attempt<T> attempt, Predicate<T> condition)
            throws IOException, InterruptedException {
        long startedAt = System.nanoTime();
        T result = attempt.run();
        while (!condition.test(result) && System.nanoTime() - startedAt < TIMEOUT.toNanos()) {
            LockSupport.parkNanos(INTERVAL.toNanos());
            result = attempt.run();
        }
        return result;
    }
}
