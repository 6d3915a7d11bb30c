package io.ridgeline.engine.message;

import io.ridgeline.spi.storage.LogPosition;

/// Answers of a replica to the coordinator of an epoch.
public sealed interface ToCoordinator extends PartitionMessage {

    /// The replica's disk holds the coordinator's log up to `durableIndex`.
    ///
    /// @param endIndex the last index of the replica's log, whether it matches or not
    /// @param damaged whether some of its entries wait for repair, or its node lacks an ancestor
    record ReplicateWriteAck(Header header, long durableIndex, long endIndex, boolean damaged)
            implements ToCoordinator {
        /// Creates the acknowledgement of an undamaged replica.
        public ReplicateWriteAck(Header header, long durableIndex, long endIndex) {
            this(header, durableIndex, endIndex, false);
        }
    }

    /// The replica does not have the entry before the first one that was sent.
    ///
    /// @param previousIndex the index of that entry
    /// @param last the end of the replica's log
    /// @param conflictIndex the first index of the epoch that the replica has in its place, or one
    ///   more than the last index
    record ReplicateRefusal(Header header, long previousIndex, LogPosition last, long conflictIndex)
            implements ToCoordinator {}

    /// The replica is still in the coordinator's epoch, as of this round.
    record RoundAnswer(Header header, long round) implements ToCoordinator {}

    /// The replica is in the coordinator's epoch, and its ceiling covers the horizon of this round.
    record HorizonGrant(Header header, long round) implements ToCoordinator {}

    /// The layout wants the partition on other nodes. May this replica be removed? Answered by
    /// [FromCoordinator.RemovalConsent], or not at all.
    record RemovalRequest(Header header) implements ToCoordinator {}

    /// Refuses a message of a lower epoch or an older history. The header has the current ones. It
    /// also goes to candidates and replicas that are behind.
    ///
    /// @param refusedEpoch the epoch of the refused message
    record Superseded(Header header, long refusedEpoch) implements ToCoordinator {}
}
