package io.ridgeline.client;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// Allows an action once in a period, by the clock of a client. Thread-safe.
final class Cooldown {
    private final InstantSource clock;
    private final Duration period;
    private @Nullable Instant last;

    Cooldown(InstantSource clock, Duration period) {
        this.clock = clock;
        this.period = period;
    }

    /// {@return whether the action may run now}
    synchronized boolean tryStart() {
        Instant now = clock.instant();
        if (last != null && Duration.between(last, now).abs().compareTo(period) < 0) {
            return false;
        }
        last = now;
        return true;
    }
}
