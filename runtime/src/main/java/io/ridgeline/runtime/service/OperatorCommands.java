package io.ridgeline.runtime.service;

import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.ChangeQuorumRequest;
import io.ridgeline.api.v1.ChangeReplicaRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.FinishRestoreRequest;
import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.LogEnd;
import io.ridgeline.api.v1.RecoverPartitionRequest;
import io.ridgeline.api.v1.RejoinPartitionRequest;
import io.ridgeline.api.v1.RestoreTransactionsRequest;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.SyncReplicaRequest;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.backup.RestoreParser;
import io.ridgeline.runtime.refusal.CommandRefusals;
import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Executes the commands of operators in the shards of their partitions. Blocks no thread.
///
/// Each method returns a future with the reason for a failure, or without one once the command has
/// taken effect. They throw [RefusedException] for requests that are not valid here.
final class OperatorCommands {
    private static final int REASON_LENGTH_MAX = 500;

    /// A coordinator makes one change at a time, and refuses others until it is confirmed. That
    /// takes milliseconds, so refused commands are repeated for this time.
    private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_MILLIS = 50;

    /// The pause after a forced takeover has begun, which usually needs much less.
    private static final long TAKEOVER_MILLIS = 500;

    private final NodeId self;
    private final PartitionTable partitions;
    private final Function<NodeId, String> addresses;
    private final Function<NodeId, Optional<ProtocolVersions>> versions;
    private final Duration timeout;

    /// @param self the name of this node
    /// @param addresses the address at which clients reach a node, as host:port; empty if unknown
    /// @param versions the versions that another node speaks; empty if unknown
    /// @param timeout the time after which a command has failed
    OperatorCommands(
            NodeId self,
            PartitionTable partitions,
            Function<NodeId, String> addresses,
            Function<NodeId, Optional<ProtocolVersions>> versions,
            Duration timeout) {
        this.self = self;
        this.partitions = partitions;
        this.addresses = addresses;
        this.versions = versions;
        this.timeout = timeout;
    }

    CompletableFuture<Optional<Refusal>> execute(TransferPartitionRequest request) {
        Partition partition = partition(request.getPartition());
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
        boolean forced = request.getForce();
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        if (forced && !target.equals(self)) {
            throw new RefusedException(
                    CommandRefusals.notTarget(partition.id(), target, addresses));
        }
        requireLocal(partition);
        return new Execution(
                        partition,
                        Optional::empty,
                        reply ->
                                new AdminCommand.TransferCoordinator(
                                        partition.id(), target, forced, reply),
                        forced)
                .start()
                .thenCompose(refusal ->
                        refusal.isPresent()
                                ? CompletableFuture.completedFuture(refusal)
                                : awaitCoordinator(partition, target, deadlineNanos));
    }

