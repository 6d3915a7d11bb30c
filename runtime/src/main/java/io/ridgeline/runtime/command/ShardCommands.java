package io.ridgeline.runtime.command;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Finds the partition of an operator's command, and executes the command in its shard. Blocks no
/// thread. Methods throw [RefusedException], or their futures fail with it.
///
/// @param timeout the time after which a command has failed
public record ShardCommands(NodeContext context, Duration timeout) {
    /// A coordinator makes one change at a time, and refuses others until it is confirmed. That
    /// takes milliseconds, so commands with a transient refusal are repeated for this time.
    private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_MILLIS = 50;

    /// The pause after a forced takeover has begun, which usually needs much less.
    private static final long TAKEOVER_MILLIS = 500;

    /// {@return the partition of a request that only the node of one replica can execute}
    public Partition ownReplica(int number, String node) {
        Partition partition = partition(number);
        if (!node.equals(context.self().name())) {
            throw RefusedException.invalid(
                    "node",
                    "is not this node, %s; send the request to the node that it names"
                            .formatted(context.self()));
        } else if (!partition.isLocal()) {
            throw new RefusedException(
                    CommandRefusals.notReplica(partition.id(), node, partition.replicas()));
        }
        return partition;
    }

    /// {@return a partition that has a replica on this node}
    public Partition localReplica(int number) {
        Partition partition = partition(number);
        requireLocal(partition);
        return partition;
    }

    /// {@return a partition, which may be the system partition}
    public Partition partition(int number) {
        PartitionId id = new PartitionId(number);
        Partition partition = context.partitions().getIncludingSystem(id);
        if (partition == null) {
            throw new RefusedException(PartitionRefusals.unknown(id));
        }
        return partition;
    }

    /// A node without a replica may not know the coordinator, but its replicas do.
    public void requireLocal(Partition partition) {
        if (!partition.isLocal()) {
            throw new RefusedException(
                    PartitionRefusals.notReplica(
                            partition.id(), partition.replicas(), context.addresses()));
        }
    }

    /// {@return a response, once a command has taken effect}
    ///
    /// @param command makes the command with the receiver of its result, for each attempt
    public <R> CompletableFuture<R> execute(
            Partition partition,
            Function<Consumer<CommandResult>, AdminCommand> command,
            R response) {
        return execute(partition, Optional::empty, command, response);
    }

    /// {@return a response, once a command has passed a check and taken effect}
    ///
    /// @param check called on the shard's thread before each attempt
    public <R> CompletableFuture<R> execute(
            Partition partition,
            Supplier<Optional<Refusal>> check,
            Function<Consumer<CommandResult>, AdminCommand> command,
            R response) {
        return respond(new Execution(partition, check, command, false).start(), response);
    }

    /// {@return a response, once another node coordinates a partition}
    ///
    /// @param forced whether this node, the target, takes over without consent
    <R> CompletableFuture<R> transfer(
            Partition partition, NodeId target, boolean forced, R response) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        Execution execution =
                new Execution(
                        partition,
                        Optional::empty,
                        reply ->
                                new AdminCommand.TransferCoordinator(
                                        partition.id(), target, forced, reply),
                        forced);
        return respond(
                execution
                        .start()
                        .thenCompose(refusal ->
                                refusal.isPresent()
                                        ? CompletableFuture.completedFuture(refusal)
                                        : awaitCoordinator(partition, target, deadlineNanos)),
                response);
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

    private static <R> CompletableFuture<R> respond(
            CompletableFuture<Optional<Refusal>> outcome, R response) {
        return outcome.thenApply(refusal -> {
            if (refusal.isPresent()) {
                throw new RefusedException(refusal.get());
            }
            return response;
        });
    }

    /// The execution of one command, which may take several attempts.
    private final class Execution {
        /// Whether a refusal means that nothing has changed. Used by the shard's thread.
        private boolean isAtomic;

        private final Partition partition;
        private final Supplier<Optional<Refusal>> check;
        private final Function<Consumer<CommandResult>, AdminCommand> command;
        private final boolean isTakeover;

        private final CompletableFuture<Optional<Refusal>> outcome = new CompletableFuture<>();

        /// The time of the first refusal.
        private @Nullable Long refusedNanos;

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
                            AdminCommand sent = command.apply(this::onResult);
                            isAtomic = !(sent instanceof AdminCommand.RestoreTransactions);
                            shard.onCommand(sent, nowNanos);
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
                            : result instanceof CommandResult.Refused refused && !isAtomic
                                    ? Optional.of(
                                            CommandRefusals.restoreStopped(
                                                    partition.id(), refused.reason()))
                                    : Optional.of(
                                            CommandRefusals.of(
                                                    partition.id(), result, context.addresses()));
            // Once the operator has the answer, readers must see the effect.
            partition.loop().afterTurn(() -> outcome.complete(refusal));
        }

        private boolean isTemporary(CommandResult result) {
            return switch (result) {
                case CommandResult.Done _ -> false;
                case CommandResult.Refused refused -> {
                    long now = System.nanoTime();
                    refusedNanos = Objects.requireNonNullElse(refusedNanos, now);
                    yield refused.isTransient() && now - refusedNanos < BUSY_NANOS;
                }
                case CommandResult.NotCoordinator _, CommandResult.Unknown _ -> isTakeover;
            };
        }
    }
}
