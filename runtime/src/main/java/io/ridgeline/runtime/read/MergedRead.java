package io.ridgeline.runtime.read;

import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.engine.order.MergeRange;
import io.ridgeline.runtime.call.StreamingCall.Step;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.merge.PartitionMerge;
import io.ridgeline.runtime.read.merge.PartitionReceiver;
import io.ridgeline.runtime.read.position.CallReadIndexes;
import io.ridgeline.runtime.read.position.PartitionEnds;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The events of a `ReadAll` call, once its read indexes are known.
///
/// An ordered read ends at the time at which it began. If it goes backward, it first waits until
/// all partitions have closed that time.
final class MergedRead implements AutoCloseable {

    private final MergeContext merges;
    private final ReadPlan plan;
    private final MergeStart start;
    private final CallReadIndexes readIndexes;
    private final ReadContext context;
    private final long patienceNanos;
    private final Map<Partition, PartitionCursor> cursors = new HashMap<>();
    private final MergeRange range;
    private final LimitedWriter writer;

    /// The ends that a backward read has waited for. Another replica, which a node may fetch from
    /// later, must not shorten them.
    private final Map<Partition, ReadIndex.UpTo> closedEnds = new HashMap<>();

    private PartitionMerge merge;

    /// Whether [#merge] only waits for the closed times of a backward read.
    private boolean isClosing;

    private boolean hasAnswered;

    /// The output of the current step.
    private @Nullable ReadOutput output;

    MergedRead(ReadPlan plan, MergeStart start, CallReadIndexes readIndexes, ReadContext context) {
        this.merges = context.scope().merges();
        this.plan = plan;
        this.start = start;
        this.readIndexes = readIndexes;
        this.context = context;
        // The caller should learn the reason before it gives up.
        patienceNanos = (context.deadlineNanos() - System.nanoTime()) / 10 * 9;
        writer = new LimitedWriter(plan, context.access());
        plan.parts().forEach(part -> cursors.put(part.partition(), part.cursor()));
        range =
                start.range().ordered()
                        ? start.range().upTo(merges.time().clock().now())
                        : start.range();
        isClosing = range.ordered() && !range.isForward();
        merge =
                isClosing
                        ? merge(
                                new MergeRange(
                                        Direction.FORWARD, range.last() + 1, range.last(), true),
                                plan.partitions(),
                                partition ->
                                        new Receiver(PartitionCursor.after(partition, null, -1)))
                        : merge(range, plan.partitions(), this::receiver);
    }

    private PartitionMerge merge(
            MergeRange part,
            Collection<Partition> selected,
            Function<Partition, PartitionReceiver> receivers) {
        return new PartitionMerge(
                merges,
                new MergeStart(part, start.sequences()),
                selected,
                range.ordered() && plan.scope() == ReadPlan.Scope.ALL,
                partition -> receivers.apply(merges.partitions().requireReadable(partition)),
                context.wake());
    }

    private PartitionReceiver receiver(Partition partition) {
        PartitionCursor cursor = cursors.get(partition);
        return new Receiver(
                cursor == null ? ReadPlanner.cursor(partition, start, plan.filter()) : cursor);
    }

    Step step(ReadOutput current) {
        output = current;
        if (range.ordered() && !isClosing && !hasAnswered) {
            hasAnswered = true;
            current.send(ReadResponse.getDefaultInstance());
        }
        LogMerge.Pause pause =
                writer.isAtLimit() && !isClosing ? LogMerge.Pause.DRAINED : merge.step();
        if (pause == LogMerge.Pause.WAITING) {
            List<PartitionId> awaited =
                    merge.waitedNanos() > patienceNanos ? merge.awaitedPartitions() : List.of();
            if (!awaited.isEmpty()) {
                throw new RefusedException(ReadRefusals.notClosed(awaited));
            }
            return Step.WAIT;
        } else if (pause == LogMerge.Pause.YIELDED) {
            return Step.MORE;
        } else if (isClosing) {
            isClosing = false;
            merge.close();
            merge =
                    merge(
                            range,
                            plan.scope() == ReadPlan.Scope.ALL
                                    ? merges.partitions().partitions(List.of())
                                    : plan.partitions(),
                            this::receiver);
            return Step.MORE;
        } else if (range.ordered() && current.response().length() == 0) {
            current.send(ReadResponse.getDefaultInstance());
        }
        return Step.DONE;
    }

    /// {@return the opaque checkpoint after the events so far; empty if the read has none}
    String checkpoint() {
        return hasAnswered ? merge.checkpoint() : "";
    }

    @Override
    public void close() {
        merge.close();
    }

    private final class Receiver implements PartitionReceiver {
        private final PartitionCursor cursor;

        Receiver(PartitionCursor cursor) {
            this.cursor = cursor;
        }

        @Override
        public PartitionCursor cursor() {
            return cursor;
        }

        @Override
        public ReadIndex.UpTo end() {
            Partition partition = cursor.partition();
            if (!range.ordered()) {
                return readIndexes.of(partition);
            }
            ReadIndex.UpTo present = PartitionReceiver.super.end();
            if (isClosing) {
                closedEnds.put(partition, present);
            }
            return closedEnds.getOrDefault(partition, present);
        }

        @Override
        public boolean accept(Transaction transaction, Events event) {
            return writer.write(cursor, transaction, event, Objects.requireNonNull(output));
        }

        @Override
        public void onEnded(PartitionEnd end) {
            if (!isClosing) {
                ConfirmedLog.readableState(cursor.partition());
                Objects.requireNonNull(output)
                        .send(
                                ReadResponse.newBuilder()
                                        .setEnded(
                                                PartitionEnds.toMessage(
                                                        cursor.partition().id(), end))
                                        .build());
            }
        }
    }
}
