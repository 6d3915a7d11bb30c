package io.ridgeline.runtime.repair;

import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ChangeReplicaRequest;
import io.ridgeline.api.v1.ChangeReplicaResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ExportReplicaRequest;
import io.ridgeline.api.v1.ExportReplicaResponse;
import io.ridgeline.api.v1.LogEnd;
import io.ridgeline.api.v1.RecoverPartitionRequest;
import io.ridgeline.api.v1.RecoverPartitionResponse;
import io.ridgeline.api.v1.RejoinPartitionRequest;
import io.ridgeline.api.v1.RejoinPartitionResponse;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.SkipEventResponse;
import io.ridgeline.api.v1.SyncReplicaRequest;
import io.ridgeline.api.v1.SyncReplicaResponse;
import io.ridgeline.api.v1.VerifyReplicaRequest;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.UnaryMethod;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.command.CommandRefusals;
import io.ridgeline.runtime.command.ShardCommands;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// The calls of operators that verify, repair or replace replicas. Thread-safe; no method blocks.
/// Methods throw [RefusedException], or their futures fail with it.
public final class RepairCalls {
    private static final int REASON_LENGTH_MAX = 500;

    private final ShardCommands commands;
    private final BlockingCalls verifications = new BlockingCalls("verifications", 4);
    private final BlockingCalls exports = new BlockingCalls("exports of replicas", 4);
    private final BlockingCalls skips = new BlockingCalls("skips of events", 16);

    /// @param commands executes the commands
    public RepairCalls(ShardCommands commands) {
        this.commands = commands;
    }

    /// {@return the methods of the service `Admin` that these calls answer}
    public List<UnaryMethod<?, ?>> methods(AuditLog audit) {
        return List.of(
                new UnaryMethod<>(
                        AdminGrpc.getVerifyReplicaMethod(),
                        audit.auditedIf(
                                response -> response.getRepairedEntries() > 0,
                                (request, _) -> verify(request))),
                new UnaryMethod<>(
                        AdminGrpc.getChangeReplicaMethod(),
                        audit.audited((request, _) -> change(request))),
                new UnaryMethod<>(
                        AdminGrpc.getSyncReplicaMethod(),
                        audit.audited((request, _) -> sync(request))),
                new UnaryMethod<>(
                        AdminGrpc.getRecoverPartitionMethod(),
                        audit.audited((request, _) -> recover(request))),
                new UnaryMethod<>(
                        AdminGrpc.getRejoinPartitionMethod(),
                        audit.audited((request, _) -> rejoin(request))),
                new UnaryMethod<>(AdminGrpc.getExportReplicaMethod(), this::export),
                new UnaryMethod<>(AdminGrpc.getSkipEventMethod(), audit.audited(this::skip)));
    }

    /// Verifies a part of the replica on this node, and repairs it.
    public CompletableFuture<VerifyReplicaResponse> verify(VerifyReplicaRequest request) {
        return verifications.run(() ->
                ReplicaVerifier.verify(commands.localReplica(request.getPartition()), request));
    }

    /// Drains, returns or rebuilds a replica.
    public CompletableFuture<ChangeReplicaResponse> change(ChangeReplicaRequest request) {
        Partition partition = commands.partition(request.getPartition());
        NodeId node = node(request.getNode());
        AdminCommand.ChangeReplica.Action action =
                switch (request.getAction()) {
                    case DRAIN -> AdminCommand.ChangeReplica.Action.DRAIN;
                    case RETURN -> AdminCommand.ChangeReplica.Action.RETURN;
                    case REBUILD -> AdminCommand.ChangeReplica.Action.REBUILD;
                    case ACTION_UNSPECIFIED, UNRECOGNIZED ->
                            throw RefusedException.invalid(
                                    "action", "must be DRAIN, RETURN or REBUILD");
                };
        commands.requireLocal(partition);
        return commands.execute(
                partition,
                reply ->
                        new AdminCommand.ChangeReplica(
                                partition.id(), node, action, request.getDryRun(), reply),
                ChangeReplicaResponse.getDefaultInstance());
    }

    /// Lets the replica on this node catch up at once.
    public CompletableFuture<SyncReplicaResponse> sync(SyncReplicaRequest request) {
        Partition partition = commands.ownReplica(request.getPartition(), request.getNode());
        return commands.execute(
                partition,
                reply -> new AdminCommand.SyncReplica(partition.id(), reply),
                SyncReplicaResponse.getDefaultInstance());
    }

