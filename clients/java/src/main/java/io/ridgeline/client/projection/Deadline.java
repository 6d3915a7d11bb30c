package io.ridgeline.client.projection;

import java.time.Duration;

/// The end of a wait that looks again and again. For one thread.
final class Deadline {
    private static final long PAUSE_MILLIS_MAX = 200;

    private final Duration timeout;
    private final long beganNanos = System.nanoTime();
    private long pauseMillis = 5;

    /// @throws IllegalArgumentException unless the timeout is positive
    Deadline(Duration timeout) {
        if (timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("the timeout " + timeout + " is not positive");
        }
        this.timeout = timeout;
    }

    Duration timeout() {
        return timeout;
    }

    /// {@return the time that is left; at least a millisecond}
    Duration left() {
        Duration left = timeout.minusNanos(System.nanoTime() - beganNanos);
        return left.compareTo(Duration.ofMillis(1)) < 0 ? Duration.ofMillis(1) : left;
    }

    boolean isOver() {
        return Duration.ofNanos(System.nanoTime() - beganNanos).compareTo(timeout) >= 0;
    }

    /// Sleeps for a moment, and longer each time.
    ///
    /// @return false if the time is over
    boolean pause() {
        if (isOver()) {
            return false;
        }
        try {
            Thread.sleep(pauseMillis);
        } catch (InterruptedException e) {
            throw ProjectionException.interrupted();
        }
        pauseMillis = Math.min(PAUSE_MILLIS_MAX, pauseMillis + pauseMillis / 2);
        return true;
    }
}
