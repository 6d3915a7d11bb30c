package io.ridgeline.testkit.internal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// The end of a wait, on the monotonic clock.
public final class Deadline {
    private static final long POLL_MILLIS = 2;

    private final long beganNanos = System.nanoTime();
    private final long nanos;

    public Deadline(Duration timeout) {
        nanos = TimeUnit.NANOSECONDS.convert(timeout);
    }

    /// {@return whether the time is over}
    public boolean hasPassed() {
        return System.nanoTime() - beganNanos >= nanos;
    }

    /// Polls a condition, at least once.
    ///
    /// @return whether it became true in time
    /// @throws IllegalStateException if the thread is interrupted, whose status is kept
    public boolean await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (hasPassed()) {
                return false;
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while waiting for Ridgeline", e);
            }
        }
        return true;
    }
}
