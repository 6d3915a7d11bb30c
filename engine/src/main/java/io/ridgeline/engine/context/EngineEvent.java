package io.ridgeline.engine.context;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.Role;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.quorum.Quorum;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An event for logs, metrics and tests: a change of state or a refusal, never a single write.
public sealed interface EngineEvent {

    /// {@return the partition; null if the event concerns the whole node}
    @Nullable PartitionId partition();

    /// A replica has another role.
    record RoleChanged(PartitionId partition, long epoch, Role role, @Nullable NodeId coordinator)
            implements EngineEvent {}

    /// A replica asks the others whether the coordinator is gone.
    record PollStarted(PartitionId partition, long promisedEpoch) implements EngineEvent {}

    /// A replica whose log is far behind has asked another one to take over.
    record PollHandover(PartitionId partition, NodeId to) implements EngineEvent {}

    /// A replica has become a candidate and asks for promises.
    record TakeoverStarted(PartitionId partition, long epoch, String reason)
            implements EngineEvent {}

    /// A candidate has given up.
    record TakeoverFailed(PartitionId partition, long epoch, String reason)
            implements EngineEvent {}

    /// A replica has promised an epoch.
    record Promised(PartitionId partition, long epoch, NodeId to) implements EngineEvent {}

    /// A candidate has copied the best log.
    record LogAdopted(PartitionId partition, long epoch, NodeId from, long lastIndex)
            implements EngineEvent {}

    /// The first entry of an epoch is confirmed, and with it all entries before it.
    ///
    /// @param inheritedEntries the number of earlier entries that were not known to be confirmed
    record EpochConfirmed(PartitionId partition, long epoch, long index, long inheritedEntries)
            implements EngineEvent {}

    /// A coordinator or candidate has learned of a higher epoch and steps down.
    ///
    /// @param pendingWrites the number of writes whose outcome the next coordinator decides
    record Deposed(PartitionId partition, long epoch, long byEpoch, int pendingWrites)
            implements EngineEvent {}

    /// Unconfirmed entries were replaced by those of a coordinator.
    record EntriesDropped(PartitionId partition, long epoch, long firstIndex, long count)
            implements EngineEvent {}

    /// The outcome of a write became known after its coordinator was deposed.
    record OutcomeLearned(PartitionId partition, long index, boolean confirmed)
            implements EngineEvent {}

    /// A replica has started or stopped to lag behind.
    record DegradedChanged(PartitionId partition, NodeId replica, boolean degraded)
            implements EngineEvent {}

    /// A replica requests entries that it lacks.
    record CatchUpStarted(PartitionId partition, NodeId source, long firstIndex)
            implements EngineEvent {}

    /// A write was buffered until the entries before it arrive.
    record WriteBuffered(PartitionId partition, long previousIndex) implements EngineEvent {}

    /// Buffered writes were dropped.
    record BufferDropped(PartitionId partition, int writes, String reason) implements EngineEvent {}

    /// Unacknowledged entries are sent again.
    record Resent(PartitionId partition, NodeId to, long firstIndex) implements EngineEvent {}

    /// A replica that had lost its memory was readmitted.
    record Readmitted(PartitionId partition, NodeId replica, UUID storageId)
            implements EngineEvent {}

    /// The log names other members from now on.
    record MembersChanged(PartitionId partition, List<NodeId> members) implements EngineEvent {}

    /// The replica on this node was deleted: the partition has moved, or it is copied anew.
    record ReplicaRemoved(PartitionId partition) implements EngineEvent {}

    /// An operator has taken a replica out of service, or brought it back.
    record ReplicaChanged(
            PartitionId partition, NodeId replica, AdminCommand.ChangeReplica.Action action)
            implements EngineEvent {}

    /// Smaller quorums are confirmed, because members are silent.
    record QuorumAdapted(PartitionId partition, Quorum quorum, List<NodeId> silent)
            implements EngineEvent {}

    /// An operator has begun a new history with the replica on this node.
    record Recovered(PartitionId partition, Fork fork) implements EngineEvent {}

    /// The replica on this node has stopped, because the partition was recovered without it.
    record Fenced(PartitionId partition) implements EngineEvent {}

    /// The replica on this node has stopped, because both halves of the partition were recovered.
    record RivalFound(PartitionId partition) implements EngineEvent {}

