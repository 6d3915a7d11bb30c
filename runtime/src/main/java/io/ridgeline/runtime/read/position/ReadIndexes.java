package io.ridgeline.runtime.read.position;

import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.remote.Guards;
import io.ridgeline.runtime.remote.NoAnswerException;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.smallrye.faulttolerance.api.Guard;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.eclipse.microprofile.faulttolerance.exceptions.BulkheadException;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;
import org.eclipse.microprofile.faulttolerance.exceptions.FaultToleranceException;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Finds the position up to which a read may and must see a partition.
///
/// The engine of this node answers. For a linearizable read, it asks the coordinator and waits
/// until the replica here has caught up, so any replica serves the read. While the coordinator
/// changes or does not answer, the request is repeated until the deadline; that is safe, because it
/// changes nothing.
public final class ReadIndexes {
    private static final Logger LOG = Logger.getLogger(ReadIndexes.class);
    private static final int DELAY_FACTOR = 2;
    private static final int DELAYS_MAX = 4;
    private static final long RETRY_AFTER_MILLIS = 50;

    /// The time for which a session read waits for the events that the caller has seen. A replica
    /// that keeps up needs less. After it, the coordinator is asked whether those events exist.
    private static final long SESSION_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final RemoteNodes remoteNodes;
    private final BiConsumer<Partition, ReadIndexRequest> engine;
    private final Addresses addresses;
    private final Guard retries;
    private volatile boolean stopping;

    /// A partition whose replica may be on another node.
    public interface Elsewhere {
        /// {@return the read index that the other node finds; null if the replica is here} Blocks.
        @Nullable ReadIndex readIndex(Level level, long deadlineNanos);
    }

    /// @param engine passes a request to the shard of its partition
    /// @param timeout the time for which a request is repeated at most
    public ReadIndexes(
            RemoteNodes remoteNodes,
            BiConsumer<Partition, ReadIndexRequest> engine,
            Addresses addresses,
            Duration timeout) {
        this.remoteNodes = remoteNodes;
        this.engine = engine;
        this.addresses = addresses;
        long delayMillis = remoteNodes.settings().retryDelay().toMillis();
        retries =
                Guards.direct()
                        .withDescription("read indexes")
                        .withRetry()
                        .whenResult(Optional.empty()::equals)
                        .maxRetries(-1)
                        .maxDuration(timeout.toMillis(), ChronoUnit.MILLIS)
                        .delay(delayMillis, ChronoUnit.MILLIS)
                        .jitter(delayMillis / 2, ChronoUnit.MILLIS)
                        .withExponentialBackoff()
                        .factor(DELAY_FACTOR)
                        .maxDelay(DELAYS_MAX * delayMillis, ChronoUnit.MILLIS)
                        .done()
                        .done()
                        .build();
    }

    /// Passes requests to the shard loops of the partitions.
    public static void submit(Partition partition, ReadIndexRequest request) {
        partition.loop().requestReadIndex(request);
    }

    /// Runs a task on the shard's thread after a turn. By then, the children of a partition that
    /// has ended up to a read index are published, too.
    public static void afterPublishing(Partition partition, Runnable task) {
        partition.loop().submit((_, _) -> partition.loop().afterTurn(task));
    }

    /// Repeats no request from now on.
    public void stop() {
        stopping = true;
    }

    /// Requests the read index of a partition.
    ///
    /// @param reply called once, on any thread
    public void request(
            Partition partition, Level level, long deadlineNanos, Consumer<ReadIndex> reply) {
        ReadIndex fetched =
                partition instanceof Elsewhere other ? other.readIndex(level, deadlineNanos) : null;
        if (fetched == null) {
            requestHere(partition, level, deadlineNanos, reply);
        } else {
            reply.accept(fetched);
        }
    }

