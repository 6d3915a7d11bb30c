package io.ridgeline.engine.command;

import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/// A command of an operator, to the coordinator of a partition unless it says otherwise.
public sealed interface AdminCommand {

    /// {@return the partition}
    PartitionId partition();

    /// {@return the receiver of the result; called exactly once on the shard's thread, and must not
    /// call the shard}
    Consumer<CommandResult> reply();

    /// Makes another replica the coordinator.
    ///
    /// @param target a replica of the partition
    /// @param forced whether the target takes over even if it has not caught up. On the target
    ///   itself, this replaces the coordinator's consent
    record TransferCoordinator(
            PartitionId partition, NodeId target, boolean forced, Consumer<CommandResult> reply)
            implements AdminCommand {}

    /// Changes the write and takeover quorums, by a configuration entry.
    ///
    /// @param dryRun whether to check the command without executing it
    record ChangeQuorum(
            PartitionId partition,
            int write,
            int takeover,
            boolean dryRun,
            Consumer<CommandResult> reply)
            implements AdminCommand {}

    /// Hides an event from readers, by a configuration entry.
    ///
    /// @param reason kept with the event; may be empty
    record SkipEvent(
            PartitionId partition, long sequence, String reason, Consumer<CommandResult> reply)
            implements AdminCommand {}

    /// Lets the log use the newest version. Afterwards, no member can go back to an earlier
    /// release.
    record FinishUpgrade(PartitionId partition, Consumer<CommandResult> reply)
            implements AdminCommand {}

    /// Takes a replica out of service or brings it back, by a configuration entry.
    ///
    /// @param dryRun whether to check the command without executing it
    record ChangeReplica(
            PartitionId partition,
            NodeId node,
            Action action,
            boolean dryRun,
            Consumer<CommandResult> reply)
            implements AdminCommand {
        /// The change.
        public enum Action {
            /// The replica stops voting and serving reads.
            DRAIN,
            /// A drained replica is readmitted once it has caught up.
            RETURN,
            /// The replica deletes its data, and copies the log anew.
            REBUILD
        }
    }

    /// Lets the replica on this node catch up at once, and without a rate limit.
    record SyncReplica(PartitionId partition, Consumer<CommandResult> reply)
            implements AdminCommand {}

    /// Continues a partition that has lost its quorum.
    sealed interface RecoveryCommand extends AdminCommand {
        /// {@return whether to check the command without executing it}
        boolean dryRun();
    }

    /// Lets this node take over with the members that answer, if they have every confirmed entry.
    record RecoverWithoutLoss(PartitionId partition, boolean dryRun, Consumer<CommandResult> reply)
            implements RecoveryCommand {}

    /// Continues a partition that has lost its quorum for good, with the log on this node alone.
    ///
    /// @param expectedLast the end of this log, as the operator has seen it
    /// @param timeMillis the current time, in milliseconds since 1970
    /// @param dryRun whether to check the command without executing it
    record Recover(
            PartitionId partition,
            LogPosition expectedLast,
            long timeMillis,
            String reason,
            boolean dryRun,
            Consumer<CommandResult> reply)
            implements RecoveryCommand {}

    /// Deletes the fenced replica on this node, so that it can join the recovered partition.
    ///
    /// @param expectedLast the end of this log, up to which the operator has exported it
    record Rejoin(PartitionId partition, LogPosition expectedLast, Consumer<CommandResult> reply)
            implements AdminCommand {}

    /// A step of restoring a partition from a backup. Each one can be repeated.
    sealed interface RestoreStep extends AdminCommand {}

    /// Reserves a partition without events for a restore, by a configuration entry.
    ///
    /// @param skipped the skipped events among those that will be restored
    /// @param dryRun whether to check the command without executing it
    record BeginRestore(
            PartitionId partition,
            Origin origin,
            SkippedEvents skipped,
            boolean dryRun,
            Consumer<CommandResult> reply)
            implements RestoreStep {}

    /// Appends transactions with the sequences and versions that they have.
    ///
    /// @param transactions at least one; the events before the first must be confirmed
    record RestoreTransactions(
            PartitionId partition,
            UUID restoreId,
            List<Transaction> transactions,
            Consumer<CommandResult> reply)
            implements RestoreStep {}

    /// Opens a restored partition to clients, by a configuration entry.
    record FinishRestore(PartitionId partition, UUID restoreId, Consumer<CommandResult> reply)
            implements RestoreStep {}
}
