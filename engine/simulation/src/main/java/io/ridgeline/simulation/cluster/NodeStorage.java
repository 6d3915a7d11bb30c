package io.ridgeline.simulation.cluster;

import io.ridgeline.simulation.checker.DurableState;
import io.ridgeline.simulation.checker.PrefixHashes;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogReader;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The disk of a node, and the log bucket that the running process has opened on it. It is either a
/// model or the real storage plugin on a simulated disk.
public interface NodeStorage extends PrefixHashes {

    /// Opens the bucket for a new process, and recovers its logs.
    LogBucket open();

    /// {@return the reader of a partition, or null if no process has opened its log}
    @Nullable LogReader reader(PartitionId partition);

    /// The process has ended. Its unsynced writes stay in the page cache.
    void onProcessEnd();

    /// Begins a sync of everything written so far.
    ///
    /// @return the mark to pass to [#completeSync]
    int startSync();

    /// Completes a sync.
    void completeSync(int mark);

    /// Begins and completes a sync.
    void sync();

    /// {@return whether there are unsynced writes}
    boolean isDirty();

    /// Does background work.
    ///
    /// @return whether there is more to do
    boolean maintain();

    /// Closes the bucket, as a planned stop does.
    void close();

    /// Simulates a power failure, which loses unsynced writes.
    void losePower();

    /// Replaces the disk with an empty one.
    void wipe();

    /// Makes the next sync fail, or cancels that.
    void failNextSync(boolean fail);

    /// {@return whether the next sync will fail}
    boolean isSyncFailurePending();

    /// Sets whether the disk has no space left for client writes.
    void setFull(boolean full);

    /// Makes the lookups of some streams count as reads from the disk. Only the model does that.
    default void setColdStreams(Predicate<StreamKey> streams) {}

    /// Flips bits in an entry.
    ///
    /// @param place the position in the log, from 0 to 1
    /// @param confirmedOnly whether to damage only entries that the saved watermark covers
    /// @return the damaged index; 0 if there is none
    long damage(PartitionId partition, double place, boolean confirmedOnly);

    /// Flips bits in one of the two copies of a hard state.
    ///
    /// @return whether both copies are damaged now
    boolean damageHardState(PartitionId partition, boolean first);

    /// Loses the saved watermark.
    void damageWatermark(PartitionId partition);

    /// {@return the saved watermark, which a restarted process finds; the largest number if it is
    /// unknown}
    long savedWatermark(PartitionId partition);

    /// {@return whether any part of a replica is damaged}
    boolean isDamaged(PartitionId partition);

    /// {@return whether an entry of a replica is damaged}
    boolean isDamaged(PartitionId partition, long index);

    /// {@return the saved start time of the latest process; 0 if there is none}
    long startedAt();

    /// Saves the start time of a process.
    void saveStartedAt(long millis);

    /// The result of [#copyFrom].
    enum CopyState {
        UNFINISHED,
        INSTALLED,
        /// The source cannot be copied.
        REFUSED
    }

    /// Does a part of copying the bucket of a running node of the same kind into this one, which
    /// has no logs. A new process continues or begins anew.
    CopyState copyFrom(NodeId name, NodeStorage source);

    /// Deletes an unfinished copy, if there is one.
    void discardCopy();

    /// Saves an image of the disk for [#restoreImage].
    void takeImage();

    /// Restores the saved image of the disk.
    void restoreImage();

    /// {@return the state that a power failure would leave, or null if this storage cannot tell}
    @Nullable DurableState durableState();

    /// {@return the number of replicas that were blank when the bucket was opened}
    int blankReplicas();

    /// {@return the number of power failures that kept only a part of the unsynced writes}
    int tornWrites();
}
