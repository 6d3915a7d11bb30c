package io.ridgeline.engine.timer;

/// The point from which a search finds all pending timers of a partition in one log: each is either
/// set after the sequence, or due in the minute or later (J3).
///
/// @param minute in minutes since 1970
/// @param lastMinute no timer up to the sequence is due after it
record TimerProgress(long sequence, long minute, long lastMinute) {
    /// Nothing is known, so the search reads all timers of the log.
    static final TimerProgress NONE = new TimerProgress(-1, Long.MAX_VALUE, -1);

    /// Leaves any other progress unchanged in [#earliest].
    static final TimerProgress END = new TimerProgress(Long.MAX_VALUE, Long.MAX_VALUE, -1);

    /// {@return the progress from which a search finds the timers of both}
    TimerProgress earliest(TimerProgress other) {
        return new TimerProgress(
                Math.min(sequence, other.sequence),
                Math.min(minute, other.minute),
                Math.max(lastMinute, other.lastMinute));
    }
}
