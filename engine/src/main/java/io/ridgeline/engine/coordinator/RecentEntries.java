package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.ByteBudget;
import io.ridgeline.spi.storage.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cache of the newest entries, so that they need not be read back to be sent to the replicas.
///
/// It is bounded in bytes, by itself and together with those of the shard's other partitions. Older
/// entries are read from the log.
final class RecentEntries {
    private final long bytesMax;
    private final ByteBudget shared;
    private @Nullable Entry[] entries = new @Nullable Entry[64];
    private int head;
    private int size;
    private long firstIndex;
    private long bytes;

    /// @param nextIndex the index of the first entry that will be added
    /// @param shared the budget of all partitions of the shard
    RecentEntries(long nextIndex, long bytesMax, ByteBudget shared) {
        this.firstIndex = nextIndex;
        this.bytesMax = bytesMax;
        this.shared = shared;
    }

    /// Drops all entries, and continues at an index.
    void beginAt(long nextIndex) {
        dropAll();
        firstIndex = nextIndex;
    }

    long firstIndex() {
        return firstIndex;
    }

    void add(Entry entry) {
        if (size == entries.length) {
            grow();
        }
        entries[(head + size) & (entries.length - 1)] = entry;
        size++;
        bytes += entry.lengthBytes();
        shared.take(entry.lengthBytes());
        while (size > 0 && (bytes > bytesMax || shared.isExceeded())) {
            dropFirst();
        }
    }

    /// Drops the entries up to an index.
    void dropUpTo(long index) {
        while (size > 0 && firstIndex <= index) {
            dropFirst();
        }
    }

    void dropAll() {
        dropUpTo(Long.MAX_VALUE);
    }

    /// {@return consecutive entries from an index on, which must not be below the first one}
    List<Entry> from(long index, long bytesLimit, int entriesLimit) {
        List<Entry> found = new ArrayList<>();
        long foundBytes = 0;
        for (int place = (int) (index - firstIndex); place < size; place++) {
            Entry entry = entries[(head + place) & (entries.length - 1)];
            if (entry == null) {
                throw new IllegalStateException("no entry at place " + place);
            }
            foundBytes += entry.lengthBytes();
            if (!found.isEmpty() && (foundBytes > bytesLimit || found.size() >= entriesLimit)) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    private void dropFirst() {
        Entry dropped = entries[head];
        if (dropped == null) {
            throw new IllegalStateException("no entry at " + firstIndex);
        }
        bytes -= dropped.lengthBytes();
        shared.release(dropped.lengthBytes());
        entries[head] = null;
        head = (head + 1) & (entries.length - 1);
        size--;
        firstIndex++;
    }

    private void grow() {
        int length = entries.length;
        @Nullable Entry[] more = new @Nullable Entry[2 * length];
        for (int i = 0; i < size; i++) {
            more[i] = entries[(head + i) & (length - 1)];
        }
        entries = more;
        head = 0;
    }
}
