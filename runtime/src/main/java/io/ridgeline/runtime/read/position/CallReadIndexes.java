package io.ridgeline.runtime.read.position;

import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The read indexes of one call, by partition. The coordinator is asked only if this node does not
/// know them itself; meanwhile the call waits.
public final class CallReadIndexes {
    private final ReadIndexes readIndexes;
    private final Runnable wake;
    private final ConcurrentMap<PartitionId, ReadIndex.UpTo> known = new ConcurrentHashMap<>();
    private final AtomicInteger awaited = new AtomicInteger();
    private volatile @Nullable Refusal refusal;

    /// @param wake continues the call
    public CallReadIndexes(ReadIndexes readIndexes, Runnable wake) {
        this.readIndexes = readIndexes;
        this.wake = wake;
    }

    /// Requests a read of the events that this node knows to be confirmed.
    ///
    /// @param sequence a sequence that the read must include, because the caller claims to have
    ///   seen it; −1 for none
    /// @throws RefusedException if the partition cannot be read here at the moment
    public void require(Partition partition, long sequence, long deadlineNanos) {
        PartitionView published = ConfirmedLog.readableState(partition);
        if (sequence <= published.lastSequence()) {
            known.put(partition.id(), ReadIndex.UpTo.of(published));
        } else {
            ask(partition, new Level.Session(published.history(), sequence), -1, deadlineNanos);
        }
    }

    /// Requests a read of everything that was acknowledged before.
    ///
    /// @param partitionKey the key whose open transactions it waits for; empty for all, null for
    ///   none
    /// @param sequence a sequence that the read must include, because the caller claims to have
    ///   seen it; −1 for none
    /// @throws RefusedException if the partition cannot be read here at the moment
    public void requireLatest(
            Partition partition, @Nullable String partitionKey, long sequence, long deadlineNanos) {
        ConfirmedLog.readableState(partition);
        ReadIndexResult.Ready standing = partition.standingReadIndex();
        ReadIndex.UpTo index = standing == null ? null : ReadIndex.UpTo.of(standing);
        if (index != null && sequence <= index.lastSequence() && index.end() == null) {
            known.put(partition.id(), index);
        } else {
            ask(partition, new Level.Linearizable(partitionKey), sequence, deadlineNanos);
        }
    }

    private void ask(Partition partition, Level level, long sequence, long deadlineNanos) {
        awaited.incrementAndGet();
        readIndexes.request(
                partition,
                level,
                deadlineNanos,
                index -> {
                    switch (ReadIndexes.including(sequence, partition, index)) {
                        case ReadIndex.UpTo upTo -> known.put(partition.id(), upTo);
                        case ReadIndex.Refused(Refusal why) -> refusal = why;
                    }
                    if (index instanceof ReadIndex.UpTo upTo && upTo.end() != null) {
                        // The read will look for the children of the partition.
                        ReadIndexes.afterPublishing(partition, this::onAnswered);
                    } else {
                        onAnswered();
                    }
                });
    }

    private void onAnswered() {
        if (awaited.decrementAndGet() == 0) {
            wake.run();
        }
    }

    /// {@return whether all read indexes are known; if not, the call is continued once they are}
    ///
    /// @throws RefusedException if one of them was refused
    public boolean areKnown() {
        Refusal refused = refusal;
        if (refused != null) {
            throw new RefusedException(refused);
        }
        return awaited.get() == 0;
    }

    /// {@return whether the read index of a partition was requested and is known}
    public boolean knows(Partition partition) {
        return known.containsKey(partition.id());
    }

    /// {@return the read index of a partition, which must be known}
    public ReadIndex.UpTo of(Partition partition) {
        ReadIndex.UpTo index = known.get(partition.id());
        if (index == null) {
            throw new IllegalStateException("no read index of partition " + partition.id());
        }
        return index;
    }
}
