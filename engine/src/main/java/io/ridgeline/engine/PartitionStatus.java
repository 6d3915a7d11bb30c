package io.ridgeline.engine;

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
/// @param write the write quorum W in the log; 0 before the first configuration entry
/// @param takeover the takeover quorum T in the log
/// @param logVersion the version that the log uses; 0 before the first configuration entry
/// @param pendingWrites the number of writes that are ordered here but not confirmed
/// @param damagedEntries the number of entries that wait for repair
/// @param replicas the members that the log names, sorted; at the coordinator, also the learners
/// @param stopReason empty unless the role is [Role#STOPPED]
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
        int write,
        int takeover,
        int logVersion,
        int pendingWrites,
        long damagedEntries,
        List<ReplicaStatus> replicas,
        String stopReason) {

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
    /// @param degraded whether it lags behind and has to catch up
    public record ReplicaStatus(
            NodeId node,
            boolean member,
            UUID storageId,
            boolean alive,
            long durableIndex,
            long lagEntries,
            boolean degraded) {}
}