    /// The replica on this node has lost its memory.
    record BecameBlank(PartitionId partition, String reason) implements EngineEvent {}

    /// Entries of an unreplicated partition cannot be read, and it continues without them.
    ///
    /// @param history the new history of the partition
    record GaveUp(PartitionId partition, int history, long events, String reason)
            implements EngineEvent {}

    /// The replica on this node votes again.
    record BecameVoter(PartitionId partition) implements EngineEvent {}

    /// A damaged entry was restored.
    record Repaired(PartitionId partition, long index) implements EngineEvent {}

    /// Damaged entries were found.
    record Damaged(PartitionId partition, long firstIndex, long lastIndex) implements EngineEvent {}

    /// A coordinator has lost or regained contact with a write quorum.
    record QuorumChanged(PartitionId partition, long epoch, boolean available)
            implements EngineEvent {}

    /// New quorums are confirmed.
    record QuorumSet(PartitionId partition, int write, int takeover) implements EngineEvent {}

    /// An event is hidden from readers from now on.
    record Skipped(PartitionId partition, long sequence) implements EngineEvent {}

    /// The restore of the partition from a backup has begun, or is finished.
    record RestoreChanged(PartitionId partition, boolean finished) implements EngineEvent {}

    /// The end of a partition is confirmed.
    record Ended(PartitionId partition, List<PartitionId> children) implements EngineEvent {}

    /// A partition could not end, because keys stayed locked or the disk is full. It tries again.
    record EndPostponed(PartitionId partition) implements EngineEvent {}

    /// A child owns its slots. Reported once by each process, whether or not it has a replica, and
    /// after the same event of its parents.
    record Begun(PartitionId partition) implements EngineEvent {}

    /// The log uses a newer version from now on.
    record LogVersionRaised(PartitionId partition, int version) implements EngineEvent {}

    /// The configured quorum differs from the one in the log, which counts.
    record ConfigurationDiffers(PartitionId partition, String configured, String logged)
            implements EngineEvent {}

    /// A transfer has reached another step.
    record Transfer(PartitionId partition, long epoch, NodeId target, Step step)
            implements EngineEvent {
        /// The steps of a transfer.
        public enum Step {
            /// New writes are held.
            STARTED,
            /// The target may take over.
            CONSENTED,
            /// The target did not take over, and this node continues.
            RESUMED
        }
    }

    /// A message was refused.
    record MessageRefused(
            @Nullable PartitionId partition, NodeId from, String message, String reason)
            implements EngineEvent {}

    /// An append was forwarded to another node.
    record Forwarded(PartitionId partition, NodeId to, int hops) implements EngineEvent {}

    /// A repeated append got the result of the first one.
    record DuplicateAnswered(PartitionId partition, long firstSequence) implements EngineEvent {}

    /// The coordinator has ordered a transaction that sets a timer.
    record TimerSet(PartitionId partition, long lastSequence) implements EngineEvent {}

    /// The log has got the first event of a stream whose partition key is not its name.
    record KeyedStreamBegun(PartitionId partition, String stream) implements EngineEvent {}

    /// A node is alive again, or silent.
    record PeerChanged(NodeId node, boolean alive) implements EngineEvent {
        @Override
        public @Nullable PartitionId partition() {
            return null;
        }
    }

    /// The disk has failed, which stops all partitions of the shard.
    record StorageFailed(String reason) implements EngineEvent {
        @Override
        public @Nullable PartitionId partition() {
            return null;
        }
    }

    /// A newer incarnation of this node exists, so this one stops.
    record Outdated(long startedAt, long newerStartedAt) implements EngineEvent {
        @Override
        public @Nullable PartitionId partition() {
            return null;
        }
    }

    /// The event loop was paused.
    record Paused(long nanos) implements EngineEvent {
        @Override
        public @Nullable PartitionId partition() {
            return null;
        }
    }

    /// An error in the engine has stopped the partition.
    record Violation(PartitionId partition, Throwable cause) implements EngineEvent {}

    /// A key has been locked for long, so its driver may be gone. The node must ask for the outcome
    /// (T7). Repeated while the lock lasts.
    record LockOverdue(PartitionId partition, KeyLock lock) implements EngineEvent {}
}
