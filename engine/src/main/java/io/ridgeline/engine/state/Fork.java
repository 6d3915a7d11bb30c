package io.ridgeline.engine.state;

import java.util.List;

/// The point at which a last-resort recovery (F2), or the start from a copy of the data (H20),
/// began a new history of a partition.
///
/// @param oldHistory the history that ended
/// @param newHistory the history that began
/// @param lastSequence the last sequence that is known to be the same event in both; −1 if there is
///   none. Later events of the recovered replica were kept, but others may have been confirmed in
///   their place
/// @param timeMillis the time of the recovery, in milliseconds since 1970. [For a copy][#isOfCopy],
///   the time up to which the copy has all events
/// @param reason the operator's explanation; may be empty. Two fixed texts mark copies
public record Fork(
        int oldHistory, int newHistory, long lastSequence, long timeMillis, String reason) {
    /// The start of 2026. Histories count the seconds from then on.
    private static final long ORIGIN_SECONDS = 1_767_225_600;

    /// Leaves room for further recoveries after one with a clock that was far ahead.
    private static final int SECONDS_MAX = 1_900_000_000;

    /// More than the members of a partition.
    private static final int RANKS = 16;

    /// The reasons of copies. They are stored, so they never change.
    private static final String COPY = "continued from a copy of the data";

    private static final String OLDER_COPY = "continued from an older copy of the data";

    /// {@return the fork at the end of a copy}
    ///
    /// @param isOlder whether the copy is known to lack later writes
    public static Fork ofCopy(
            int oldHistory, int newHistory, long lastSequence, long timeMillis, boolean isOlder) {
        return new Fork(
                oldHistory, newHistory, lastSequence, timeMillis, isOlder ? OLDER_COPY : COPY);
    }

    /// {@return whether a copy of the data has begun the new history}
    public boolean isOfCopy() {
        return reason.equals(COPY) || reason.equals(OLDER_COPY);
    }

    /// {@return false for a copy that may just have been moved}
    public boolean isLoss() {
        return !reason.equals(COPY);
    }

    /// {@return a time by which the new history had begun} For a copy, it is derived from the
    /// history's number, and is up to 16 seconds late.
    public long begunByMillis() {
        return isOfCopy()
                ? (ORIGIN_SECONDS + (newHistory / RANKS + 1L) * RANKS) * 1_000
                : timeMillis;
    }

    /// {@return a history above all known ones}
    ///
    /// It grows with the time, so that a survivor that was itself given up cannot return and fence
    /// its successor. It differs between members, so that one of two simultaneous recoveries wins.
    ///
    /// @param rank the place of this node among the members
    public static int nextHistory(int highestKnown, long timeMillis, int rank) {
        int seconds = Math.clamp(timeMillis / 1_000 - ORIGIN_SECONDS, 0, SECONDS_MAX);
        return Math.max(seconds, highestKnown + RANKS) / RANKS * RANKS + rank;
    }

    /// {@return the last sequence up to which positions of a history are valid in the current one;
    /// −1 if no forks lead from one to the other} (F4)
    ///
    /// @param forks all forks of the partition, oldest first
    public static long lastSharedSequence(List<Fork> forks, int history, int currentHistory) {
        long shared = Long.MAX_VALUE;
        int reached = history;
        for (Fork fork : forks) {
            if (fork.oldHistory == reached) {
                shared = Math.min(shared, fork.lastSequence);
                reached = fork.newHistory;
            }
        }
        return reached == currentHistory ? shared : -1;
    }
}
