package io.ridgeline.runtime.append;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.remote.ForwardedAppend;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.thread.EventLoops;
import io.ridgeline.runtime.time.SharedClock;
import io.ridgeline.runtime.trace.TracedWrite;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Routes appends to the shards of their partitions. Thread-safe.
record AppendRouter(NodeContext context, RemoteNodes remoteNodes, AdmissionControl admission) {
    private static final long RETRY_AFTER_MILLIS = 50;
    private static final Refusal OTHER_COORDINATOR =
            Refusal.of(ErrorCode.NOT_READY, "an earlier append has another coordinator");

    /// {@return why a valid append cannot be submitted; null if it can}
    @Nullable Refusal check(ParsedAppend append, Transaction transaction, CallAccess access) {
        // With a mismatch, the only condition is the server's own.
        Refusal forbidden =
                access.check(
                        transaction, append.mismatch() == null ? append.conditions() : List.of());
        if (forbidden != null) {
            return forbidden;
        }
        if (context.isStopping()) {
            return Refusal.stopping();
        }
        if (!context.hasPartitions()) {
            return Refusal.starting();
        }
        PartitionTable table = context.partitions();
        UUID cluster = append.positionCluster();
        if (cluster != null && !cluster.equals(table.clusterId())) {
            return AppendRefusals.of(
                    new AppendResult.PositionInvalid(table.ofKey(transaction.partitionKey()).id()),
                    context.addresses());
        }
        return append.afterOrdinal() == 0 ? null : observe(append.afterOrdinal(), transaction);
    }

    /// Raises the clock to a time that the client has seen (O2). The engine passes it on with a
    /// forwarded append.
    ///
    /// @return the refusal if that time is so far ahead that it would spoil the clock
    private @Nullable Refusal observe(long ordinal, Transaction transaction) {
        SharedClock clock = context.time().clock();
        long now = clock.now();
        if (ordinal <= now) {
            return null;
        }
        if (ordinal <= clock.wall() + SharedClock.LEAD_MAX) {
            clock.raise(ordinal);
            return null;
        }
        String found =
                "is at %s, but this node's clock at %s"
                        .formatted(instantOf(ordinal), instantOf(now));
        // The clocks of the other nodes arrive with their next heartbeats.
        return ordinal <= now + SharedClock.LEAD_MAX
                        || context.partitions().ofKey(transaction.partitionKey()).forwardTarget()
                                == null
                ? Refusal.of(ErrorCode.NOT_READY, "after_ordinal " + found + "; try again")
                : Refusal.invalid(
                        "after_ordinal", found + "; pass only ordinals of this cluster's events");
    }

    private static Instant instantOf(long ordinal) {
        return Instant.ofEpochMilli(Ordinals.toMicros(ordinal) / 1_000);
    }

    /// The appends of one message, routed but not submitted yet.
    ///
    /// @param appends in the order of the message
    /// @param batches one for each shard that has some of them
    record RoutedAppends(List<PendingAppend> appends, Collection<AppendBatch> batches) {

        /// {@return whether some appends were refused without asking a shard}
        boolean hasRefusals() {
            return appends.stream().anyMatch(PendingAppend::isAnswered);
        }

        /// Submits the appends to their shards. Their answers may arrive before this returns, so
        /// the call must have queued the appends already.
        void submit() {
            Executor eventLoop = batches.size() == 1 ? EventLoops.current() : null;
            batches.forEach(batch -> batch.submit(eventLoop));
        }
    }

    /// Routes the appends of one message.
    ///
    /// @param access the streams that the call may write to
    /// @param deadlineNanos the deadline of the call
    /// @param onAnswered called on the threads of shards after some of the appends were answered
    RoutedAppends route(
            List<ParsedAppend> appends,
            CallAccess access,
            long deadlineNanos,
            Runnable onAnswered) {
        Routing routing = new Routing(access, deadlineNanos, onAnswered, null);
        List<PendingAppend> pending = new ArrayList<>(appends.size());
        for (ParsedAppend append : appends) {
            pending.add(routing.route(append));
        }
        return new RoutedAppends(pending, routing.batches.values());
    }

    /// Submits the first appends of a list to their shards, which order them in one turn (decision
    /// 70).
    ///
    /// @param appends at least one
    /// @return the appends that were tried, once all of them have an answer
    CompletableFuture<List<PendingAppend>> submitInOrder(
            List<ParsedAppend> appends, CallAccess access, long deadlineNanos) {
        List<PendingAppend> pending = new ArrayList<>(appends.size());
        CompletableFuture<List<PendingAppend>> answered = new CompletableFuture<>();
        Runnable onAnswered =
                () -> {
                    if (pending.stream().allMatch(PendingAppend::isAnswered)) {
                        answered.complete(pending);
                    }
                };
        Routing routing = new Routing(access, deadlineNanos, onAnswered, new OrderedAppends());
        for (ParsedAppend append : appends) {
            PendingAppend routed = routing.route(append);
            pending.add(routed);
            if (routed.isAnswered() || routed.forwardedPartition() != null) {
                break;
            }
        }
        if (routing.batches.isEmpty()) {
            onAnswered.run();
        }
        for (AppendBatch batch : routing.batches.values()) {

            batch.submit(null);
        }
        return answered;
    }

