package com.example.plugin;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/// The buckets and small values of a node. Any thread may call it.
final class MemoryStorage implements EventStorage {
    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,64}");
    private static final int VALUE_BYTES_MAX = 1 << 20;

    private final NodeId node;
    private final AtomicLong bytesFree;
    private final Map<Integer, MemoryBucket> buckets = new HashMap<>();
    private final Map<String, ByteBuffer> values = new HashMap<>();
    private boolean closed;

    MemoryStorage(NodeId node, long bytesMax) {
        this.node = node;
        bytesFree = new AtomicLong(bytesMax);
    }

    @Override
    public synchronized LogBucket bucket(int bucket, Set<PartitionId> unreplicated) {
        requireOpen();
        return buckets.computeIfAbsent(bucket, _ -> new MemoryBucket(node, bytesFree));
    }

    @Override
    public synchronized Optional<ByteBuffer> read(String name) {
        requireValid(name);
        requireOpen();
        return Optional.ofNullable(values.get(name)).map(ByteBuffer::duplicate);
    }

    @Override
    public synchronized void write(String name, ByteBuffer value) {
        requireValid(name);
        requireOpen();
        if (value.remaining() > VALUE_BYTES_MAX) {
            throw new StorageException(
                    StorageException.Kind.TOO_LARGE,
                    name + " has " + value.remaining() + " bytes, at most " + VALUE_BYTES_MAX);
        }
        ByteBuffer copy = ByteBuffer.allocate(value.remaining());
        values.put(name, copy.put(value.duplicate()).flip());
    }

    @Override
    public synchronized void close() {
        closed = true;
        buckets.values().forEach(MemoryBucket::close);
    }

    private void requireOpen() {
        if (closed) {
            throw new StorageException(StorageException.Kind.CLOSED, "the storage is closed");
        }
    }

    private static void requireValid(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("invalid name \"" + name + "\"");
        }
    }
}
