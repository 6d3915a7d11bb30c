package io.ridgeline.runtime.read;

import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;

/// Finds versions of a stream in its partition.
record StreamVersionLookup(StreamKey stream) {

    /// {@return the version that the next event of the stream gets}
    ///
    /// @param lastIndex the last log entry to consider
    long nextVersion(Partition partition, long lastIndex) {
        PartitionCursor last =
                new PartitionCursor(partition, stream, Direction.BACKWARD, Long.MAX_VALUE);
        long[] found = {-1};
        last.read(
                lastIndex,
                1,
                (in, transaction, event) -> {
                    found[0] = event.version();
                    return false;
                });
        return found[0] + 1;
    }

    /// {@return the version of the first event of the stream after a sequence of the partition; the
    /// next version of the stream if there is none}
    ///
    /// @param lastIndex the last log entry to consider
    long firstVersionAfter(Partition partition, long sequence, long lastIndex) {
        long low = 0;
        long high = nextVersion(partition, lastIndex);
        if (high > 0 && sequence(partition, high - 1, lastIndex) <= sequence) {
            return high;
        }
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (sequence(partition, middle, lastIndex) > sequence) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /// {@return the sequence of an event of the stream; -1 if it does not exist}
    long sequence(Partition partition, long version, long lastIndex) {
        long[] found = {-1};
        new PartitionCursor(partition, stream, Direction.FORWARD, version)
                .read(
                        lastIndex,
                        1,
                        (in, transaction, event) -> {
                            found[0] = event.sequence();
                            return false;
                        });
        return found[0];
    }
}
