package io.ridgeline.runtime.retention;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Distrusts the wall clock for a while after it has jumped ahead, since a wrong year would expire
/// every event. For one thread.
final class WallClockGuard {
    private static final Logger LOG = Logger.getLogger(WallClockGuard.class);
    private static final Duration JUMP_MIN = Duration.ofMinutes(10);
    private static final Duration DISTRUST = Duration.ofHours(24);

    /// The wall clock minus the monotonic one, in milliseconds, as last trusted; null at first.
    private @Nullable Long offsetMillis;

    private @Nullable Long jumpedAtNanos;

    /// {@return the time in microseconds since 1970; empty while it may be wrong}
    OptionalLong micros(long wallMillis, long nowNanos) {
        long offset = wallMillis - TimeUnit.NANOSECONDS.toMillis(nowNanos);
        if (offsetMillis != null && offset - offsetMillis > JUMP_MIN.toMillis()) {
            if (jumpedAtNanos == null) {
                jumpedAtNanos = nowNanos;
                LOG.warnf(
                        "the clock has jumped ahead by %d minutes, so retention by age pauses for a day; correct the clock, or restart this node if it is right",
                        TimeUnit.MILLISECONDS.toMinutes(offset - offsetMillis));
            }
            if (nowNanos - jumpedAtNanos < DISTRUST.toNanos()) {
                return OptionalLong.empty();
            }
        }
        offsetMillis = offset;
        jumpedAtNanos = null;
        return OptionalLong.of(TimeUnit.MILLISECONDS.toMicros(wallMillis));
    }
}
