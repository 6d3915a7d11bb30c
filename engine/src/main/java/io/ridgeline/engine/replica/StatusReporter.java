package io.ridgeline.engine.replica;

import io.ridgeline.engine.coordinator.Progress;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.LosslessRecovery;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.Promises;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// Describes a replica to readers and operators.
public final class StatusReporter {
    private final PartitionReplica replica;
    private final ReplicaHost host;
    private final ReplicaLog log;

    /// Reports the state that the replica has at each call.
    public StatusReporter(PartitionReplica replica) {
        this.replica = replica;
        this.host = replica.host;
        this.log = replica.log;
    }

    /// {@return the state of this replica for readers}
    public PartitionView view() {
        LogPosition watermark = log.watermark();
        long lastSequence = log.confirmedSequence();
        if (log.isSequenceUnsure()) {
            watermark = LogPosition.NONE;
            lastSequence = -1;
        }
        int history = log.promises().history();
        return new PartitionView(
                replica.coordinator(),
                replica.leadership.epoch(),
                history,
                watermark,
                lastSequence,
                replica.role().role(),
                log.isReadable()
                        && log.replicas().isInService()
                        && !replica.isFenced()
                        && replica.highestHistory() == history,
                log.memberships().skipped(),
                log.memberships().forks(),
                log.replicas().quorumInUse(),
                log.memberships().origin(),
                log.confirmedEnd(),
                log.memberships().isEmpty() ? 0 : log.memberships().latest().logVersion());
    }

    /// {@return the state of this replica for operators}
    public PartitionStatus status() {
        RoleState role = replica.role();
        Promises promises = log.promises();

        int logVersion = 0;
        SortedMap<NodeId, ReplicaStatus> statuses = new TreeMap<>();
        if (log.memberships().isEmpty() || replica.isCoordinating()) {
            for (NodeId node : log.replicas().placement().nodes()) {
                statuses.put(node, status(node, false, Member.NO_STORAGE));
            }
        }
        if (!log.memberships().isEmpty()) {
            Configuration configuration = log.memberships().latest();

            logVersion = configuration.logVersion();
            for (Member member : configuration.members()) {
                statuses.put(member.node(), status(member.node(), true, member.storageId()));
            }
        }
        LosslessRecovery contested = replica.rivals.contested();
        return new PartitionStatus(
                host.partition(),
                role.role(),
                promises.epoch(),
                promises.history(),
                replica.coordinator(),
                log.replicas().isPermanentVoter(),
                log.storageId(),
                log.last(),
                log.durableIndex(),
                log.watermark(),
                log.confirmedSequence(),
                log.nextSequence(),
                log.replicas().quorumInUse(),
                logVersion,
                role.pendingWrites(),
                log.repair().damagedEntries(),
                List.copyOf(statuses.values()),
                role.stopReason(),
                log.memberships().forks(),
                replica.isFenced(),
                contested == null ? null : contested.lastSharedSequence(),
                log.ancestry().isEmptyChild() && !host.hasBegun(host.partition()),
                log.confirmedEnd());
    }

    private ReplicaStatus status(NodeId node, boolean member, UUID storageId) {
        boolean self = node.equals(host.self());
        boolean alive = self || replica.detector.isAlive(node);
        Degradation degradation = replica.role().degradation(node);
        boolean isCopying = degradation == Degradation.JOINING && replica.detector.isCopying(node);
        long durable = -1;
        long lag = -1;

        if (replica.isCoordinating()) {
            Progress progress = replica.role().progress(node);
            // A node that copies the bucket has lost its acknowledged entries.
            durable =
                    self
                            ? log.durableIndex()
                            : progress == null || isCopying ? 0 : progress.acked();
            lag = log.lastIndex() - durable;
        }
        return new ReplicaStatus(
                node, member, storageId, alive, durable, lag, degradation, isCopying);
    }
}
