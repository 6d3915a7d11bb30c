package io.ridgeline.api.forms;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;

/// Formats the times of events.
public final class IsoTimes {
    /// The beginning of the year 10,000, from which on the two formats of the JDK may differ.
    private static final long SECONDS_END = 253_402_300_800L;

    private IsoTimes() {}

    /// {@return the same text as [Instant#toString]} That method goes through a general formatter,
    /// which takes several times as long.
    public static String format(Instant time) {
        long seconds = time.getEpochSecond();
        if (seconds < 0 || seconds >= SECONDS_END || (time.getNano() == 0 && seconds % 60 == 0)) {
            // A local time leaves out the seconds of a whole minute.
            return time.toString();
        }
        return LocalDateTime.ofEpochSecond(seconds, time.getNano(), ZoneOffset.UTC) + "Z";
    }
}
