package io.ridgeline.spi.storage.support;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StreamEntries;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Supplier;

/// Keeps the queries of a log apart from its formatting and its removal, so that no query sees a
/// part of a log that is gone. Any thread may call it.
public final class GuardedLogReader implements LogReader {
    private final PartitionId partition;
    private final LogReader reader;
    private final StampedLock lock = new StampedLock();
    private boolean isRemoved;

    /// @param reader answers the queries
    public GuardedLogReader(PartitionId partition, LogReader reader) {
        this.partition = partition;
        this.reader = reader;
    }

    /// Waits for the running queries, and runs a change while new ones wait. The change must not
    /// use this reader.
    public void runExclusively(Runnable change) {
        long stamp = lock.writeLock();
        try {
            change.run();
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    /// Waits for the running queries. Later ones throw [StorageException] of kind `REMOVED`.
    public void setRemoved() {
        runExclusively(() -> isRemoved = true);
    }

    /// Runs a query of the storage itself under the same guard. It must not use this reader.
    public <T> T query(Supplier<T> query) {
        long stamp = lock.readLock();
        try {
            if (isRemoved) {
                throw new StorageException(
                        StorageException.Kind.REMOVED,
                        "partition " + partition + " was removed from this node; ask another node");
            }
            return query.get();
        } finally {
            lock.unlockRead(stamp);
        }
    }

    @Override
    public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
        return query(() -> reader.entries(firstIndex, lastIndex, bytesMax));
    }

    @Override
    public List<Entry> storedEntries(long firstIndex, long lastIndex, int bytesMax) {
        return query(() -> reader.storedEntries(firstIndex, lastIndex, bytesMax));
    }

    @Override
    public List<Entry> transactions(
            long sequence, Direction direction, long lastIndex, int bytesMax) {
        return query(() -> reader.transactions(sequence, direction, lastIndex, bytesMax));
    }

    @Override
    public List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
        return query(() -> reader.stream(stream, version, direction, lastIndex, bytesMax));
    }

    @Override
    public StreamEntries streamPage(StreamKey stream, long version, long lastIndex, int bytesMax) {
        return query(() -> reader.streamPage(stream, version, lastIndex, bytesMax));
    }

    @Override
    public Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex) {
        return query(() -> reader.event(partitionKey, id, lastIndex));
    }

    @Override
    public Optional<EventLocation> event(UUID id, long lastIndex) {
        return query(() -> reader.event(id, lastIndex));
    }

    @Override
    public List<String> keysOfEvent(UUID id, long lastIndex) {
        return query(() -> reader.keysOfEvent(id, lastIndex));
    }

    @Override
    public Search.Page search(Search search, long lastIndex, int bytesMax) {
        return query(() -> reader.search(search, lastIndex, bytesMax));
    }

    @Override
    public List<Entry> select(
            Selection selection, long sequence, Direction direction, long lastIndex, int bytesMax) {
        return query(() -> reader.select(selection, sequence, direction, lastIndex, bytesMax));
    }

    @Override
    public Optional<List<StreamKey>> streams(
            String prefix, StreamKey after, long lastIndex, int countMax) {
        return query(() -> reader.streams(prefix, after, lastIndex, countMax));
    }

    @Override
    public boolean mayHaveTrims() {
        return query(reader::mayHaveTrims);
    }

    @Override
    public Map<StreamKey, Long> firstVersions(Set<StreamKey> streams, long lastIndex) {
        return query(() -> reader.firstVersions(streams, lastIndex));
    }
}
