package com.example.plugin;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.support.GuardedLogReader;
import java.util.Optional;
import java.util.UUID;

/// The log of a partition. One thread owns it, and [MemoryLogReader] is what it shares with others.
final class MemoryLog implements PartitionLog {
    private static final int ENTRY_BYTES_MAX = 64 << 20;

    private final PartitionId partition;
    private final NodeId node;
    private final MemoryBucket bucket;
    private final MemoryLogReader entries = new MemoryLogReader();
    private final GuardedLogReader reader;
    private UUID storageId = UUID.randomUUID();
    private HardState hardState;
    private LogPosition durable = LogPosition.NONE;
    private LogPosition watermark = LogPosition.NONE;

    MemoryLog(PartitionId partition, NodeId node, MemoryBucket bucket) {
        this.partition = partition;
        this.node = node;
        this.bucket = bucket;
        reader = new GuardedLogReader(partition, entries);
        hardState = HardState.initial(node);
    }

    @Override
    public LogState state() {
        return new LogState(
                storageId,
                entries.last(),
                durable,
                entries.nextSequence(),
                hardState,
                watermark,
                new Condition.Clean());
    }

    @Override
    public void append(Entry entry) {
        bucket.requireOpen();
        if (entry.lengthBytes() > ENTRY_BYTES_MAX) {
            throw new StorageException(
                    StorageException.Kind.TOO_LARGE,
                    entry + " has " + entry.lengthBytes() + " bytes, at most " + ENTRY_BYTES_MAX);
        }
        LogPosition last = entries.last();
        boolean follows =
                entry.partition().equals(partition)
                        && entry.index() == last.index() + 1
                        && entry.epoch() >= last.epoch()
                        && (!entry.hasEvents()
                                || entry.transaction().firstSequence() == entries.nextSequence());
        if (!follows) {
            throw new IllegalArgumentException(
                    entry + " does not follow " + last + " of partition " + partition);
        }
        bucket.changed(entries.add(entry));
    }

    @Override
    public void truncateAfter(long lastIndex) {
        bucket.requireOpen();
        if (lastIndex < watermark.index()) {
            throw new IllegalArgumentException(lastIndex + " is below the watermark " + watermark);
        }
        removeAfter(lastIndex);
    }

    private void removeAfter(long lastIndex) {
        bucket.changed(-entries.removeAfter(lastIndex));
        if (durable.index() > lastIndex) {
            durable = entries.last();
        }
    }

    @Override
    public void saveHardState(HardState newState) {
        bucket.requireOpen();
        hardState = newState;
        bucket.changed(0);
    }

    @Override
    public void confirm(LogPosition confirmed) {
        if (epochAt(confirmed.index()) != confirmed.epoch()) {
            throw new IllegalArgumentException("the log has no entry " + confirmed);
        }
        if (confirmed.index() > watermark.index()) {
            watermark = confirmed;
        }
    }

    /// Makes all changes durable, as far as memory is.
    void sync() {
        durable = entries.last();
    }

    @Override
    public void format() {
        bucket.requireOpen();
        storageId = UUID.randomUUID();
        hardState = HardState.initial(node);
        watermark = LogPosition.NONE;
        removeAfter(0);
    }

    @Override
    public boolean repair(Entry entry) {
        return false;
    }

    @Override
    public long epochAt(long index) {
        return entries.epochAt(index);
    }

    @Override
    public Optional<Entry> configuration(long lastIndex) {
        return entries.configuration(lastIndex);
    }

    @Override
    public Optional<Entry> lastLocks() {
        return entries.lastLocks();
    }

    @Override
    public long lastVersion(StreamKey stream) {
        return entries.lastVersion(stream);
    }

    @Override
    public Optional<EventLocation> find(String partitionKey, UUID id) {
        return entries.event(partitionKey, id, Long.MAX_VALUE);
    }

    @Override
    public LogReader reader() {
        return reader;
    }

    /// Frees the memory of the log, which nobody can read afterwards.
    void remove() {
        reader.setRemoved();
        removeAfter(0);
    }
}
