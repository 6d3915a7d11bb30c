package io.ridgeline.cli.webhook;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The pause of all requests while a receiver is unavailable. Thread-safe.
public final class ReceiverBackoff {
    private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final long RETRY_AFTER_NANOS_MAX = TimeUnit.MINUTES.toNanos(15);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final LongSupplier clock;
    private long untilNanos;
    private long nextWarningNanos;

    /// Doubles with each pause; 0 while the receiver is available.
    private long stepNanos;

    private boolean hasWarned;

    /// @param clock monotonic, in nanoseconds
    public ReceiverBackoff(LongSupplier clock) {
        this.clock = clock;
        untilNanos = clock.getAsLong();
        nextWarningNanos = untilNanos;
    }

    /// Begins or extends a pause.
    ///
    /// @param retryAfter the receiver's wish; null for exponential backoff with jitter
    /// @return whether a warning is due, which is at most once a minute
    public synchronized boolean pause(@Nullable Duration retryAfter) {
        long now = clock.getAsLong();
        // Requests that fail together count once.
        if (stepNanos == 0 || now - untilNanos >= 0) {
            stepNanos = Math.clamp(2 * stepNanos, FIRST_NANOS, LONGEST_NANOS);
        }
        long nanos =
                retryAfter == null
                        ? ThreadLocalRandom.current().nextLong(stepNanos * 3 / 4, stepNanos)
                        : Math.clamp(
                                TimeUnit.NANOSECONDS.convert(retryAfter),
                                FIRST_NANOS,
                                RETRY_AFTER_NANOS_MAX);
        untilNanos = now + Math.max(nanos, untilNanos - now);
        if (now - nextWarningNanos < 0) {
            return false;
        }
        nextWarningNanos = now + WARNING_NANOS;
        hasWarned = true;
        return true;
    }

    /// Makes the next pause short again. A running pause stays.
    ///
    /// @return whether a warning was due since the last reset
    public synchronized boolean reset() {
        boolean had = hasWarned;
        hasWarned = false;
        stepNanos = 0;
        return had;
    }

    /// {@return whether the pause has ended within a limit}
    public boolean await(Duration limit) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(Math.min(remainingNanos(), limit.toNanos()));
        return remainingNanos() == 0;
    }

    synchronized long remainingNanos() {
        return Math.max(0, untilNanos - clock.getAsLong());
    }
}
