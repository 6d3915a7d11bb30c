package io.ridgeline.engine.request;

import io.ridgeline.engine.settings.Timings;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A client's request to append events.
///
/// The reply is called exactly once, on the shard's thread, soon after the deadline at the latest.
/// Confirmed writes of a partition are answered in log order. The reply must not call the shard.
public final class ExecuteTransaction {
    private final PartitionId partition;
    private Transaction transaction;
    private final List<AppendCondition> conditions;
    private final @Nullable TransactionStep step;
    private final long deadlineNanos;
    private final int hops;
    private final List<NodeId> tried;
    private final Consumer<AppendResult> reply;

    /// @param transaction made by [Transaction#of] on the caller's thread. The engine assigns its
    ///   sequences and versions, so it must not be used for another request
    /// @param conditions on the streams or events of its partition key
    /// @param deadlineNanos on the shard's clock
    /// @param hops the number of nodes that have forwarded the request
    /// @param tried the nodes that have had the request, without this one
    public ExecuteTransaction(
            PartitionId partition,
            Transaction transaction,
            List<AppendCondition> conditions,
            long deadlineNanos,
            int hops,
            List<NodeId> tried,
            Consumer<AppendResult> reply) {
        this(partition, transaction, conditions, null, deadlineNanos, hops, tried, reply);
    }

    /// @param step null for an ordinary append
    public ExecuteTransaction(
            PartitionId partition,
            Transaction transaction,
            List<AppendCondition> conditions,
            @Nullable TransactionStep step,
            long deadlineNanos,
            int hops,
            List<NodeId> tried,
            Consumer<AppendResult> reply) {
        this.step = step;
        this.partition = partition;
        this.transaction = transaction;
        this.conditions = conditions;
        this.deadlineNanos = deadlineNanos;
        this.hops = hops;
        this.tried = tried;
        this.reply = reply;
    }

    /// {@return the partition}
    public PartitionId partition() {
        return partition;
    }

    /// {@return the events}
    public Transaction transaction() {
        return transaction;
    }

    /// Replaces the events by the same ones with their commit time.
    public void setTransaction(Transaction timed) {
        transaction = timed;
    }

    /// {@return the conditions}
    public List<AppendCondition> conditions() {
        return conditions;
    }

    /// {@return the step of a transaction over several keys; null for an ordinary append}
    public @Nullable TransactionStep step() {
        return step;
    }

    /// {@return the deadline of the answer, on the shard's clock}
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /// {@return the number of nodes that have forwarded the request}
    public int hops() {
        return hops;
    }

    /// {@return the nodes that have had the request}
    public List<NodeId> tried() {
        return tried;
    }

    /// Answers the request.
    public void answer(AppendResult result) {
        reply.accept(result);
    }

    /// Refuses the request because a limit is reached.
    ///
    /// @param limit the name of the limit
    public void refuseOverloaded(String limit, Timings timings) {
        answer(new AppendResult.Overloaded(partition, limit, timings.resendNanos()));
    }

    /// {@return the same request after one more hop}
    public ExecuteTransaction hopped(NodeId node, Consumer<AppendResult> nextReply) {
        return new ExecuteTransaction(
                partition,
                transaction,
                conditions,
                step,
                deadlineNanos,
                hops + 1,
                with(tried, node),
                nextReply);
    }

    /// {@return the same request for a child of its partition} Its hops are counted anew.
    public ExecuteTransaction redirected(PartitionId child) {
        return new ExecuteTransaction(
                child, transaction, conditions, step, deadlineNanos, 0, List.of(), reply);
    }

    /// {@return the same request with another receiver of its result}
    public ExecuteTransaction withReply(Consumer<AppendResult> other) {
        return new ExecuteTransaction(
                partition, transaction, conditions, step, deadlineNanos, hops, tried, other);
    }

    private static List<NodeId> with(List<NodeId> nodes, NodeId node) {
        List<NodeId> all = new ArrayList<>(nodes);
        all.add(node);
        return List.copyOf(all);
    }
}
