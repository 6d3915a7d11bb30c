package io.ridgeline.runtime.read;

import io.ridgeline.runtime.refusal.ReadRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A moving position in a partition, or in one of its streams. It counts sequences of the partition
/// or versions of the stream.
final class PartitionCursor {
    private final Partition partition;
    private final @Nullable StreamKey stream;
    private final Direction direction;

    /// The history in which the position was checked.
    private final int history;

    private long next;

    /// If this is not -1, the cursor starts at the first event of the stream after this sequence.
    /// The version of that event is not known yet.
    private long afterSequence = -1;

    /// @param stream null for the whole partition
    /// @param next the sequence or version of the first event to read
    PartitionCursor(
            Partition partition, @Nullable StreamKey stream, Direction direction, long next) {
        this.partition = partition;
        this.stream = stream;
        this.direction = direction;
        this.next = next;
        this.history = partition.published().history();
    }

    /// {@return a forward cursor that starts after a sequence of the partition}
    ///
    /// @param stream null for the whole partition
    /// @param sequence -1 for the start
    static PartitionCursor after(Partition partition, @Nullable StreamKey stream, long sequence) {
        if (stream == null) {
            // There are no events after the highest sequence.
            long next = sequence == Long.MAX_VALUE ? sequence : sequence + 1;
            return new PartitionCursor(partition, null, Direction.FORWARD, next);
        }
        PartitionCursor cursor = new PartitionCursor(partition, stream, Direction.FORWARD, 0);
        cursor.afterSequence = sequence;
        return cursor;
    }

    Partition partition() {
        return partition;
    }

    @Nullable StreamKey stream() {
        return stream;
    }

    /// {@return the history that the position belongs to}
    int history() {
        return history;
    }

    /// Checks that the replica has not moved away, and that no recovery has happened: the position
    /// may lie beyond its fork (F4).
    ///
    /// @throws RefusedException to make the client ask again
    void requireValid() {
        if (!partition.servesReads() || partition.published().history() != history) {
            throw new RefusedException(ReadRefusals.unreadable(partition.id()));
        }
    }

    /// {@return the sequence or version of the next event}
    long next() {
        return next;
    }

    /// Reads about a page of events, with placeholders for skipped ones. May block on the disk.
    ///
    /// @param lastIndex the last log entry to read, inclusive
    /// @return whether there were any entries
    boolean read(long lastIndex, int bytesMax, EventSink sink) {
        requireValid();
        if (direction == Direction.BACKWARD && next < 0) {
            return false;
        }
        if (stream != null && afterSequence >= 0) {
            next =
                    new StreamVersionLookup(stream)
                            .firstVersionAfter(partition, afterSequence, lastIndex);
            afterSequence = -1;
        }
        List<Entry> entries =
                stream == null
                        ? partition.reader().transactions(next, direction, lastIndex, bytesMax)
                        : partition.reader().stream(stream, next, direction, lastIndex, bytesMax);
        EventSink visible = PlaceholderSink.of(partition, sink);
        for (Entry entry : entries) {
            Transaction transaction = entry.transaction();
            boolean more =
                    direction == Direction.FORWARD
                            ? readForward(transaction, visible)
                            : readBackward(transaction, visible);
            if (!more) {
                break;
            }
        }
        return !entries.isEmpty();
    }

    private boolean readForward(Transaction transaction, EventSink sink) {
        Events events = transaction.events();
        while (events.next()) {
            if (isIncluded(transaction, events) && number(events) >= next) {
                next = number(events) + 1;
                if (!sink.accept(partition, transaction, events)) {
                    return false;
                }
            }
        }
        return true;
    }

    /// Events can be iterated only forward, so each one takes an iteration. That is cheap enough: a
    /// transaction has a limited number of events, and iterating skips their content.
    private boolean readBackward(Transaction transaction, EventSink sink) {
        for (int place = transaction.eventCount() - 1; place >= 0; place--) {
            Events event = eventAt(transaction, place);
            if (isIncluded(transaction, event) && number(event) <= next) {
                next = number(event) - 1;
                if (!sink.accept(partition, transaction, event)) {
                    return false;
                }
            }
        }
        return true;
    }

    private static Events eventAt(Transaction transaction, int place) {
        Events events = transaction.events();
        while (events.next()) {
            if (events.place() == place) {
                return events;
            }
        }
        throw new IllegalStateException("no event at place " + place);
    }

    private boolean isIncluded(Transaction transaction, Events event) {
        // All events of a transaction have the same partition key, so the stream ids are compared
        // first.
        return stream == null
                || (event.stream().equals(stream.stream())
                        && transaction.partitionKey().equals(stream.partitionKey()));
    }

    private long number(Events event) {
        return stream == null ? event.sequence() : event.version();
    }
}
