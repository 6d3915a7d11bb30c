package io.ridgeline.runtime.time;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;

/// The time of day by which a node dates and ages its data. Timeouts and leases use the monotonic
/// clock instead. Certificates, tokens, traces and the deadlines of callers use that of the system,
/// since other programs share them.
///
/// @param isTrusted whether a jump ahead is time that has passed. Otherwise, retention waits until
///   an operator confirms it
public record WallClock(InstantSource source, boolean isTrusted) {
    /// The clock of the operating system, which may be wrong.
    public static final WallClock SYSTEM = new WallClock(InstantSource.system(), false);

    /// {@return the milliseconds since 1970}
    public long millis() {
        return source.millis();
    }

    /// {@return [#millis] in microseconds, the form in which events are dated}
    public long micros() {
        return millis() * 1_000;
    }

    /// {@return the microseconds since 1970, with all the precision of the source}
    long preciseMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, source.instant());
    }
}
