package io.ridgeline.engine;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An in-memory implementation of the storage SPI that simulates power failures.
public final class MemoryBucket implements LogBucket {
    private final TreeMap<PartitionId, MemoryLog> logs = new TreeMap<>();
    private long storageIds;
    private boolean dirty;
    private int syncs;
    private long bytesFree = Long.MAX_VALUE;
    private long replicatedBytesFree = Long.MAX_VALUE;
    private @Nullable StorageException failure;

    /// @param seed determines the storage ids
    public MemoryBucket(long seed) {
        storageIds = seed << 32;
    }

    UUID nextStorageId() {
        return new UUID(++storageIds, 0x52696467L);
    }

    void markDirty() {
        dirty = true;
    }

    void check() {
        if (failure != null) {
            throw new StorageException(StorageException.Kind.CLOSED, "stopped by a failed sync");
        }
    }

    /// Makes all syncs fail from now on.
    public void failSyncs() {
        failure = new StorageException(StorageException.Kind.FAILED, "fsync: input/output error");
    }

    /// Sets the number of bytes that clients may still append.
    public void setBytesFree(long bytes) {
        bytesFree = bytes;
    }

    /// {@return the number of syncs so far}
    public int syncs() {
        return syncs;
    }

    /// Simulates a power failure, which loses unsynced writes.
    public void powerCut() {
        logs.values().forEach(MemoryLog::powerCut);
        dirty = false;
    }

    /// Deletes everything, like a replaced disk.
    public void wipe() {
        logs.clear();
        dirty = false;
    }

    @Override
    public SortedSet<PartitionId> partitions() {
        return new TreeSet<>(logs.keySet());
    }

    @Override
    public PartitionLog open(PartitionId partition) {
        return logs.computeIfAbsent(partition, id -> new MemoryLog(id, this));
    }

    @Override
    public void remove(PartitionId partition) {
        check();
        dirty |= logs.remove(partition) != null;
    }

    /// {@return the log of a partition, for inspection}
    public MemoryLog log(PartitionId partition) {
        return (MemoryLog) open(partition);
    }

    @Override
    public boolean isDirty() {
        return dirty;
    }

    @Override
    public void sync() {
        if (failure != null) {
            throw failure;
        }
        logs.values().forEach(MemoryLog::synced);
        dirty = false;
        syncs++;
    }

    @Override
    public boolean maintain() {
        return false;
    }

    @Override
    public long clientBytesFree() {
        return bytesFree;
    }

    /// Sets the space for events from other replicas.
    public void setReplicatedBytesFree(long bytes) {
        replicatedBytesFree = bytes;
    }

    @Override
    public long replicatedBytesFree() {
        return replicatedBytesFree;
    }

    @Override
    public void close() {}
}
