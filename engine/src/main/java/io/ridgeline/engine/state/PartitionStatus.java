package io.ridgeline.engine.state;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The state of a partition on this node, for operators.
///
/// @param voter whether the replica here votes, and will after any restart. If not, its disk counts
///   as lost
/// @param lastSequence the last confirmed sequence; −1 if there is none
/// @param nextSequence the number of events in the log, confirmed or not
/// @param logVersion the version that the log uses; 0 before the first configuration entry
/// @param pendingWrites the number of writes that are ordered here but not confirmed
/// @param damagedEntries the number of entries that wait for repair
/// @param replicas the members that the log names, sorted; at the coordinator, also the learners
/// @param stopReason empty unless the role is [Role#STOPPED]
/// @param forks the last-resort recoveries, oldest first
/// @param fenced whether the replica has stopped because the partition was recovered without it
/// @param contestedAfter if a recovery without loss has left nodes out that have not returned, the
///   last sequence that is certainly the same on them; otherwise null
/// @param planned whether it is the child of a split or merge whose parents still take its writes
/// @param end null unless the end of the partition is confirmed
public record PartitionStatus(
        PartitionId partition,
        Role role,
        long epoch,
        int history,
        @Nullable NodeId coordinator,
        boolean voter,
        UUID storageId,
        LogPosition last,
        long durableIndex,
        LogPosition watermark,
        long lastSequence,
        long nextSequence,
        QuorumInUse quorum,
        int logVersion,
        int pendingWrites,
        long damagedEntries,
        List<ReplicaStatus> replicas,
        String stopReason,
        List<Fork> forks,
        boolean fenced,
        @Nullable Long contestedAfter,
        boolean planned,
        @Nullable PartitionEnd end) {

    public PartitionStatus {
        replicas = List.copyOf(replicas);
    }

    /// A replica of the partition.
    ///
    /// @param member whether the log names it. If not, it is a learner, and counts towards no
    ///   quorum
    /// @param storageId the storage id that the log names; zeros if it names none
    /// @param alive whether messages of its node arrive here
    /// @param durableIndex the last index on its disk; −1 if this node does not coordinate
    /// @param lagEntries the number of entries that it lacks; −1 if this node does not coordinate
    /// @param degraded the reason why it is no intact copy; only the coordinator knows it
    /// @param copiesBucket whether its node copies the files of another one, and so has no entries
    ///   yet
    public record ReplicaStatus(
            NodeId node,
            boolean member,
            UUID storageId,
            boolean alive,
            long durableIndex,
            long lagEntries,
            Degradation degraded,
            boolean copiesBucket) {}

    /// The reason why a replica is no intact, up-to-date copy (R-RC-2).
    public enum Degradation {
        /// It is one.
        NONE,
        /// An operator has taken it out of service.
        DRAINED,
        /// Its node does not respond.
        SILENT,
        /// Its node responds, but it has not stored anything for seconds: the disk is full or has
        /// failed, or the replica has stopped.
        STALLED,
        /// It is new, has lost its data or was left out, and does not count until it has caught up.
        JOINING,
        /// Some of its entries cannot be read, and are being repaired.
        DAMAGED,
        /// It is far behind, and is catching up.
        BEHIND
    }
}