    /// The old coordinator's part ends with its promise, but the target still has to win a quorum.
    private static CompletableFuture<Optional<Refusal>> awaitCoordinator(
            Partition partition, NodeId target, long deadlineNanos) {
        if (target.equals(partition.coordinator())) {
            return CompletableFuture.completedFuture(Optional.empty());
        } else if (System.nanoTime() - deadlineNanos >= 0) {
            return CompletableFuture.completedFuture(
                    Optional.of(CommandRefusals.timedOut(partition.id())));
        }
        return CompletableFuture.runAsync(
                        () -> {},
                        CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS))
                .thenCompose(_ -> awaitCoordinator(partition, target, deadlineNanos));
    }

    /// Blocks on the disk if the caller is limited to streams.
    CompletableFuture<Optional<Refusal>> execute(SkipEventRequest request, CallAccess caller) {
        Partition partition = partition(request.getPartition());
        String reason = reason(request.getReason());
        requireLocal(partition);
        boolean isAllowed =
                caller.operatesAllStreams() || isOwnEvent(partition, request.getSequence(), caller);
        return new Execution(
                        partition,
                        () ->
                                check(request, partition)
                                        .or(() ->
                                                isAllowed
                                                        ? Optional.empty()
                                                        : Optional.of(
                                                                Refusal.of(
                                                                        ErrorCode.NOT_READY,
                                                                        "this replica does not have the event yet; try again"))),
                        reply ->
                                new AdminCommand.SkipEvent(
                                        partition.id(), request.getSequence(), reason, reply),
                        false)
                .start();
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

    CompletableFuture<Optional<Refusal>> execute(FinishUpgradeRequest request) {
        Partition partition = partition(request.getPartition());
        requireLocal(partition);
        for (NodeId replica : partition.replicas()) {
            int newest = versions.apply(replica).map(ProtocolVersions::max).orElse(0);
            if (newest > Protocol.VERSIONS.max()) {
                throw new RefusedException(
                        CommandRefusals.outdated(
                                partition.id(), self, Protocol.VERSIONS.max(), replica, newest));
            }
        }
        return start(partition, reply -> new AdminCommand.FinishUpgrade(partition.id(), reply));
    }

    CompletableFuture<Optional<Refusal>> execute(ChangeReplicaRequest request) {
        Partition partition = partition(request.getPartition());
        NodeId node = node(request.getNode());
        AdminCommand.ChangeReplica.Action action =
                switch (request.getAction()) {
                    case DRAIN -> AdminCommand.ChangeReplica.Action.DRAIN;
                    case RETURN -> AdminCommand.ChangeReplica.Action.RETURN;
                    case REBUILD -> AdminCommand.ChangeReplica.Action.REBUILD;
                    case ACTION_UNSPECIFIED, UNRECOGNIZED ->
                            throw new RefusedException(
                                    Refusal.invalid("action", "must be DRAIN, RETURN or REBUILD"));
                };
        requireLocal(partition);
        return start(
                partition,
                reply ->
                        new AdminCommand.ChangeReplica(
                                partition.id(), node, action, request.getDryRun(), reply));
    }

    CompletableFuture<Optional<Refusal>> execute(ChangeQuorumRequest request) {
        Partition partition = localReplica(request.getPartition());
        return start(
                partition,
                reply ->
                        new AdminCommand.ChangeQuorum(
                                partition.id(),
                                request.getWrite(),
                                request.getTakeover(),
                                request.getDryRun(),
                                reply));
    }

    CompletableFuture<Optional<Refusal>> execute(SyncReplicaRequest request) {
        Partition partition = ownReplica(request.getPartition(), request.getNode());
        return start(partition, reply -> new AdminCommand.SyncReplica(partition.id(), reply));
    }

    CompletableFuture<Optional<Refusal>> execute(RecoverPartitionRequest request) {
        Partition partition = ownReplica(request.getPartition(), request.getNode());
        LogPosition end = position(request.getExpectedEnd());
        String reason = reason(request.getReason());
        return start(
                partition,
                reply ->
                        new AdminCommand.Recover(
                                partition.id(),
                                end,
                                System.currentTimeMillis(),
                                reason,
                                request.getDryRun(),
                                reply));
    }

    CompletableFuture<Optional<Refusal>> execute(RejoinPartitionRequest request) {
        Partition partition = ownReplica(request.getPartition(), request.getNode());
        LogPosition end = position(request.getExpectedEnd());
        return start(partition, reply -> new AdminCommand.Rejoin(partition.id(), end, reply));
    }

    CompletableFuture<Optional<Refusal>> execute(BeginRestoreRequest request) {
        Partition partition = restoreTarget(request.getPartition());
        Origin origin = RestoreParser.origin(request);
        SkippedEvents skipped = RestoreParser.skipped(request);
        return start(
                partition,
                reply ->
                        new AdminCommand.BeginRestore(
                                partition.id(), origin, skipped, request.getDryRun(), reply));
    }

    CompletableFuture<Optional<Refusal>> execute(RestoreTransactionsRequest request) {
        Partition partition = restoreTarget(request.getPartition());
        UUID id = RestoreParser.restoreId(request.getRestoreId());
        List<Transaction> transactions = RestoreParser.transactions(request, partitions);
        return start(
                partition,
                reply ->
                        new AdminCommand.RestoreTransactions(
                                partition.id(), id, transactions, reply));
    }

    CompletableFuture<Optional<Refusal>> execute(FinishRestoreRequest request) {
        Partition partition = restoreTarget(request.getPartition());
        UUID id = RestoreParser.restoreId(request.getRestoreId());
        return start(partition, reply -> new AdminCommand.FinishRestore(partition.id(), id, reply));
    }

    /// {@return the sequence after the last confirmed event of a partition}
    long nextSequence(int number) {
        return partition(number).published().lastSequence() + 1;
    }

    private Partition restoreTarget(int number) {
        Partition partition = partition(number);
        if (partition.id().isSystem()) {
            throw new RefusedException(ReadRefusals.unknown(partition.id()));
        }
        requireLocal(partition);
        return partition;
    }

    private CompletableFuture<Optional<Refusal>> start(
            Partition partition, Function<Consumer<CommandResult>, AdminCommand> command) {
        return new Execution(partition, Optional::empty, command, false).start();
    }

    /// {@return the partition of a request that only the node of one replica can execute}
    Partition ownReplica(int number, String node) {
        Partition partition = partition(number);
        if (!node.equals(self.name())) {
            throw new RefusedException(
                    Refusal.invalid(
                            "node",
                            "is not this node, %s; send the request to the node that it names"
                                    .formatted(self)));
        } else if (!partition.isLocal()) {
            throw new RefusedException(
                    CommandRefusals.notReplica(partition.id(), node, partition.replicas()));
        }
        return partition;
    }

    private static NodeId node(String name) {
        try {
            return new NodeId(name);
        } catch (IllegalArgumentException _) {
            throw new RefusedException(Refusal.invalid("node", "is not the name of a node"));
        }
    }

    private static LogPosition position(LogEnd end) {
        if (end.getIndex() <= 0 || end.getEpoch() <= 0) {
            throw new RefusedException(
                    Refusal.invalid(
                            "expected_end", "must be the end of the log, as GetStatus reports it"));
        }
        return new LogPosition(end.getIndex(), end.getEpoch());
    }

    private static String reason(String reason) {
        int length = reason.codePointCount(0, reason.length());
        if (length > REASON_LENGTH_MAX) {
            throw new RefusedException(
                    Refusal.tooLarge("reason", "fixed", "characters", length, REASON_LENGTH_MAX));
        }
        return reason;
    }

    /// {@return a partition that has a replica on this node}
    Partition localReplica(int number) {
        Partition partition = partition(number);
        requireLocal(partition);
        return partition;
    }

    private Partition partition(int number) {
        PartitionId id = new PartitionId(number);
        Partition partition = partitions.getIncludingSystem(id);
        if (partition == null) {
            throw new RefusedException(ReadRefusals.unknown(id));
        }
        return partition;
    }

    /// A node without a replica may not know the coordinator, but its replicas do.
    private void requireLocal(Partition partition) {
        if (!partition.isLocal()) {
            throw new RefusedException(
                    ReadRefusals.notReplica(partition.id(), partition.replicas(), addresses));
        }
    }

    /// The execution of one command, which may take several attempts.
    private final class Execution {
        private final Partition partition;
        private final Supplier<Optional<Refusal>> check;
        private final Function<Consumer<CommandResult>, AdminCommand> command;
        private final boolean isTakeover;
        private final long startedNanos = System.nanoTime();
        private final CompletableFuture<Optional<Refusal>> outcome = new CompletableFuture<>();

        /// @param check called on the shard's thread before each attempt
        /// @param isTakeover whether this node is to take over the partition by force
        Execution(
                Partition partition,
                Supplier<Optional<Refusal>> check,
                Function<Consumer<CommandResult>, AdminCommand> command,
                boolean isTakeover) {
            this.partition = partition;
            this.check = check;
            this.command = command;
            this.isTakeover = isTakeover;
        }

        CompletableFuture<Optional<Refusal>> start() {
            attempt();
            return outcome.completeOnTimeout(
                    Optional.of(CommandRefusals.timedOut(partition.id())),
                    timeout.toNanos(),
                    TimeUnit.NANOSECONDS);
        }

        private void attempt() {
            partition
                    .loop()
                    .submit((shard, nowNanos) -> {
                        Optional<Refusal> refusal = check.get();
                        if (refusal.isPresent()) {
                            outcome.complete(refusal);
                        } else {
                            shard.onCommand(command.apply(this::onResult), nowNanos);
                        }
                    });
        }

        /// Called on the shard's thread.
        private void onResult(CommandResult result) {
            if (isTemporary(result) && !outcome.isDone()) {
                // Another takeover would depose the coordinator that the first one may have made.
                boolean hasBegun = result instanceof CommandResult.Unknown;
                CompletableFuture.delayedExecutor(
                                hasBegun ? TAKEOVER_MILLIS : PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                        .execute(this::attempt);
                return;
            }
            Optional<Refusal> refusal =
                    result instanceof CommandResult.Done
                            ? Optional.empty()
                            : Optional.of(CommandRefusals.of(partition.id(), result, addresses));
            // Once the operator has the answer, readers must see the effect.
            partition.loop().afterTurn(() -> outcome.complete(refusal));
        }

        private boolean isTemporary(CommandResult result) {
            return switch (result) {
                case CommandResult.Done _ -> false;
                case CommandResult.Refused _ -> System.nanoTime() - startedNanos < BUSY_NANOS;
                case CommandResult.NotCoordinator _, CommandResult.Unknown _ -> isTakeover;
            };
        }
    }
}
