package io.ridgeline.runtime.monitoring;

import io.ridgeline.api.v1.Fork;
import io.ridgeline.api.v1.LogEnd;
import io.ridgeline.api.v1.LogStatus;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.api.v1.ReplicaProgress;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;

/// Translates the engine's status of a partition into the message of the API.
final class PartitionStatusMapper {
    private PartitionStatusMapper() {}

    static PartitionStatus toMessage(io.ridgeline.engine.state.PartitionStatus status) {
        QuorumInUse quorum = status.quorum();
        PartitionStatus.Builder message =
                PartitionStatus.newBuilder()
                        .setPartition(status.partition().value())
                        .setCoordinator(
                                status.coordinator() == null ? "" : status.coordinator().name())
                        .setEpoch(status.epoch())
                        .setWatermark(status.lastSequence())
                        .setRole(status.role().name())
                        .setUnconfirmedEntries(
                                Math.max(0, status.last().index() - status.watermark().index()))
                        .setLogVersion(status.logVersion())
                        .setWriteQuorum(quorum.write())
                        .setTakeoverQuorum(quorum.takeover())
                        .setQuorumReduction(
                                quorum.reduction() == QuorumInUse.Reduction.NONE
                                        ? ""
                                        : quorum.reduction().name())
                        .setLog(log(status));
        for (ReplicaStatus replica : status.replicas()) {
            // Before there is a log, the nodes that will be its members are listed.
            if (replica.member() || status.logVersion() == 0) {
                message.addReplicas(replica.node().name());
            }
            if (status.role() == Role.COORDINATING) {
                message.addProgress(progress(replica));
            }
        }
        status.forks().forEach(fork -> message.addForks(fork(fork)));
        PartitionEnd end = status.end();
        if (end != null) {
            end.children().forEach(child -> message.addChildren(child.value()));
        }
        return message.build();
    }

    private static LogStatus.Builder log(io.ridgeline.engine.state.PartitionStatus status) {
        LogStatus.Builder log = LogStatus.newBuilder();
        Long contestedAfter = status.contestedAfter();
        if (contestedAfter != null) {
            log.setContestedAfter(contestedAfter);
        }
        return log.setHistory(status.history())
                .setEnd(
                        LogEnd.newBuilder()
                                .setIndex(status.last().index())
                                .setEpoch(status.last().epoch()))
                .setEvents(status.nextSequence())
                .setVoter(status.voter())
                .setDamagedEntries(status.damagedEntries())
                .setFenced(status.fenced())
                .setStopReason(status.stopReason());
    }

    private static ReplicaProgress.Builder progress(ReplicaStatus replica) {
        return ReplicaProgress.newBuilder()
                .setNode(replica.node().name())
                .setMember(replica.member())
                .setMissingEntries(replica.lagEntries())
                .setDegraded(
                        replica.degraded() == Degradation.NONE ? "" : replica.degraded().name());
    }

    private static Fork.Builder fork(io.ridgeline.engine.state.Fork fork) {
        return Fork.newBuilder()
                .setOldHistory(fork.oldHistory())
                .setNewHistory(fork.newHistory())
                .setLastSequence(fork.lastSequence())
                .setTimeMillis(fork.timeMillis())
                .setReason(fork.reason())
                .setWithoutKnownLoss(!fork.isLoss());
    }
}
