package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.checker.Operation.Attempt;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Carries requests from clients to nodes, and answers back. An answer may be lost on its way, but
/// only after the checker has seen it.
public final class ClientRequests {
    private static final long LATENCY_NANOS = 200_000;

    private record Open(SimNode node, int generation, long dueNanos, Attempt attempt) {}

    private final SimCluster cluster;
    private final SeededRandom random;
    private final List<Open> open = new ArrayList<>();

    public ClientRequests(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.split("requests", 0);
    }

    private long latency() {
        return LATENCY_NANOS / 2 + random.between(0, LATENCY_NANOS);
    }

    /// Sends an append to a node.
    ///
    /// @param answered called once, with the answer or with null after the timeout
    public void append(
            SimNode node,
            Operation operation,
            long timeoutNanos,
            Consumer<@Nullable AppendResult> answered) {
        Once<@Nullable AppendResult> once = new Once<>(answered);
        // The client waits a little longer than the deadline that it gives to the node.
        cluster.queue().after(timeoutNanos + 300_000_000L, () -> once.accept(null));
        cluster.queue().after(latency(), () -> arrive(node, operation, timeoutNanos, once));
    }

    private void arrive(
            SimNode node,
            Operation operation,
            long timeoutNanos,
            Once<@Nullable AppendResult> once) {
        if (!node.isUp()) {
            once.accept(null);
            return;
        }
        Attempt attempt =
                cluster.checker()
                        .onAttempt(operation, coordinatedEpoch(node, operation.partition()));
        cluster.causes().onRequest(node, operation.transaction());
        int expectedGeneration = node.generation();
        open.add(new Open(node, expectedGeneration, cluster.queue().now() + timeoutNanos, attempt));
        node.submit((shard, now) ->
                shard.onExecute(
                        new ExecuteTransaction(
                                operation.partition(),
                                operation.transaction(),
                                operation.conditions(),
                                now + timeoutNanos,
                                0,
                                List.of(),
                                result -> {
                                    if (node.generation() == expectedGeneration) {
                                        onAnswer(node, operation, attempt, result, once);
                                    }
                                }),
                        now));
    }

    /// {@return the epoch in which a node coordinates a partition; 0 if it does not}
    private static long coordinatedEpoch(SimNode node, PartitionId partition) {
        @Nullable PartitionView state = node.published(partition);
        return state != null && state.role() == Role.COORDINATING ? state.epoch() : 0;
    }

    private void onAnswer(
            SimNode node,
            Operation operation,
            Attempt attempt,
            AppendResult result,
            Once<@Nullable AppendResult> once) {
        cluster.log(node, () -> "answers " + operation + ": " + result);
        cluster.trace().mix(operation.number() * 31L + number(result));
        cluster.checker().onResult(operation, attempt, result);
        cluster.causes().onAnswer(node, result);
        if (result instanceof AppendResult.Appended appended
                && !appended.duplicate()
                && attempt.localEpoch() > 0
                && attempt.localEpoch() == coordinatedEpoch(node, operation.partition())) {
            cluster.checker().onLocalAnswer(node.incarnation(), attempt, appended);
        }
        cluster.coverage().count("answer." + result.getClass().getSimpleName());
        if (!random.chance(0.02)) {
            cluster.queue().after(latency(), () -> once.accept(result));
        }
    }

    /// {@return a fixed number for each type of result, which becomes part of the hash of a run}
    private static int number(AppendResult result) {
        return switch (result) {
            case AppendResult.Stopped _ -> 7;
            case AppendResult.Appended _, AppendResult.TooLarge _, AppendResult.Stopping _ -> 8;
            case AppendResult.Discarded _ -> 9;
            case AppendResult.Overloaded _ -> 10;
            case AppendResult.StorageFull _ -> 11;
            case AppendResult.Indeterminate _ -> 13;
            case AppendResult.NotCoordinator _ -> 14;
            case AppendResult.VersionConflict _, AppendResult.EventIdConflict _ -> 15;
            case AppendResult.UnknownPartition _ -> 16;
            case AppendResult.QuorumUnavailable _ -> 17;
            case AppendResult.QueryConflict _ -> 18;
            case AppendResult.ConditionTooWide _ -> 19;
            case AppendResult.PositionInvalid _ -> 20;
            case AppendResult.UpgradeRequired _ -> 21;
            case AppendResult.Locked _, AppendResult.StepResult _ -> 22;
            case AppendResult.StreamDeleted _ -> 23;
        };
    }

    /// Asks a node for the position up to which it may serve a read.
    ///
    /// @param answered called with the answer; never called if the process ends before
    public void readIndex(
            SimNode node,
            PartitionId partition,
            ReadIndexRequest.Level level,
            long timeoutNanos,
            Consumer<ReadIndexResult> answered) {
        if (!node.isUp()) {
            return;
        }
        Incarnation incarnation = node.incarnation();
        long published = cluster.checker().publishedIndex(partition);
        int expectedGeneration = node.generation();
        Consumer<ReadIndexResult.Ready> wholeTransactions =
                cluster.transactions()
                        .onRead(
                                level instanceof ReadIndexRequest.Level.Linearizable read
                                        ? read.partitionKey()
                                        : null);
        Consumer<ReadIndexResult> reply =
                result -> {
                    if (node.generation() != expectedGeneration) {
                        return;
                    }
                    cluster.coverage().count("read." + result.getClass().getSimpleName());
                    cluster.log(node, () -> "answers a read: " + result);
                    if (result instanceof ReadIndexResult.Ready ready
                            && level instanceof ReadIndexRequest.Level.Linearizable) {
                        wholeTransactions.accept(ready);
                        if (coordinatedEpoch(node, partition) == 0) {
                            cluster.coverage().count("read.linearizableOnFollower");
                        }
                        cluster.checker()
                                .onLinearizable(
                                        incarnation,
                                        partition,
                                        published,
                                        ready.watermark(),
                                        node.storage());
                    }
                    answered.accept(result);
                };
        ReadIndexResult.Ready standing = node.standingReadIndex(partition);
        if (standing != null && level instanceof ReadIndexRequest.Level.Linearizable) {
            cluster.coverage().count("read.standing");
            node.submit((_, _) -> reply.accept(standing));
            return;
        }
        node.submit((shard, now) ->
                shard.onReadIndex(
                        new ReadIndexRequest(partition, level, now + timeoutNanos, reply), now));
    }

    /// Requires that all attempts were answered whose deadline has passed and whose process still
    /// runs.
    public void checkAnswered(long patienceNanos) {
        for (Open each : open) {
            if (each.node().generation() == each.generation()
                    && each.attempt().result() == null
                    && each.dueNanos() + patienceNanos < cluster.queue().now()) {
                throw new Violation(
                        "every request is answered",
                        "%s has not answered a request that was due at %.3f s"
                                .formatted(each.node().incarnation(), each.dueNanos() / 1e9));
            }
        }
    }

    private static final class Once<T extends @Nullable Object> {
        private final Consumer<T> consumer;
        private boolean done;

        Once(Consumer<T> consumer) {
            this.consumer = consumer;
        }

        void accept(T value) {
            if (!done) {
                done = true;
                consumer.accept(value);
            }
        }
    }
}
