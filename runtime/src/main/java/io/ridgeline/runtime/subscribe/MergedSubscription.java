package io.ridgeline.runtime.subscribe;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.runtime.read.ReadPlan;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.merge.PartitionMerge;
import io.ridgeline.runtime.read.merge.PartitionReceiver;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.util.List;
import java.util.function.Consumer;

/// Sends the events of a subscription to several partitions, merged by commit time. For one thread
/// at a time.
final class MergedSubscription implements AutoCloseable {
    private final SubscriptionPlan plan;
    private final SubscriptionFrames frames;
    private final SubscriberProgress progress;
    private final PartitionMerge merge;

    /// The events that were passed since the frames last counted them.
    private long uncounted;

    private boolean wasStalled;

    /// @param onAdded gets each child that was not among the partitions so far
    /// @param wake continues the call
    MergedSubscription(
            MergeContext context,
            MergeStart start,
            SubscriptionPlan plan,
            SubscriptionFrames frames,
            SubscriberProgress progress,
            Consumer<SubscribedPartition> onAdded,
            Runnable wake) {
        this.plan = plan;
        this.frames = frames;
        this.progress = progress;
        merge =
                new PartitionMerge(
                        context,
                        start,
                        plan.partitions().stream().map(SubscribedPartition::partition).toList(),
                        plan.scope() == ReadPlan.Scope.ALL,
                        partition -> new Receiver(plan.begin(partition, onAdded)),
                        wake);
        if (start.range().ordered()) {
            frames.beginOrdered(merge::checkpoint, merge::checkpointOrdinal);
        }
    }

    /// Sends the events that are due.
    ///
    /// @return whether more may be due at once
    boolean step() {
        frames.beginPage();
        LogMerge.Pause pause;
        try {
            pause = merge.step();
        } finally {
            // The subscriber gets the events before one that cannot be read.
            frames.sendEvents();
        }
        frames.countEvents(takeUncounted());
        plan.active().forEach(progress::onSent);
        List<PartitionId> stalled = merge.stalledPartitions();
        frames.setStalled(stalled);
        if (!stalled.isEmpty() && !wasStalled) {
            frames.sendHeartbeat();
        }
        wasStalled = !stalled.isEmpty();
        return pause == LogMerge.Pause.YIELDED;
    }

    private long takeUncounted() {
        long events = uncounted;
        uncounted = 0;
        return events;
    }

    @Override
    public void close() {
        merge.close();
    }

    private final class Receiver implements PartitionReceiver {
        private final SubscribedPartition partition;

        Receiver(SubscribedPartition partition) {
            this.partition = partition;
            partition.cursor().narrowTo(frames.filter());
        }

        @Override
        public PartitionCursor cursor() {
            return partition.cursor();
        }

        @Override
        public void onPassed(long sequence) {
            uncounted += partition.onPassed(sequence);
        }

        @Override
        public boolean accept(Transaction transaction, Events event) {
            return frames.add(cursor().writer(), transaction, event, takeUncounted());
        }

        @Override
        public void onEnded(PartitionEnd end) {
            frames.sendEvents();
            progress.onSent(partition);
            frames.sendEnds(List.of(plan.finish(partition, end)));
        }
    }
}
