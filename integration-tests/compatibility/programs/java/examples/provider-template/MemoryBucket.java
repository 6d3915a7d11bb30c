package com.example.plugin;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/// A group of logs. Only [#close] is called by other threads than the owner of the bucket.
final class MemoryBucket implements LogBucket {
    private final NodeId node;
    private final AtomicLong bytesFree;
    private final TreeMap<PartitionId, MemoryLog> logs = new TreeMap<>();
    private boolean dirty;
    private volatile boolean closed;

    /// @param bytesFree the memory that all buckets share
    MemoryBucket(NodeId node, AtomicLong bytesFree) {
        this.node = node;
        this.bytesFree = bytesFree;
    }

    @Override
    public SortedSet<PartitionId> partitions() {
        return new TreeSet<>(logs.keySet());
    }

    @Override
    public PartitionLog open(PartitionId partition) {
        requireOpen();
        return logs.computeIfAbsent(partition, id -> new MemoryLog(id, node, this));
    }

    @Override
    public void remove(PartitionId partition) {
        requireOpen();
        MemoryLog log = logs.remove(partition);
        if (log != null) {
            log.remove();
        }
    }

    /// Notes a change, and the memory that it takes or frees.
    void changed(long bytes) {
        bytesFree.addAndGet(-bytes);
        dirty = true;
    }

    @Override
    public boolean isDirty() {
        return dirty;
    }

    @Override
    public void sync() {
        requireOpen();
        logs.values().forEach(MemoryLog::sync);
        dirty = false;
    }

    @Override
    public boolean maintain() {
        return false;
    }

    @Override
    public long clientBytesFree() {
        return Math.max(0, bytesFree.get());
    }

    @Override
    public void close() {
        closed = true;
    }

    void requireOpen() {
        if (closed) {
            throw new StorageException(StorageException.Kind.CLOSED, "the bucket is closed");
        }
    }
}
