package io.ridgeline.runtime.command;

import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ChangeQuorumRequest;
import io.ridgeline.api.v1.ChangeQuorumResponse;
import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.FinishUpgradeResponse;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.api.v1.TransferPartitionResponse;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.runtime.access.UnaryMethod;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The calls of operators about coordinators, quorums and upgrades. Thread-safe; no method blocks.
/// Methods throw [RefusedException], or their futures fail with it.
///
/// @param versions the versions that another node speaks; empty if unknown
public record OperatorCommands(
        NodeContext context,
        ShardCommands commands,
        Function<NodeId, Optional<ProtocolVersions>> versions) {

    /// {@return the methods of the service `Admin` that these calls answer}
    public List<UnaryMethod<?, ?>> methods(AuditLog audit) {
        return List.of(
                new UnaryMethod<>(
                        AdminGrpc.getTransferPartitionMethod(),
                        audit.audited((request, _) -> transfer(request))),
                new UnaryMethod<>(
                        AdminGrpc.getChangeQuorumMethod(),
                        audit.audited((request, _) -> changeQuorum(request))),
                new UnaryMethod<>(
                        AdminGrpc.getFinishUpgradeMethod(),
                        audit.audited((request, _) -> finishUpgrade(request))));
    }

    /// Makes another replica the coordinator.
    public CompletableFuture<TransferPartitionResponse> transfer(TransferPartitionRequest request) {
        Partition partition = commands.partition(request.getPartition());
        NodeId target =
                partition.replicas().stream()
                        .filter(replica -> replica.name().equals(request.getNode()))
                        .findFirst()
                        .orElseThrow(() ->
                                new RefusedException(
                                        CommandRefusals.notReplica(
                                                partition.id(),
                                                request.getNode(),
                                                partition.replicas())));
        if (request.getForce() && !target.equals(context.self())) {
            throw new RefusedException(
                    CommandRefusals.notTarget(partition.id(), target, context.addresses()));
        }
        commands.requireLocal(partition);
        return commands.transfer(
                partition,
                target,
                request.getForce(),
                TransferPartitionResponse.getDefaultInstance());
    }

    /// Changes the quorums of a partition.
    public CompletableFuture<ChangeQuorumResponse> changeQuorum(ChangeQuorumRequest request) {
        Partition partition = commands.localReplica(request.getPartition());
        return commands.execute(
                partition,
                reply ->
                        new AdminCommand.ChangeQuorum(
                                partition.id(),
                                request.getWrite(),
                                request.getTakeover(),
                                request.getDryRun(),
                                reply),
                ChangeQuorumResponse.getDefaultInstance());
    }

    /// Lets the log of a partition use the newest version.
    public CompletableFuture<FinishUpgradeResponse> finishUpgrade(FinishUpgradeRequest request) {
        Partition partition = commands.localReplica(request.getPartition());
        for (NodeId replica : partition.replicas()) {
            int newest = versions.apply(replica).map(ProtocolVersions::max).orElse(0);
            if (newest > Protocol.VERSIONS.max()) {
                throw new RefusedException(
                        CommandRefusals.outdated(
                                partition.id(),
                                context.self(),
                                Protocol.VERSIONS.max(),
                                replica,
                                newest));
            }
        }
        return commands.execute(
                partition,
                reply -> new AdminCommand.FinishUpgrade(partition.id(), reply),
                FinishUpgradeResponse.getDefaultInstance());
    }
}
