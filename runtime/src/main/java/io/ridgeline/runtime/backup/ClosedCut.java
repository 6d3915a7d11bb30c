package io.ridgeline.runtime.backup;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.time.ClosedTimeWaiters;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Waits until the replica of a partition has all events that will ever be at or below a time.
final class ClosedCut implements Runnable {
    private final Partition partition;
    private final ClosedTimeWaiters waiters;
    private final long time;
    private final long deadlineNanos;
    private final CompletableFuture<@Nullable Void> done = new CompletableFuture<>();

    /// The first closed time that is late enough. A replica that lags might never reach the latest.
    private volatile @Nullable ClosedTime closed;

    private ClosedCut(
            Partition partition, ClosedTimeWaiters waiters, long time, long deadlineNanos) {
        this.partition = partition;
        this.waiters = waiters;
        this.time = time;
        this.deadlineNanos = deadlineNanos;
    }

    /// {@return a stage that also completes if the partition ends} It fails with [RefusedException]
    /// at the deadline.
    static CompletableFuture<@Nullable Void> await(
            Partition partition, ClosedTimeWaiters waiters, long time, long deadlineNanos) {
        ClosedCut cut = new ClosedCut(partition, waiters, time, deadlineNanos);
        waiters.add(cut);
        cut.run();
        return cut.done.whenComplete((_, _) -> waiters.remove(cut));
    }

    @Override
    public void run() {
        ClosedTime known = closed;
        if (known == null || known.time() < time) {
            known = partition.closed();
            closed = known;
        }
        PartitionView state = partition.published();
        if (state.end() != null
                || (known != null
                        && known.time() >= time
                        && known.history() == state.history()
                        && known.lastSequence() <= state.lastSequence())) {
            done.complete(null);
        } else if (System.nanoTime() - deadlineNanos > 0) {
            done.completeExceptionally(
                    RefusedException.of(
                            ErrorCode.QUORUM_UNAVAILABLE,
                            "the coordinator of partition %s does not answer; see 'ridgeline health', and repeat the backup"
                                    .formatted(partition.id())));
        } else {
            waiters.request(time);
        }
    }
}
