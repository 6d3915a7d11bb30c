package io.ridgeline.runtime.timer;

import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.timer.TimerIndex;
import io.ridgeline.engine.timer.TimerLogs;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.Selection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/// The logs of a partition for one epoch in which this node coordinates it. All methods may block,
/// and throw `RefusedException` or `StorageException`.
///
/// @param begin the state once the start of the epoch was confirmed
record CoordinatedLogs(PartitionTable table, Partition owner, PartitionView begin)
        implements TimerLogs {
    private static final int PAGE_BYTES = 4 << 10;

    /// {@return whether the partition or an ancestor has ever had a timer}
    boolean haveTimers() {
        for (Partition log : owner.withAncestors()) {
            for (long next = lastSequence(log.id()); next >= 0; ) {
                List<Entry> page =
                        select(log.id(), TimerIndex.ALL, next, Direction.BACKWARD, PAGE_BYTES);
                if (page.stream().anyMatch(entry -> !TimerRecord.allIn(entry).isEmpty())) {
                    return true;
                }
                next = page.isEmpty() ? -1 : page.getLast().transaction().firstSequence() - 1;
            }
        }
        return false;
    }

    @Override
    public PartitionId partition() {
        return owner.id();
    }

    @Override
    public List<PartitionId> parentsOf(PartitionId log) {
        return table.lineage().parentsOf(log);
    }

    @Override
    public boolean owns(String partitionKey) {
        return table.allOfSlot(Slots.slotOf(partitionKey)).contains(owner);
    }

    @Override
    public int history(PartitionId log) {
        return find(log).published().history();
    }

    @Override
    public long lastSequence(PartitionId log) {
        return ConfirmedLog.readableState(find(log)).lastVisibleSequence();
    }

    /// Appends without timers cost no search.
    @Override
    public boolean mayHaveTimersAfter(PartitionId log, long sequence) {
        return !log.equals(owner.id())
                || sequence < Math.max(begin.lastSequence(), owner.lastTimerSequence());
    }

    @Override
    public List<Entry> select(
            PartitionId log,
            Selection selection,
            long sequence,
            Direction direction,
            int bytesMax) {
        return ConfirmedLog.published(find(log)).select(selection, sequence, direction, bytesMax);
    }

    @Override
    public List<Entry> transactionAt(PartitionId log, long sequence) {
        return ConfirmedLog.published(find(log)).transactions(sequence, Direction.FORWARD, 1);
    }

    @Override
    public Optional<Transaction> transactionFrom(StreamKey stream, long version) {
        return logsOf(stream)
                .transactionFrom(stream, version, owner.published().watermark().index());
    }

    @Override
    public boolean isDeleted(StreamKey stream) {
        return logsOf(stream).firstVersion(stream, owner.published().watermark().index())
                == Trim.DELETED;
    }

    @Override
    public Optional<EventLocation> event(String partitionKey, UUID id) {
        return logsOf(new StreamKey(partitionKey, partitionKey)).all().stream()
                .flatMap(log -> ConfirmedLog.published(log).event(partitionKey, id).stream())
                .findFirst();
    }

    private KeyPartitions logsOf(StreamKey stream) {
        List<Partition> all = table.allOfSlot(Slots.slotOf(stream.partitionKey()));
        return new KeyPartitions(all.subList(0, all.indexOf(owner) + 1));
    }

    private Partition find(PartitionId log) {
        return Objects.requireNonNull(table.get(log));
    }
}
