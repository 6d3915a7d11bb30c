package io.ridgeline.runtime.monitoring;

import io.ridgeline.api.v1.PartitionDetails;
import io.ridgeline.api.v1.ReplicaLag;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.cluster.ZoneRisk;
import io.ridgeline.runtime.shard.EntrySizes;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Derives the lag and the problems of a partition from samples of its status. Not thread-safe.
final class PartitionMonitor {
    private final Duration stuckAfter;
    private final Timeline indexes = new Timeline();
    private final Timeline sequences = new Timeline();
    private final Map<NodeId, Trend> trends = new HashMap<>();

    /// The end of this log when the node of each replica was last alive, or else when it was first
    /// seen.
    private final Map<NodeId, Long> lastIndexWhileAlive = new HashMap<>();

    private PartitionStatus status;
    private long sampledAt;
    private long availableAt;

    /// The progress between two samples, as far as this node has coordinated it.
    ///
    /// @param caughtUpEntries the entries that lagging replicas have made up for
    record Growth(long events, long caughtUpEntries) {}

    /// The lag of a replica at one time, and whether it had failed to shrink by then.
    private record Trend(long entries, long atNanos, boolean isStuck) {}

    PartitionMonitor(PartitionStatus first, Duration stuckAfter, long nowNanos) {
        this.stuckAfter = stuckAfter;
        status = first;
        availableAt = nowNanos;
    }

    Growth update(PartitionStatus next, long nowNanos) {
        Growth growth =
                coordinates() && next.role() == Role.COORDINATING
                        ? new Growth(
                                Math.max(0, next.lastSequence() - status.lastSequence()),
                                caughtUp(next))
                        : new Growth(0, 0);
        status = next;
        sampledAt = nowNanos;
        indexes.add(status.last().index(), nowNanos);
        sequences.add(status.lastSequence(), nowNanos);
        if (isAvailable()) {
            availableAt = nowNanos;
        }
        Map<NodeId, Trend> before = Map.copyOf(trends);
        trends.clear();
        for (ReplicaStatus replica : status.replicas()) {
            lastIndexWhileAlive.merge(
                    replica.node(),
                    status.last().index(),
                    (old, now) -> replica.alive() ? now : Math.min(old, now));
            if (coordinates()
                    && replica.alive()
                    && !replica.copiesBucket()
                    && lagSeconds(replica) > 0) {
                trends.put(replica.node(), trend(before.get(replica.node()), replica.lagEntries()));
            }
        }
        return growth;
    }

    private Trend trend(@Nullable Trend old, long entries) {
        if (old == null) {
            return new Trend(entries, sampledAt, false);
        }
        return sampledAt - old.atNanos() < stuckAfter.toNanos()
                ? old
                : new Trend(entries, sampledAt, entries >= old.entries());
    }

    private long caughtUp(PartitionStatus next) {
        long entries = 0;
        for (ReplicaStatus old : status.replicas()) {
            // Until a replica has answered, its position is unknown.
            if (old.durableIndex() > 0 && lagSeconds(old) > 0) {
                entries +=
                        next.replicas().stream()
                                .filter(now -> now.node().equals(old.node()))
                                .mapToLong(now ->
                                        Math.clamp(
                                                now.durableIndex() - old.durableIndex(),
                                                0,
                                                old.lagEntries()))
                                .sum();
            }
        }
        return entries;
    }

    private boolean coordinates() {
        return status.role() == Role.COORDINATING;
    }

    private boolean isAvailable() {
        List<ReplicaStatus> replicas = status.replicas();
        return coordinates()
                ? replicas.stream().filter(each -> each.member() && each.alive()).count()
                        >= status.quorum().write()
                : status.coordinator() != null
                        && replicas.stream()
                                .noneMatch(each ->
                                        each.node().equals(status.coordinator()) && !each.alive());
    }

    private double lagSeconds(ReplicaStatus replica) {
        return indexes.ageSeconds(storedIndex(replica) + 1, sampledAt);
    }

    /// A new coordinator has no position of a replica that was already silent. That one lacks at
    /// least the entries since then.
    private long storedIndex(ReplicaStatus replica) {
        return replica.durableIndex() > 0 || replica.alive()
                ? replica.durableIndex()
                : lastIndexWhileAlive.getOrDefault(replica.node(), 0L);
    }

