package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/// A cache of the last versions in the table `event`, for the streams of a bucket that were used
/// most recently. Not thread-safe.
final class StoredVersions {
    /// About 2 MB with names of the usual length.
    private static final int STREAMS_MAX = 8_192;

    /// Streams with a longer name and key are not cached, which limits the memory.
    private static final int CHARACTERS_MAX = 256;

    private record Key(PartitionId partition, StreamKey stream) {}

    private final LinkedHashMap<Key, Long> versions = new LinkedHashMap<>(16, 0.75f, true);

    /// {@return the last version of a stream, −1 if it has none; null if it is not cached}
    @Nullable Long get(PartitionId partition, StreamKey stream) {
        return versions.get(new Key(partition, stream));
    }

    void put(PartitionId partition, StreamKey stream, long version) {
        if (stream.stream().length() + stream.partitionKey().length() <= CHARACTERS_MAX) {
            versions.put(new Key(partition, stream), version);
            if (versions.size() > STREAMS_MAX) {
                versions.pollFirstEntry();
            }
        }
    }

    void clear() {
        versions.clear();
    }
}
