package io.ridgeline.runtime.append;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Appends events to the streams that nodes keep for themselves.
public final class InternalAppend {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private InternalAppend() {}

    /// Appends an event, and blocks until it is confirmed.
    ///
    /// @param unknown the error for an unknown outcome
    /// @return false if the stream is not as expected
    /// @throws RefusedException if it fails, or if its outcome is unknown
    public static boolean append(
            NodeContext context,
            Partition partition,
            StreamCondition expected,
            String type,
            String contentType,
            ByteBuffer metadata,
            ByteBuffer data,
            Refusal unknown) {
        StreamKey stream = expected.stream();
        NewEvent event =
                new NewEvent(
                        UUID.randomUUID(),
                        stream.stream(),
                        type,
                        contentType,
                        context.wallClock().micros(),
                        0,
                        List.of(),
                        metadata,
                        data);
        return execute(
                context,
                partition,
                Transaction.of(stream.partitionKey(), List.of(event)),
                List.of(expected),
                unknown);
    }

    /// {@return the result of a write, which comes within some seconds}
    public static CompletableFuture<AppendResult> submit(
            Partition partition, Transaction transaction, List<AppendCondition> conditions) {
        CompletableFuture<AppendResult> answer = new CompletableFuture<>();
        ExecuteTransaction request =
                new ExecuteTransaction(
                        partition.id(),
                        transaction,
                        conditions,
                        System.nanoTime() + TIMEOUT_NANOS,
                        0,
                        List.of(),
                        answer::complete);
        partition.loop().submit((shard, now) -> shard.onExecute(request, now));
        // The engine answers by the deadline, unless its disk is stalled.
        AppendResult stalled =
                new AppendResult.Indeterminate(
                        partition.id(), AppendResult.Indeterminate.Cause.TIMEOUT);
        return answer.completeOnTimeout(stalled, 2 * TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
    }

    /// Writes a transaction, and blocks until it is confirmed.
    ///
    /// @param unknown the error for an unknown outcome
    /// @return false if a stream is not as expected
    /// @throws RefusedException if it fails, or if its outcome is unknown
    public static boolean execute(
            NodeContext context,
            Partition partition,
            Transaction transaction,
            List<AppendCondition> conditions,
            Refusal unknown) {
        AppendResult result = submit(partition, transaction, conditions).join();
        if (result instanceof AppendResult.Appended
                || result instanceof AppendResult.VersionConflict) {
            return result instanceof AppendResult.Appended;
        }
        throw new RefusedException(
                result instanceof AppendResult.Indeterminate
                        ? unknown
                        : AppendRefusals.of(result, context.addresses()));
    }
}
