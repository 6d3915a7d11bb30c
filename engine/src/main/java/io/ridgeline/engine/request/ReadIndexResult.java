package io.ridgeline.engine.request;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import org.jspecify.annotations.Nullable;

/// The result of a [ReadIndexRequest].
public sealed interface ReadIndexResult {

    /// {@return the partition}
    PartitionId partition();

    /// The read may be served up to a position.
    ///
    /// @param watermark the last position that [io.ridgeline.spi.storage.LogReader] queries may see
    /// @param lastSequence the last sequence up to there; −1 if there is none
    /// @param end set if the partition ends there, so that a linearizable read of its keys must
    ///   continue in the children (E5). Each node takes it from its own log
    record Ready(
            PartitionId partition,
            int history,
            LogPosition watermark,
            long lastSequence,
            @Nullable PartitionEnd end)
            implements ReadIndexResult {
        /// Creates the result of a partition that has not ended.
        public Ready(PartitionId partition, int history, LogPosition watermark, long lastSequence) {
            this(partition, history, watermark, lastSequence, null);
        }
    }

    /// Only the coordinator can tell. It is not known, or does not answer.
    record NotCoordinator(PartitionId partition, @Nullable NodeId coordinator, long epoch)
            implements ReadIndexResult {}

    /// The coordinator is in contact with fewer replicas than a write needs.
    record QuorumUnavailable(PartitionId partition, int needed, int reachable)
            implements ReadIndexResult {}

    /// The node has reached a limit.
    record Overloaded(PartitionId partition, String limit, long retryAfterNanos)
            implements ReadIndexResult {}

    /// The replica here did not catch up before the deadline.
    ///
    /// @param lastSequence its last confirmed sequence
    record TimedOut(PartitionId partition, long lastSequence, @Nullable NodeId coordinator)
            implements ReadIndexResult {}

    /// The caller's position belongs to another history of the partition.
    record OtherHistory(PartitionId partition, int history) implements ReadIndexResult {}

    /// The partition does not exist.
    record UnknownPartition(PartitionId partition) implements ReadIndexResult {}

    /// The replica on this node has stopped.
    record Stopped(PartitionId partition) implements ReadIndexResult {}

    /// A transaction over several keys has kept a key of the read locked.
    record Locked(PartitionId partition) implements ReadIndexResult {}
}
