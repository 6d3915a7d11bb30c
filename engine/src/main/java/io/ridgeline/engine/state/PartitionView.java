package io.ridgeline.engine.state;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The state of a partition on this node, for readers.
///
/// @param coordinator the coordinator, if it is known here
/// @param epoch the epoch of the coordinator, or the highest promised one
/// @param watermark the last confirmed position here; it never falls while the replica exists
/// @param lastSequence the last confirmed sequence; −1 if there is none
/// @param readable whether the replica serves reads; not while it is damaged, drained or fenced, or
///   lacks an ancestor
/// @param skipped the events for which readers get a placeholder
/// @param forks the last-resort recoveries, oldest first
/// @param origin null unless the partition was restored from a backup
/// @param end null unless the end of the partition is at or below the watermark
/// @param logVersion the version of the log; 0 if it is not known
public record PartitionView(
        @Nullable NodeId coordinator,
        long epoch,
        int history,
        LogPosition watermark,
        long lastSequence,
        Role role,
        boolean readable,
        SkippedEvents skipped,
        List<Fork> forks,
        QuorumInUse quorum,
        @Nullable Origin origin,
        @Nullable PartitionEnd end,
        int logVersion) {
    /// {@return the last sequence that readers see, which excludes the trims after the end}
    public long lastVisibleSequence() {
        return end == null ? lastSequence : end.lastSequence();
    }

    /// {@return whether a restore has begun, and is not known to be finished}
    public boolean isRestoring() {
        return origin != null && !origin.finished();
    }

    /// {@return the last sequence up to which positions of a cluster from which this one was
    /// restored are valid here; −1 for none}
    public long lastRestoredSequence(UUID original, int originalHistory) {
        return origin == null
                ? -1
                : Math.min(
                        origin.lastSharedSequence(original, originalHistory),
                        lastSharedSequence(0));
    }

    /// {@return the last sequence up to which positions of a history are valid here; −1 for none}
    public long lastSharedSequence(int otherHistory) {
        return Fork.lastSharedSequence(forks, otherHistory, history);
    }

    /// {@return the history that the last known loss has begun; 0 without one}
    public int historyOfLastLoss() {
        int reached = history;
        for (Fork fork : forks.reversed()) {
            if (fork.newHistory() == reached && !fork.isLoss()) {
                reached = fork.oldHistory();
            }
        }
        return reached;
    }

    /// {@return the time in milliseconds up to which this history has all events of an earlier one;
    /// −1 unless only copies lie between them}
    public long completeUntilMillis(int otherHistory) {
        long until = -1;
        int reached = history;
        for (Fork fork : forks.reversed()) {
            if (reached > otherHistory && fork.newHistory() == reached && fork.isOfCopy()) {
                until = until < 0 ? fork.timeMillis() : Math.min(until, fork.timeMillis());
                reached = fork.oldHistory();
            }
        }
        return reached == otherHistory ? until : -1;
    }

    /// {@return the state after the replica was removed from this node}
    public PartitionView removed() {
        return new PartitionView(
                null,
                epoch,
                history,
                watermark,
                lastSequence,
                Role.NONE,
                false,
                skipped,
                forks,
                quorum,
                origin,
                end,
                logVersion);
    }
}
