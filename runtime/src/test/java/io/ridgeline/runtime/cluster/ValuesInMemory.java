package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.LogBucket;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// A storage that keeps named values in memory.
public final class ValuesInMemory implements EventStorage {
    final Map<String, ByteBuffer> values = new TreeMap<>();

    @Override
    public LogBucket bucket(int bucket, Set<PartitionId> sole) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<ByteBuffer> read(String name) {
        return Optional.ofNullable(values.get(name)).map(ByteBuffer::duplicate);
    }

    @Override
    public void write(String name, ByteBuffer value) {
        values.put(name, ByteBuffer.allocate(value.remaining()).put(value.duplicate()).flip());
    }

    @Override
    public void close() {}
}
