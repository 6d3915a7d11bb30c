package io.ridgeline.engine.reshard;

import io.ridgeline.engine.lineage.AncestorTrim;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.settings.ShardSettings;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.storage.EventLocation;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// Hands the writes for a partition that has ended to its children (E9).
///
/// Between the end entry and the first coordinator of the child, writes wait here. Those that name
/// the same partition keep their order.
public final class ChildRouter {
    private record Held(ExecuteTransaction request, long untilNanos) {}

    private final Resharding resharding;
    private final Resharding.Host host;
    private final Consumer<ExecuteTransaction> executor;
    private final ShardSettings settings;
    private final LongSupplier clock;

    /// By the partition for which they wait, each in the order of arrival.
    private final SortedMap<PartitionId, Queue<Held>> held = new TreeMap<>();

    private final AncestorTrims trims;

    /// @param executor passes a write to the replica of its partition, here or on another node
    /// @param clock the time of the shard's current input
    public ChildRouter(
            Resharding resharding,
            Resharding.Host host,
            Consumer<ExecuteTransaction> executor,
            ShardSettings settings,
            LongSupplier clock) {
        this.resharding = resharding;
        this.host = host;
        this.executor = executor;
        this.settings = settings;
        this.clock = clock;
        this.trims = new AncestorTrims(resharding, executor);
    }

    /// Executes a write for a parent or a child.
    public void execute(ExecuteTransaction request) {
        if (AncestorTrim.isFor(request.partition(), request.transaction())) {
            executor.accept(request);
            return;
        }
        release();
        route(
                request,
                Math.min(
                        request.deadlineNanos(),
                        clock.getAsLong() + settings.timings().readIndexNanos()));
    }

    private void route(ExecuteTransaction request, long untilNanos) {
        PartitionId owner = ownerOf(request);
        ExecuteTransaction routed =
                owner.equals(request.partition()) ? request : request.redirected(owner);
        TransactionStep step = request.step();
        PartitionReplica replica = host.replicaOf(owner);
        if (replica == null || !mustWait(replica)) {
            executor.accept(
                    replica != null
                                    && replica.isCoordinating()
                                    && AncestorTrims.trims(request.transaction(), replica.log())
                            ? trims.withAncestors(routed)
                            : routed);
        } else if (step != null
                && step.kind() == TransactionStep.Kind.ASK
                && isOver(step.attempt(), replica.log())) {
            routed.answer(
                    resharding
                            .lookUp(owner, ended -> decisionOf(step.attempt(), ended))
                            .orElse(new AppendResult.Indeterminate(owner, Cause.TIMEOUT)));
        } else {
            Queue<Held> queue = held.computeIfAbsent(owner, _ -> new ArrayDeque<>());
            if (queue.size() < settings.limits().pendingEntriesMax()) {
                queue.add(new Held(routed, untilNanos));
            } else {
                routed.refuseOverloaded("waiting appends", settings.timings());
            }
        }
    }

    private PartitionId ownerOf(ExecuteTransaction request) {
        PartitionId owner = request.partition();
        while (!resharding.lineage().childrenOf(owner).isEmpty()) {
            PartitionId child =
                    resharding
                            .lineage()
                            .childOf(owner, Slots.slotOf(request.transaction().partitionKey()));
            if (child == null || !resharding.hasBegun(child)) {
                break;
            }
            owner = child;
        }
        return owner;
    }

    private boolean mustWait(PartitionReplica replica) {
        ReplicaLog log = replica.log();
        if (replica.isStopped() || replica.host().isShuttingDown()) {
            return false;
        }
        if (log.endEntry() != null) {
            return replica.isCoordinating();
        }
        return log.lastIndex() <= 1
                && replica.coordinator() == null
                && !resharding.lineage().parentsOf(replica.partition()).isEmpty();
    }

    /// Routes the waiting writes again if their partition has changed, parents before children.
    private void release() {
        if (held.isEmpty()) {
            return;
        }
        for (PartitionId partition : List.copyOf(held.keySet())) {
            PartitionReplica replica = host.replicaOf(partition);
            if (replica == null
                    || !mustWait(replica)
                    || resharding.lineage().childrenOf(partition).stream()
                            .anyMatch(resharding::hasBegun)) {
                Objects.requireNonNull(held.remove(partition))
                        .forEach(write -> route(write.request, write.untilNanos));
            }
        }
    }

    // ---- transactions ----

    private static boolean isOver(TransactionAttempt attempt, ReplicaLog log) {
        PartitionEnd end = log.confirmedEnd();
        return end != null && attempt.epoch() <= end.position().epoch();
    }

    /// The other parent of a merge cannot end while a lock waits for this answer (E8). It covers
    /// only this attempt, since a later one may have committed in the child (T8).
    private static AppendResult decisionOf(TransactionAttempt attempt, ReplicaLog ended) {
        return ended.ancestry()
                .find(attempt.decidingKey(), attempt.firstEventId())
                .map(EventLocation::entry)
                .filter(attempt::isCommitRecord)
                .<AppendResult>map(ended.ancestry()::duplicateOf)
                .orElse(new AppendResult.Released(ended.partition()));
    }

    // ---- the turn ----

    /// Passes on the writes that can go on, and refuses those that have waited too long.
    public void endTurn() {
        if (isEmpty()) {
            return;
        }
        release();
        for (Queue<Held> queue : held.values()) {
            while (!queue.isEmpty() && queue.element().untilNanos <= clock.getAsLong()) {
                ExecuteTransaction late = queue.remove().request;
                late.answer(
                        new AppendResult.NotCoordinator(late.partition(), null, 0, late.tried()));
            }
        }
        held.values().removeIf(Queue::isEmpty);
        trims.endTurn();
    }

    /// {@return the time at which [#endTurn] has work; the largest number if nothing waits}
    public long dueNanos() {
        if (isEmpty()) {
            return Long.MAX_VALUE;
        }
        return trims.isIdle()
                ? held.values().stream()
                        .mapToLong(queue -> queue.element().untilNanos)
                        .min()
                        .orElseThrow()
                : clock.getAsLong();
    }

    /// {@return whether no write waits}
    public boolean isEmpty() {
        return held.isEmpty() && trims.isIdle();
    }
}
