package io.ridgeline.runtime.read.position;

import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;

/// Finds versions of a stream in its partition, trimmed ones included.
public record StreamVersionLookup(ConfirmedLog log, StreamKey stream) {

    /// {@return the version that the next event of the stream gets}
    public long nextVersion() {
        return log.last(stream)
                .map(Entry::transaction)
                .map(last -> last.nextVersion(last.streams().indexOf(stream)))
                .orElse(0L);
    }

    /// {@return the version of the first event of the stream after a sequence of the partition; the
    /// next version of the stream if there is none}
    public long firstVersionAfter(long sequence) {
        long high = nextVersion();
        if (high == 0 || sequence(high - 1) <= sequence) {
            return high;
        }
        long low = firstVersion();
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (sequence(middle) > sequence) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    /// In a child, a stream continues at the version that it had reached in the parent.
    private long firstVersion() {
        return log.stream(stream, 0, Direction.FORWARD, 1).stream()
                .map(Entry::transaction)
                .mapToLong(first -> first.firstVersion(first.streams().indexOf(stream)))
                .findFirst()
                .orElse(0);
    }

    /// {@return the sequence of an event of the stream; -1 if it does not exist}
    public long sequence(long version) {
        for (Entry entry : log.stream(stream, version, Direction.FORWARD, 1)) {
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
