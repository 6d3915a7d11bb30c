package io.ridgeline.runtime.subscribe;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.read.cursor.EventSink;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.StreamVersionLookup;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.StorageException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The progress of a subscription in one partition, or in one stream of it. Not thread-safe, unless
/// noted.
final class SubscribedPartition {
    private final PartitionCursor cursor;

    /// The partition's last sequence when the subscription started. The subscription has caught up
    /// once it has read this far.
    private final long historySequence;

    /// The sequence of the last event that was read, whether or not the filter matched it.
    private long readSequence;

    /// Whether everything that was confirmed up to [#readSequence] has been read.
    private boolean isAtEnd;

    /// The sequence in the last position that was sent to the subscriber.
    private long reportedSequence;

    /// The version at which a subscription to a stream started; 0 if it started after a sequence.
    private final long firstVersion;

    /// The sequence up to which the subscriber has taken events.
    private final AtomicLong takenSequence;

    /// The sequence of the last event of the last page.
    private volatile long sentSequence = -1;

    /// The events that wait for a subscriber.
    ///
    /// @param firstSequence the sequence of the oldest one
    record Backlog(long events, long firstSequence) {
        static final Backlog NONE = new Backlog(0, -1);
    }

    private SubscribedPartition(PartitionCursor cursor, long historySequence, long readSequence) {
        this.cursor = cursor;
        this.historySequence = historySequence;
        this.readSequence = readSequence;
        this.reportedSequence = readSequence;
        this.firstVersion = cursor.next();
        this.takenSequence = new AtomicLong(readSequence);
    }

    /// {@return a subscription to a stream that starts at a version}
    static SubscribedPartition fromVersion(Partition partition, StreamKey stream, long version) {
        PartitionCursor cursor = new PartitionCursor(partition, stream, Direction.FORWARD, version);
        return new SubscribedPartition(cursor, partition.published().lastVisibleSequence(), -1);
    }

    /// {@return a subscription that starts after a sequence of the partition}
    ///
    /// @param stream null for the whole partition
    static SubscribedPartition after(
            Partition partition, @Nullable StreamKey stream, long sequence) {
        PartitionCursor cursor = PartitionCursor.after(partition, stream, sequence);
        return new SubscribedPartition(
                cursor, partition.published().lastVisibleSequence(), sequence);
    }

    /// {@return a subscription to new events only}
    ///
    /// @param stream null for the whole partition
    static SubscribedPartition atEnd(Partition partition, @Nullable StreamKey stream) {
        long last = partition.published().lastVisibleSequence();
        return new SubscribedPartition(PartitionCursor.after(partition, stream, last), last, last);
    }

    /// {@return a subscription to the results of a search}
    static SubscribedPartition of(Partition partition, Search search) {
        return new SubscribedPartition(
                PartitionCursor.of(partition, search),
                partition.published().lastVisibleSequence(),
                search.afterSequence());
    }

    /// {@return the same subscription to a stream or key from the beginning of a child}
    SubscribedPartition continueIn(Partition child) {
        return new SubscribedPartition(
                cursor.continueIn(child), child.published().lastVisibleSequence(), -1);
    }

    PartitionCursor cursor() {
        return cursor;
    }

    Partition partition() {
        return cursor.partition();
    }

    /// {@return the stream; null for the whole partition}
    @Nullable StreamKey stream() {
        return cursor.stream();
    }

    /// {@return the version at which a subscription to a stream started; 0 for other starts}
    long startVersion() {
        return stream() == null ? 0 : firstVersion;
    }

    /// {@return the end of the partition, once everything up to it has been read; otherwise null}
    @Nullable PartitionEnd reachedEnd() {
        PartitionEnd end = partition().published().end();
        return end != null && readSequence >= end.lastSequence() ? end : null;
    }

    /// {@return whether the partition may have events that were not read yet}
    ///
    /// @throws RefusedException if the partition is not readable
    boolean mayHaveNewEvents() {
        PartitionView published = cursor.partition().published();
        cursor.requireValid();
        if (!published.readable()) {
            throw new RefusedException(PartitionRefusals.unreadable(cursor.partition().id()));
        }
        return readSequence < published.lastVisibleSequence() || !isAtEnd;
    }

    /// Reads and sends about a page of events.
    ///
    /// @return whether there were any
    boolean sendPage(SubscriptionFrames frames) {
        cursor.narrowTo(frames.filter());
        long before = readSequence;
        boolean any =
                read(
                        frames.beginPage(),
                        (_, transaction, event) -> {
                            long events = cursor.isNarrowed() ? event.sequence() - readSequence : 1;
                            readSequence = event.sequence();
                            return frames.add(cursor.writer(), transaction, event, events);
                        });
        frames.sendEvents();
        if (!any && cursor.isNarrowed()) {
            frames.countEvents(readSequence - before);
        }
        return any;
    }

    private boolean read(int pageBytes, EventSink sink) {
        PartitionView published = cursor.partition().published();
        long before = cursor.next();
        boolean any = cursor.read(ReadIndex.UpTo.of(published), pageBytes, sink);
        if (!any || cursor.next() == before) {
            // Nothing is left below the watermark.
            readSequence = Math.max(readSequence, published.lastVisibleSequence());
            isAtEnd = true;
            return false;
        }
        if (cursor.stream() == null) {
            // The sink has not seen trimmed events, or those of other keys.
            readSequence = cursor.next() - 1;
        }
        sentSequence = readSequence;
        isAtEnd = cursor.stream() == null && cursor.next() > published.lastSequence();
        return true;
    }

    /// Notes that a merge has passed all events up to a sequence.
    ///
    /// @return the number of events since the last call
    long onPassed(long sequence) {
        long events = sequence - readSequence;
        readSequence = sequence;
        return events;
    }

    /// {@return whether all events from before the subscription have been read}
    boolean isCaughtUp() {
        return readSequence >= historySequence;
    }

    boolean hasUnreportedProgress() {
        return readSequence > reportedSequence;
    }

    /// {@return the current position, which counts as reported from now on}
    PartitionPosition reportPosition() {
        reportedSequence = readSequence;
        return cursor.positionAt(readSequence);
    }

    long readSequence() {
        return readSequence;
    }

    /// Any thread may call it.
    long takenSequence() {
        return takenSequence.get();
    }

    /// Notes that the subscriber has taken the events up to a sequence. Any thread may call it.
    void onTaken(long sequence) {
        takenSequence.accumulateAndGet(sequence, Math::max);
    }

    /// {@return the events that the subscriber has not taken} Any thread may call it; may block on
    /// the disk.
    ///
    /// @param isBlocked whether the connection accepts no more events
    Backlog backlog(boolean isBlocked) {
        PartitionView now = partition().published();
        long taken = takenSequence();
        StreamKey stream = stream();
        if (stream == null) {
            return new Backlog(Math.max(0, now.lastVisibleSequence() - taken), taken + 1);
        } else if (!isBlocked && taken >= sentSequence) {
            return Backlog.NONE;
        }
        StreamVersionLookup versions =
                new StreamVersionLookup(ConfirmedLog.of(partition(), now), stream);
        try {
            long first = Math.max(firstVersion, versions.firstVersionAfter(taken));
            return new Backlog(
                    Math.max(0, versions.nextVersion() - first), versions.sequence(first));
        } catch (RefusedException | StorageException _) {
            // The subscription runs into the same error, and continues on another node.
            return Backlog.NONE;
        }
    }
}