    /// {@return the read index of a partition} Blocks.
    ///
    /// @throws RefusedException if it is not known in time
    public ReadIndex.UpTo await(Partition partition, Level level, Duration timeout) {
        CompletableFuture<ReadIndex> answer = new CompletableFuture<>();
        request(partition, level, System.nanoTime() + timeout.toNanos(), answer::complete);
        // The engine answers by the deadline, unless its disk is stalled.
        ReadIndex stalled = new ReadIndex.Refused(PartitionRefusals.unreadable(partition.id()));
        return answer.completeOnTimeout(stalled, 2 * timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join()
                .orThrow();
    }

    /// {@return the read index of a partition, once the state that belongs to it is published}
    public CompletableFuture<ReadIndex> requestPublished(
            Partition partition, Level level, long timeoutNanos) {
        CompletableFuture<ReadIndex> answer = new CompletableFuture<>();
        request(
                partition,
                level,
                System.nanoTime() + timeoutNanos,
                index -> afterPublishing(partition, () -> answer.complete(index)));
        return answer;
    }

    /// Does not block, so a shard's thread may call it.
    private void requestHere(
            Partition partition, Level level, long deadlineNanos, Consumer<ReadIndex> reply) {
        if (level instanceof Level.Session session && !stopping) {
            requestSession(partition, session, deadlineNanos, reply);
        } else if (level instanceof Level.Linearizable && !stopping) {
            new LinearizableRequest(partition, level, deadlineNanos).run(reply);
        } else {
            ask(partition, level, deadlineNanos, result -> reply.accept(readIndex(result)));
        }
    }

    /// Waits for the events that the caller has seen, but not if they do not exist: the cluster may
    /// have been restored from an older copy since.
    private void requestSession(
            Partition partition,
            Level.Session session,
            long deadlineNanos,
            Consumer<ReadIndex> reply) {
        long waitsUntil = System.nanoTime() + SESSION_WAIT_NANOS;
        boolean hasTimeLeft = waitsUntil - deadlineNanos < 0;
        ask(
                partition,
                session,
                hasTimeLeft ? waitsUntil : deadlineNanos,
                result -> {
                    if (hasTimeLeft && result instanceof ReadIndexResult.TimedOut) {
                        requestHere(
                                partition,
                                new Level.Linearizable(),
                                deadlineNanos,
                                index ->
                                        reply.accept(
                                                including(session.sequence(), partition, index)));
                    } else {
                        reply.accept(readIndex(result));
                    }
                });
    }

    /// {@return a read index that includes everything acknowledged, or a refusal if the partition
    /// ends before a sequence that the caller claims to have seen}
    static ReadIndex including(long sequence, Partition partition, ReadIndex index) {
        return index instanceof ReadIndex.UpTo upTo && upTo.lastSequence() < sequence
                ? new ReadIndex.Refused(
                        ReadRefusals.beyondEnd(partition.id(), sequence, upTo.lastSequence()))
                : index;
    }

    private void ask(
            Partition partition, Level level, long deadlineNanos, Consumer<ReadIndexResult> reply) {
        engine.accept(partition, new ReadIndexRequest(partition.id(), level, deadlineNanos, reply));
    }

    private ReadIndex readIndex(ReadIndexResult result) {
        return result instanceof ReadIndexResult.Ready ready
                ? ReadIndex.UpTo.of(ready)
                : new ReadIndex.Refused(ReadRefusals.of(result, addresses));
    }

    /// One linearizable read. Attempts are made one at a time; an empty result means that another
    /// one is worthwhile.
    private final class LinearizableRequest {
        private final Partition partition;
        private final Level level;
        private final long deadlineNanos;

        /// The reason why the last attempt failed.
        private volatile ReadIndexResult lastFailure;

        LinearizableRequest(Partition partition, Level level, long deadlineNanos) {
            this.level = level;
            this.partition = partition;
            this.deadlineNanos = deadlineNanos;
            PartitionView state = partition.published();
            this.lastFailure =
                    new ReadIndexResult.NotCoordinator(
                            partition.id(), state.coordinator(), state.epoch());
        }

        void run(Consumer<ReadIndex> reply) {
            if (partition.published().role() != Role.COORDINATING) {
                repeat(reply);
                return;
            }
            // The common case needs no retries, so it does without their cost.
            ask(
                    partition,
                    level,
                    deadlineNanos,
                    result -> {
                        if (result instanceof ReadIndexResult.NotCoordinator) {
                            lastFailure = result;
                            repeat(reply);
                        } else {
                            reply.accept(readIndex(result));
                        }
                    });
        }

        @SuppressWarnings("unchecked")
        private void repeat(Consumer<ReadIndex> reply) {
            CompletionStage<Optional<ReadIndex>> attempts =
                    retries.get(this::attempt, CompletionStage.class);
            CompletableFuture<Optional<ReadIndex>> _ =
                    attempts.toCompletableFuture()
                            .orTimeout(remainingNanos(), TimeUnit.NANOSECONDS)
                            .whenComplete((found, failure) -> {
                                if (failure != null
                                        && !(failure instanceof TimeoutException)
                                        && !(failure instanceof FaultToleranceException)) {
                                    LOG.errorf(
                                            failure,
                                            "internal error while preparing a read of partition %s",
                                            partition.id());
                                }
                                reply.accept(
                                        found != null && found.isPresent()
                                                ? found.get()
                                                : readIndex(lastFailure));
                            });
        }

        private long remainingNanos() {
            return Math.max(0, deadlineNanos - System.nanoTime());
        }

        private CompletionStage<Optional<ReadIndex>> attempt() {
            if (stopping || remainingNanos() == 0) {
                return found(readIndex(lastFailure));
            }
            PartitionView state = partition.published();
            NodeId coordinator = state.coordinator();
            if (coordinator == null || state.role() == Role.COORDINATING) {
                return askEngine().thenCompose(this::onResult);
            }
            return remoteNodes
                    .of(coordinator)
                    .requestReadIndex(partition.id(), () -> askEngineFor(coordinator))
                    .handle((result, failure) ->
                            failure == null ? onResult(result) : onFailure(coordinator, failure))
                    .thenCompose(Function.identity());
        }

        private CompletionStage<ReadIndexResult> askEngine() {
            CompletableFuture<ReadIndexResult> answer = new CompletableFuture<>();
            ask(partition, level, deadlineNanos, answer::complete);
            return answer;
        }

        /// Has the engine ask the coordinator. It names that node as the coordinator in its answer
        /// if the node could not be reached.
        private CompletionStage<ReadIndexResult> askEngineFor(NodeId coordinator) {
            return askEngine()
                    .thenCompose(result ->
                            result instanceof ReadIndexResult.NotCoordinator not
                                            && coordinator.equals(not.coordinator())
                                    ? CompletableFuture.failedStage(
                                            new NoAnswerException(coordinator))
                                    : CompletableFuture.completedStage(result));
        }

        private CompletionStage<Optional<ReadIndex>> onResult(ReadIndexResult result) {
            return result instanceof ReadIndexResult.NotCoordinator
                    ? repeatAfter(result)
                    : found(readIndex(result));
        }

        private CompletionStage<Optional<ReadIndex>> onFailure(
                NodeId coordinator, Throwable failure) {
            return switch (failure) {
                case CircuitBreakerOpenException _ ->
                        found(
                                new ReadIndex.Refused(
                                        PartitionRefusals.circuitOpen(
                                                partition.id(),
                                                coordinator,
                                                remoteNodes
                                                        .of(coordinator)
                                                        .retryAfterMillis(partition.id()),
                                                addresses)));
                case BulkheadException _ ->
                        found(
                                new ReadIndex.Refused(
                                        Refusal.overloaded(
                                                        "ridgeline.fault-tolerance.bounds",
                                                        RETRY_AFTER_MILLIS)
                                                .in(partition.id())));
                case NoAnswerException _ ->
                        repeatAfter(
                                new ReadIndexResult.TimedOut(
                                        partition.id(),
                                        partition.published().lastSequence(),
                                        coordinator));
                default -> CompletableFuture.failedStage(failure);
            };
        }

        private CompletionStage<Optional<ReadIndex>> repeatAfter(ReadIndexResult failure) {
            lastFailure = failure;
            return CompletableFuture.completedStage(Optional.empty());
        }

        private static CompletionStage<Optional<ReadIndex>> found(ReadIndex index) {
            return CompletableFuture.completedStage(Optional.of(index));
        }
    }
}
