package io.ridgeline.runtime.layout;

import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.command.CommandRefusals;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Entry;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/// The stream `$layout` in the system partition, which orders the changes of the layout. All
/// methods block.
record LayoutStream(NodeContext context, Partition partition) {
    private static final String NAME = "$layout";
    private static final StreamKey KEY = new StreamKey(NAME, NAME);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The end of the stream. After a recovery, its version is unrelated to that of the layout.
    ///
    /// @param unchanged holds until the next event is appended
    /// @param layout empty if there is no event, or if the last one was lost
    record Tail(Expectation unchanged, Optional<ClusterLayout> layout) {}

    /// {@return the end of the stream in the replica on this node}
    ///
    /// @param lastIndex the last confirmed entry
    Tail read(long lastIndex) {
        Entry last = ConfirmedLog.of(partition, lastIndex).last(KEY).orElse(null);
        if (last == null) {
            return new Tail(new Expectation.NoStream(), Optional.empty());
        }
        Events event = last.transaction().firstEvent();
        return new Tail(
                new Expectation.ExactVersion(event.version()),
                event.type().equals(NAME)
                        ? Optional.of(ClusterLayout.decode(event.data()))
                        : Optional.empty());
    }

    /// {@return the end of the stream, with a linearizable read}
    ///
    /// @throws RefusedException unless this node coordinates the partition
    Tail readLatest() {
        if (!partition.isLocal()) {
            throw new RefusedException(
                    PartitionRefusals.notReplica(
                            partition.id(), partition.replicas(), context.addresses()));
        }
        ReadIndexResult result =
                await(
                        partition.submitReadIndex(
                                new ReadIndexRequest.Level.LinearizableElsewhere(null, null),
                                TIMEOUT_NANOS));
        if (result instanceof ReadIndexResult.Ready ready) {
            return read(ready.watermark().index());
        }
        Refusal refusal = ReadRefusals.of(result, context.addresses());
        throw new RefusedException(
                new Refusal(
                        refusal.code(),
                        "only the coordinator of the system partition "
                                + partition.id()
                                + " can change the layout; if it has none, start its nodes "
                                + partition.replicas()
                                + ", or use 'ridgeline partition recover' if most of them are lost",
                        refusal.metadata()));
    }

    /// Appends a layout.
    ///
    /// @return false if another one was appended after the given end
    /// @throws RefusedException if it fails, or if its outcome is unknown
    boolean append(ClusterLayout layout, Tail after) {
        return InternalAppend.append(
                context,
                partition,
                new StreamCondition(KEY, after.unchanged()),
                NAME,
                "application/octet-stream",
                ByteBuffer.allocate(0),
                layout.encode(),
                CommandRefusals.timedOut(partition.id()));
    }

    /// The engine answers by the deadline, unless its disk is stalled.
    private <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.orTimeout(2 * TIMEOUT_NANOS, TimeUnit.NANOSECONDS).join();
        } catch (CompletionException _) {
            throw new RefusedException(CommandRefusals.timedOut(partition.id()));
        }
    }
}
