package io.ridgeline.runtime.read.position;

import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.util.List;

/// Finds versions of a stream in its partition, trimmed ones included.
public record StreamVersionLookup(StreamKey stream) {

    /// {@return the version that the next event of the stream gets}
    ///
    /// @param lastIndex the last log entry to consider
    public long nextVersion(Partition partition, long lastIndex) {
        List<Entry> last =
                partition.reader().stream(stream, Long.MAX_VALUE, Direction.BACKWARD, lastIndex, 1);
        if (last.isEmpty()) {
            return 0;
        }
        Transaction transaction = last.getFirst().transaction();
        int place = transaction.streams().indexOf(stream);
        return transaction.nextVersion(place);
    }

    /// {@return the version of the first event of the stream after a sequence of the partition; the
    /// next version of the stream if there is none}
    ///
    /// @param lastIndex the last log entry to consider
    public long firstVersionAfter(Partition partition, long sequence, long lastIndex) {
        long high = nextVersion(partition, lastIndex);
        if (high == 0 || sequence(partition, high - 1, lastIndex) <= sequence) {
            return high;
        }
        long low = firstVersion(partition, lastIndex);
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

    /// In a child, a stream continues at the version that it had reached in the parent.
    private long firstVersion(Partition partition, long lastIndex) {
        return partition.reader().stream(stream, 0, Direction.FORWARD, lastIndex, 1).stream()
                .map(Entry::transaction)
                .mapToLong(first -> first.firstVersion(first.streams().indexOf(stream)))
                .findFirst()
                .orElse(0);
    }

    /// {@return the sequence of an event of the stream; -1 if it does not exist}
    public long sequence(Partition partition, long version, long lastIndex) {
        for (Entry entry :
                partition.reader().stream(stream, version, Direction.FORWARD, lastIndex, 1)) {
            Events event = entry.transaction().events();
            while (event.next()) {
                if (event.stream().equals(stream.stream()) && event.version() >= version) {
                    return event.sequence();
                }
            }
        }
        return -1;
    }
}
