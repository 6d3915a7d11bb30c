package io.ridgeline.runtime.read.scan;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The progress of a scan in one partition. For one thread at a time, unless noted.
public final class ScanLane {
    private final PartitionCursor cursor;

    /// The partition's last sequence when the lane was created.
    private final long historySequence;

    private final long startVersion;

    /// The sequence up to which a subscriber has handled the events.
    private final AtomicLong takenSequence;

    /// The sequence of the last event that was passed, whether or not it was delivered.
    private long passed;

    /// Whether everything that was confirmed up to [#passed] has been read.
    private boolean isAtEnd;

    /// The sequence in the last position that was reported.
    private long reported;

    private volatile long lastPageSequence = -1;

    ScanLane(PartitionCursor cursor) {
        this.cursor = cursor;
        historySequence = cursor.partition().published().lastVisibleSequence();
        startVersion = cursor.stream() == null ? 0 : cursor.next();
        passed = cursor.sequenceBefore();
        reported = passed;
        takenSequence = new AtomicLong(passed);
    }

    /// {@return its partition} Any thread may call it.
    public Partition partition() {
        return cursor.partition();
    }

    /// {@return the stream; null for a key or a whole partition} Any thread may call it.
    public @Nullable StreamKey stream() {
        return cursor.stream();
    }

    /// {@return the version at which it began to read a stream; 0 for other starts} Any thread may
    /// call it.
    public long startVersion() {
        return startVersion;
    }

    /// {@return the sequence up to which it has passed all events}
    public long passed() {
        return passed;
    }

    /// {@return the sequence of the last event that was read} Any thread may call it.
    public long lastPageSequence() {
        return lastPageSequence;
    }

    /// {@return the sequence up to which a subscriber has handled the events} Any thread may move
    /// it.
    public AtomicLong takenSequence() {
        return takenSequence;
    }

    /// Leaves out the events up to a sequence. Only for [ScanSink#onBegun] in a forward merge.
    public void skipTo(long sequence) {
        cursor.skipTo(sequence);
        passed = sequence;
    }

    PartitionCursor cursor() {
        return cursor;
    }

    /// Reads about a page.
    ///
    /// @return whether anything was left to read
    boolean read(ReadIndex.UpTo end, int bytesMax, EventScan scan) {
        cursor.requireValid();
        if (isAtEnd && passed >= end.lastSequence()) {
            return false;
        }
        long before = cursor.next();
        boolean hasRead =
                cursor.read(
                        end,
                        bytesMax,
                        (transaction, event) -> {
                            long events = passTo(event.sequence());
                            return scan.deliver(
                                    cursor, transaction, event, cursor.isNarrowed() ? events : 1);
                        });
        if (!hasRead || cursor.next() == before) {
            isAtEnd = true;
            long events = passTo(Math.max(passed, end.lastSequence()));
            scan.sink.onPassed(cursor.isNarrowed() ? events : 0);
            return false;
        }
        if (cursor.stream() == null) {
            // The sink has not seen trimmed events, or those of other keys.
            passed = cursor.next() - 1;
        }
        lastPageSequence = passed;
        isAtEnd =
                cursor.isForward() && cursor.stream() == null && cursor.next() > end.lastSequence();
        return true;
    }

    /// {@return the number of events since the last one that was passed}
    long passTo(long sequence) {
        long events = sequence - passed;
        passed = sequence;
        return events;
    }

    /// {@return the end of the partition, once all its events are passed; otherwise null}
    @Nullable PartitionEnd reachedEnd() {
        PartitionEnd end = partition().published().end();
        return end != null && passed >= end.lastSequence() ? end : null;
    }

    boolean isCaughtUp() {
        return passed >= historySequence;
    }

    boolean hasUnreportedProgress() {
        return passed > reported;
    }

    PartitionPosition reportPosition() {
        reported = passed;
        return cursor.positionAt(passed);
    }
}