    private double unconfirmedSeconds() {
        return indexes.ageSeconds(status.watermark().index() + 1, sampledAt);
    }

    /// {@return the time since an event was confirmed}
    double ageSeconds(long sequence) {
        return sequences.ageSeconds(sequence, sampledAt);
    }

    void check(HealthFindings findings) {
        PartitionId id = status.partition();
        if (status.role() == Role.STOPPED) {
            findings.add(HealthCode.PARTITION_STOPPED, id, status.stopReason());
            return;
        }
        if (sampledAt - availableAt > stuckAfter.toNanos()) {
            findings.add(
                    HealthCode.PARTITION_UNAVAILABLE,
                    id,
                    "this node reaches no coordinator with a quorum, so its writes fail");
        }
        if (unconfirmedSeconds() * 1e3 > stuckAfter.toMillis()) {
            if (coordinates()) {
                findings.add(
                        HealthCode.STUCK_EVENTS,
                        id,
                        "writes were ordered, but no quorum has stored them");
            } else {
                findings.add(
                        HealthCode.CONFIRMATION_GAP,
                        id,
                        "entries are stored here, but their confirmation has not arrived, so readers of this node do not see them");
            }
        }
        if (coordinates() && status.quorum().reduction() != QuorumInUse.Reduction.NONE) {
            findings.add(
                    HealthCode.QUORUM_REDUCED,
                    id,
                    "writes are stored on fewer disks than configured");
        }
        trends.forEach((node, trend) -> {
            if (trend.isStuck()) {
                findings.add(
                        HealthCode.REPLICA_LAGGING,
                        node.name(),
                        id,
                        "its replica is behind and does not catch up");
            }
        });
    }

    /// Checks the members and quorums that the log has, which may differ from the layout.
    ///
    /// @param zones the zone of each node; empty for one without a zone
    void checkZones(Map<NodeId, String> zones, HealthFindings findings) {
        if (!coordinates()) {
            return;
        }
        List<NodeId> members =
                status.replicas().stream()
                        .filter(ReplicaStatus::member)
                        .map(ReplicaStatus::node)
                        .toList();
        if (zones.keySet().containsAll(members)) {
            ZoneRisk.of(
                            members.stream().map(node -> zones.getOrDefault(node, "")).toList(),
                            status.quorum().write(),
                            status.quorum().takeover(),
                            zones.values())
                    .ifPresent(risk ->
                            findings.add(HealthCode.ZONE_AT_RISK, status.partition(), risk));
        }
    }

    PartitionDetails describe(EntrySizes sizes, Takeovers takeovers) {
        NodeId coordinator = status.coordinator();
        PartitionDetails.Builder details =
                PartitionDetails.newBuilder()
                        .setPartition(status.partition().value())
                        .setRole(status.role().name())
                        .setCoordinator(coordinator == null ? "" : coordinator.name())
                        .setEpoch(status.epoch())
                        .setWatermark(status.lastSequence())
                        .setUnconfirmedEntries(status.last().index() - status.watermark().index())
                        .setUnconfirmedSeconds(unconfirmedSeconds());
        PartitionEnd end = status.end();
        if (end != null) {
            end.children().forEach(child -> details.addChildren(child.value()));
        }
        if (coordinates()) {
            takeovers.last(status.partition()).ifPresent(details::setLastTakeover);
            for (ReplicaStatus replica : status.replicas()) {
                long entries = status.last().index() - storedIndex(replica);
                details.addReplicas(
                        ReplicaLag.newBuilder()
                                .setNode(replica.node().name())
                                .setEntries(entries)
                                .setBytes(
                                        entries == 0
                                                ? 0
                                                : entries
                                                        * sizes.averageBytes(
                                                                status.partition(),
                                                                status.watermark().index()))
                                .setSeconds(lagSeconds(replica))
                                .setDegraded(
                                        replica.degraded() == Degradation.NONE
                                                ? ""
                                                : replica.degraded().name()));
            }
        }
        return details.build();
    }
}
