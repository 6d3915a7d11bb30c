package io.ridgeline.api.forms;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Converts times to and from the microseconds since 1970 of the API.
public final class Micros {
    private Micros() {}

    /// {@return the microseconds of a time, or the nearest number that fits}
    public static long of(Instant time) {
        return TimeUnit.MICROSECONDS.convert(
                Duration.ofSeconds(time.getEpochSecond(), time.getNano()));
    }

    public static Instant toInstant(long micros) {
        return Instant.ofEpochSecond(
                Math.floorDiv(micros, 1_000_000L), Math.floorMod(micros, 1_000_000L) * 1_000L);
    }

    /// {@return a time; empty for 0}
    public static Optional<Instant> toOptional(long micros) {
        return micros == 0 ? Optional.empty() : Optional.of(toInstant(micros));
    }
}
