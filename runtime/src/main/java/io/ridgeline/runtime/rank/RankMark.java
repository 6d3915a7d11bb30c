package io.ridgeline.runtime.rank;

/// A place from which [RankedEvents] can be counted.
///
/// @param count the number of those events up to the ordinal, and so the rank of the next one
/// @param ordinal that of the last of them; −1 if there is none
public record RankMark(long count, long ordinal) {
    /// The place before all events.
    public static final RankMark START = new RankMark(0, -1);

    /// The number of events between two stored marks. A reader counts half as many before its first
    /// event, on average.
    public static final int STORED_EVERY = 256;
}
