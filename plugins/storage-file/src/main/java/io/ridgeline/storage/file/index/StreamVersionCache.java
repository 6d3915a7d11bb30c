package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.StreamKey;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The last versions of the streams that were used most recently (M12). Only for the bucket's
/// owner.
///
/// There are two maps. Once the recent one is full, it replaces the older one. Unlike a single map
/// in the order of use, this needs no list whose scattered nodes every append would change.
final class StreamVersionCache {
    private record Key(int logId, StreamKey stream) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key key && logId == key.logId && stream.equals(key.stream);
        }

        @Override
        public int hashCode() {
            return 31 * stream.hashCode() + logId;
        }
    }

    /// Changed in place, so that an append gives the garbage collector no old object to scan.
    private static final class Head {
        private final Key key;
        private long version;

        Head(Key key) {
            this.key = key;
        }
    }

    /// A stream counts once more for so many characters of its name and key. Otherwise, a cache of
    /// the longest names would take over 100 MB.
    private static final int CHARACTERS_PER_STREAM = 128;

    private final int recentMax;
    private int recentCount;
    private Map<Key, Head> recent = new HashMap<>();
    private Map<Key, Head> older = new HashMap<>();

    /// @param streamsMax the maximum number of streams
    StreamVersionCache(int streamsMax) {
        recentMax = Math.max(1, streamsMax / 2);
    }

    /// {@return the last version of a stream, or [PartitionIndex#NOT_CACHED]}
    long get(int logId, StreamKey stream) {
        @Nullable Head head = find(new Key(logId, stream));
        return head == null ? PartitionIndex.NOT_CACHED : head.version;
    }

    void put(int logId, StreamKey stream, long version) {
        Key key = new Key(logId, stream);
        @Nullable Head head = find(key);
        if (head == null) {
            head = new Head(key);
            addRecent(head);
        }
        head.version = version;
    }

    private @Nullable Head find(Key key) {
        @Nullable Head head = recent.get(key);
        if (head == null) {
            head = older.get(key);
            if (head != null) {
                addRecent(head);
            }
        }
        return head;
    }

    private void addRecent(Head head) {
        recent.put(head.key, head);
        recentCount += countOf(head.key);
        if (recentCount >= recentMax) {
            recentCount = 0;
            older = recent;
            recent = new HashMap<>();
        }
    }

    private static int countOf(Key key) {
        return 1
                + (key.stream.stream().length() + key.stream.partitionKey().length())
                        / CHARACTERS_PER_STREAM;
    }

    void removeAll(int logId) {
        recent.keySet().removeIf(key -> key.logId == logId);
        recentCount = recent.keySet().stream().mapToInt(StreamVersionCache::countOf).sum();
        older.keySet().removeIf(key -> key.logId == logId);
    }
}
