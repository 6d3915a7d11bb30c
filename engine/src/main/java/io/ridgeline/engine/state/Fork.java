package io.ridgeline.engine.state;

import java.util.List;

/// The point at which a last-resort recovery began a new history of a partition (F2).
///
/// @param oldHistory the history that ended
/// @param newHistory the history that began
/// @param lastSequence the last sequence that is known to be the same event in both; −1 if there is
///   none. Later events of the recovered replica were kept, but others may have been confirmed in
///   their place
/// @param timeMillis the time of the recovery, in milliseconds since 1970
/// @param reason the operator's explanation; may be empty
public record Fork(
        int oldHistory, int newHistory, long lastSequence, long timeMillis, String reason) {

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