    /// Continues a partition with the replica on this node, alone or with the other survivors.
    public CompletableFuture<RecoverPartitionResponse> recover(RecoverPartitionRequest request) {
        Partition partition = commands.ownReplica(request.getPartition(), request.getNode());
        if (request.getWithoutLoss()) {
            return commands.execute(
                    partition,
                    reply ->
                            new AdminCommand.RecoverWithoutLoss(
                                    partition.id(), request.getDryRun(), reply),
                    RecoverPartitionResponse.getDefaultInstance());
        }
        LogPosition end = position(request.getExpectedEnd());
        String reason = reason(request.getReason());
        return commands.execute(
                partition,
                reply ->
                        new AdminCommand.Recover(
                                partition.id(),
                                end,
                                commands.context().wallClock().millis(),
                                reason,
                                request.getDryRun(),
                                reply),
                RecoverPartitionResponse.getDefaultInstance());
    }

    /// Reads a page of the fenced replica on this node.
    public CompletableFuture<ExportReplicaResponse> export(
            ExportReplicaRequest request, CallAccess caller) {
        caller.requireAllEvents("ExportReplica");
        return exports.run(() ->
                ReplicaExport.read(
                        commands.ownReplica(request.getPartition(), request.getNode()),
                        request.getFromSequence(),
                        request.getErasures()));
    }

    /// Deletes the fenced replica on this node.
    public CompletableFuture<RejoinPartitionResponse> rejoin(RejoinPartitionRequest request) {
        Partition partition = commands.ownReplica(request.getPartition(), request.getNode());
        LogPosition end = position(request.getExpectedEnd());
        return commands.execute(
                partition,
                reply -> new AdminCommand.Rejoin(partition.id(), end, reply),
                RejoinPartitionResponse.getDefaultInstance());
    }

    /// Hides an event.
    public CompletableFuture<SkipEventResponse> skip(SkipEventRequest request, CallAccess caller) {
        return skips.run(() -> checkAndSkip(request, caller).join());
    }

    /// Blocks on the disk if the caller is limited to streams.
    private CompletableFuture<SkipEventResponse> checkAndSkip(
            SkipEventRequest request, CallAccess caller) {
        Partition partition = commands.partition(request.getPartition());
        String reason = reason(request.getReason());
        commands.requireLocal(partition);
        Optional<Refusal> missing =
                caller.operatesAllStreams() || isOwnEvent(partition, request.getSequence(), caller)
                        ? Optional.empty()
                        : Optional.of(
                                Refusal.of(
                                        ErrorCode.NOT_READY,
                                        "this replica does not have the event yet; try again"));
        return commands.execute(
                partition,
                () -> check(request, partition).or(() -> missing),
                reply ->
                        new AdminCommand.SkipEvent(
                                partition.id(), request.getSequence(), reason, reply),
                SkipEventResponse.getDefaultInstance());
    }

    /// {@return true if an event is in a stream of the caller; false if this replica does not have
    /// it}
    ///
    /// @throws RefusedException if it is in another stream
    private static boolean isOwnEvent(Partition partition, long sequence, CallAccess caller) {
        PartitionView state = partition.published();
        if (sequence < 0 || sequence > state.lastSequence()) {
            return false;
        }
        for (Entry entry :
                partition
                        .reader()
                        .transactions(sequence, Direction.FORWARD, state.watermark().index(), 1)) {
            Events events = entry.transaction().events();
            while (events.next()) {
                if (events.sequence() == sequence && caller.canSee(events)) {
                    return true;
                }
            }
        }
        caller.requireOperatorOfAllStreams("skip events of other streams");
        return false;
    }

    /// {@return why the request does not name an event; empty if it does, or if this node does not
    /// coordinate the partition and so refuses the command anyway}
    private static Optional<Refusal> check(SkipEventRequest request, Partition partition) {
        PartitionView state = partition.published();
        long sequence = request.getSequence();
        if (state.role() != Role.COORDINATING) {
            return Optional.empty();
        } else if (request.getHistory() != state.history()
                && sequence > state.lastSharedSequence(request.getHistory())) {
            return Optional.of(CommandRefusals.otherHistory(partition.id(), state.history()));
        }
        return sequence >= 0 && sequence <= state.lastSequence()
                ? Optional.empty()
                : Optional.of(
                        CommandRefusals.noEvent(partition.id(), sequence, state.lastSequence()));
    }

    private static NodeId node(String name) {
        try {
            return new NodeId(name);
        } catch (IllegalArgumentException _) {
            throw RefusedException.invalid("node", "is not the name of a node");
        }
    }

    private static LogPosition position(LogEnd end) {
        if (end.getIndex() <= 0 || end.getEpoch() <= 0) {
            throw RefusedException.invalid(
                    "expected_end", "must be the end of the log, as GetStatus reports it");
        }
        return new LogPosition(end.getIndex(), end.getEpoch());
    }

    private static String reason(String reason) {
        int length = reason.codePointCount(0, reason.length());
        Require.atMost("reason", "characters", length, REASON_LENGTH_MAX);
        return reason;
    }
}