    private final class Routing {

        private final long nowNanos = System.nanoTime();
        private final SortedMap<Integer, AppendBatch> batches = new TreeMap<>();
        private final CallAccess access;
        private final long deadlineNanos;
        private final Runnable onAnswered;
        private final @Nullable OrderedAppends inOrder;

        Routing(
                CallAccess access,
                long deadlineNanos,
                Runnable onAnswered,
                @Nullable OrderedAppends inOrder) {
            this.inOrder = inOrder;
            this.access = access;
            this.deadlineNanos = deadlineNanos;
            this.onAnswered = onAnswered;
        }

        PendingAppend route(ParsedAppend append) {
            Transaction transaction = append.transaction();
            Refusal refusal = append.refusal();
            if (refusal != null || transaction == null) {
                return new PendingAppend(append.bytes(), Objects.requireNonNull(refusal));
            }
            Refusal obstacle = check(append, transaction, access);
            if (obstacle != null) {
                return new PendingAppend(append.bytes(), obstacle);
            }
            Partition partition = context.partitions().ofKey(transaction.partitionKey());
            boolean isCoordinator = partition.published().role() == Role.COORDINATING;
            if (inOrder != null && !batches.isEmpty() && !isCoordinator) {
                return new PendingAppend(append.bytes(), OTHER_COORDINATOR);
            }
            if (partition.loop().isBlockedByFullDisk()) {
                return new PendingAppend(append.bytes(), blockedByFullDisk(partition));
            }
            if (!admission.tryAcquire(append.bytes())) {
                return new PendingAppend(append.bytes(), overloaded(partition.id()));
            }
            long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(append.timeoutMillis());
            long deadline = earlier(nowNanos + timeoutNanos, deadlineNanos);
            return isCoordinator
                    ? queueHere(append, transaction, partition, deadline)
                    : queueForwarded(append, transaction, partition, deadline);
        }

        private PendingAppend queueHere(
                ParsedAppend append, Transaction transaction, Partition partition, long deadline) {
            AppendBatch batch = batch(partition.loop());
            PendingAppend pending = new PendingAppend(append.bytes(), batch, null, null);
            add(batch, append, transaction, partition, deadline, pending);
            return pending;
        }

        /// The engine forwards the append to the coordinator. Here, a circuit breaker may refuse it
        /// first.
        private PendingAppend queueForwarded(
                ParsedAppend append, Transaction transaction, Partition partition, long deadline) {
            NodeId target = partition.forwardTarget();
            ForwardedAppend forwarded =
                    target == null
                            ? null
                            : remoteNodes.prepareForward(
                                    partition.id(), target, deadline - nowNanos);
            Refusal refused = forwarded == null ? null : forwarded.admit(context.addresses());
            if (refused != null) {
                admission.cancel(append.bytes());
                return new PendingAppend(append.bytes(), refused);
            }
            AppendBatch batch = batch(partition.loop());
            PendingAppend pending = new PendingAppend(append.bytes(), batch, partition, forwarded);
            long forwardDeadline = nowNanos + remoteNodes.settings().appendTimeout().toNanos();
            add(batch, append, transaction, partition, earlier(deadline, forwardDeadline), pending);
            return pending;
        }

        private AppendBatch batch(ShardLoop loop) {
            AppendBatch batch = batches.get(loop.bucketNumber());
            if (batch == null) {
                batch = new AppendBatch(loop, admission, onAnswered, nowNanos, inOrder);
                batches.put(loop.bucketNumber(), batch);
            }
            return batch;
        }

        private static void add(
                AppendBatch batch,
                ParsedAppend append,
                Transaction transaction,
                Partition partition,
                long deadline,
                PendingAppend pending) {
            if (!append.trace().isEmpty()) {
                batch.trace(pending, TracedWrite.of(partition.id(), transaction, append.trace()));
            }
            pending.setMismatch(append.mismatch());
            batch.add(
                    new ExecuteTransaction(
                            partition.id(),
                            transaction,
                            append.conditions(),
                            deadline,
                            0,
                            List.of(),
                            pending),
                    pending,
                    append.bytes());
        }

        private static long earlier(long nanos, long otherNanos) {
            return nanos - otherNanos < 0 ? nanos : otherNanos;
        }
    }

    /// The shard cannot even forward. If other nodes have the partition, the caller tries those.
    private Refusal blockedByFullDisk(Partition partition) {
        if (partition.replicas().equals(List.of(context.self()))) {
            return AppendRefusals.of(
                    new AppendResult.StorageFull(partition.id()), context.addresses());
        }
        return Refusal.of(
                ErrorCode.NOT_READY,
                "the disk of this node's database is full; use another node, or free some space");
    }

    static Refusal overloaded(PartitionId partition) {
        return Refusal.overloaded("memory for appends", RETRY_AFTER_MILLIS).in(partition);
    }
}
