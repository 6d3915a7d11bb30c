package io.ridgeline.runtime.read.cursor;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.order.MergeSource;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.query.QueryCursor;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.StreamVersionLookup;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.KeyHashes;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.StreamEntries;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// A moving position in a partition, in one of its keys, or in one of its streams. It counts
/// sequences of the partition or versions of the stream.
public final class PartitionCursor {
    private final Partition partition;
    private final @Nullable StreamKey stream;
    private final Direction direction;

    /// The log in the history in which the position was checked.
    private final ConfirmedLog start;

    private long next;

    private boolean showsDeleted;
    private long heldSince = Long.MAX_VALUE;

    /// Whether events were omitted since the last one that was delivered.
    private boolean isAfterGap;

    /// If this is not -1, the cursor starts at the first event of the stream after this sequence.
    /// The version of that event is not known yet.
    private long afterSequence = -1;

    /// Set if the cursor reads the events of one key.
    private @Nullable QueryCursor query;

    /// Set if the cursor reads the whole partition, and may pass over events that do not match.
    private @Nullable FilteredLog filtered;

    /// The index up to which the stream is known to have no further events; -1 if there is none.
    private long exhaustedIndex = -1;

    /// @param stream null for the whole partition
    /// @param next the sequence or version of the first event to read
    public PartitionCursor(
            Partition partition, @Nullable StreamKey stream, Direction direction, long next) {
        this.partition = partition;
        this.stream = stream;
        this.direction = direction;
        this.next = next;
        this.start = ConfirmedLog.published(partition);
    }

    /// {@return a forward cursor that starts after a sequence of the partition}
    ///
    /// @param stream null for the whole partition
    /// @param sequence -1 for the start
    public static PartitionCursor after(
            Partition partition, @Nullable StreamKey stream, long sequence) {
        if (stream == null) {
            // There are no events after the highest sequence.
            long next = sequence == Long.MAX_VALUE ? sequence : sequence + 1;
            return new PartitionCursor(partition, null, Direction.FORWARD, next);
        }
        PartitionCursor cursor = new PartitionCursor(partition, stream, Direction.FORWARD, 0);
        cursor.afterSequence = sequence;
        return cursor;
    }

    /// {@return a forward cursor over the results of a search}
    public static PartitionCursor of(Partition partition, Search search) {
        PartitionCursor cursor = after(partition, null, search.afterSequence());
        cursor.query = new QueryCursor(search);
        return cursor;
    }

    /// {@return a cursor that goes on with the stream or key in its next partition}
    public PartitionCursor continueIn(Partition following) {
        PartitionCursor cursor =
                new PartitionCursor(following, stream, direction, stream == null ? 0 : next);
        cursor.query = query == null ? null : query.fromStart();
        cursor.isAfterGap = isAfterGap;
        return cursor;
    }

    /// Lets a cursor over a whole partition pass over events that do not match a filter. Further
    /// calls must name the same filter.
    public void narrowTo(EventFilter filter) {
        if (filtered == null && stream == null && query == null) {
            filtered = FilteredLog.of(direction, filter);
            showsDeleted = filter.wantsDeleted();
            heldSince = filter.heldSince();
        }
    }

    public boolean isForward() {
        return direction == Direction.FORWARD;
    }

    public boolean isNarrowed() {
        return filtered != null;
    }

    /// {@return the end of the range that was searched; null unless the cursor reads a key}
    public @Nullable PartitionPosition searchedPosition() {
        return query == null
                ? null
                : positionAt(query.position()).toBuilder()
                        .setKeyHash(KeyHashes.of(query.partitionKey()))
                        .build();
    }

    /// The trims after the end of a partition are no part of any position.
    public PartitionPosition positionAt(long sequence) {
        PartitionEnd end = partition.published().end();
        return PartitionPosition.newBuilder()
                .setPartition(partition.id().value())
                .setHistory(history())
                .setSequence(end == null ? sequence : Math.min(sequence, end.lastSequence()))
                .build();
    }

    /// {@return the key that the cursor reads; empty for the whole partition}
    public String partitionKey() {
        if (query != null) {
            return query.partitionKey();
        }
        return stream == null ? "" : stream.partitionKey();
    }

    /// Notes that events were omitted.
    public void onGap() {
        isAfterGap = true;
    }

    /// {@return whether events were omitted since the last call of [#toStored]}
    public boolean isAfterGap() {
        return isAfterGap;
    }

    /// {@return an event of this cursor for its reader}
    public StoredEvent toStored(Transaction transaction, Events event) {
        StoredEvent stored =
                new StoredEvent(partition.id(), history(), transaction, event, isAfterGap);
        isAfterGap = false;
        return stored;
    }

    /// {@return the sequence after which a new forward cursor begins; −1 if it begins at a version}
    public long sequenceBefore() {
        return stream == null ? next - 1 : afterSequence;
    }

    /// Moves a forward cursor over a whole partition behind a sequence.
    public void skipTo(long sequence) {
        next = sequence + 1;
    }

    public Partition partition() {
        return partition;
    }

    /// {@return the history in which the position was checked}
    public int history() {
        return start.history();
    }

    /// {@return the log of that history, up to a confirmed index}
    public ConfirmedLog logUpTo(long lastIndex) {
        return start.upTo(lastIndex);
    }

    public @Nullable StreamKey stream() {
        return stream;
    }

    /// Checks that the replica has not moved away, and that no recovery has happened: the position
    /// may lie beyond its fork (F4).
    ///
    /// @throws RefusedException to make the client ask again
    public void requireValid() {
        if (!partition.servesReads() || partition.published().history() != history()) {
            throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
        }
    }

    /// {@return the sequence or version of the next event}
    public long next() {
        return next;
    }

    /// Reads about a page of events, with placeholders for skipped ones, and without trimmed ones.
    /// May block on the disk.
    ///
    /// @param end the last log entry to read, inclusive
    /// @param sink gets each event, which is valid only during the call, and returns false to stop
    /// @return whether anything was left to read
    public boolean read(ReadIndex.UpTo end, int bytesMax, BiPredicate<Transaction, Events> sink) {
        requireValid();
        if (direction == Direction.BACKWARD && next < 0) {
            return false;
        }
        if (query != null) {
            return readKey(query, end, bytesMax, sink);
        }
        if (stream != null) {
            return readStream(stream, end.index(), bytesMax, sink);
        }
        MergeSource.Page page = page(next, end, bytesMax);
        if (filtered != null && page.transactions().isEmpty()) {
            // A subscription does not search this range again.
            next = direction == Direction.FORWARD ? Math.max(next, end.lastSequence() + 1) : -1;
        }
        return readEntries(page.transactions(), page.hidden(), sink);
    }

    /// {@return the transactions of the whole partition from a sequence on} Does not move the
    /// cursor. May block on the disk.
    public MergeSource.Page page(long sequence, ReadIndex.UpTo end, int bytesMax) {
        ConfirmedLog log = logUpTo(end.index());
        List<Entry> entries =
                filtered == null
                        ? log.transactions(sequence, direction, bytesMax)
                        : filtered.read(log, sequence, end.lastSequence(), bytesMax);
        HiddenEvents hidden =
                heldSince == Long.MAX_VALUE
                        ? log.hiddenAmong(entries)
                        : log.hiddenFromGroup(entries, heldSince);
        return new MergeSource.Page(entries, showsDeleted ? hidden.showingDeleted() : hidden);
    }

    private boolean readKey(
            QueryCursor matches,
            ReadIndex.UpTo end,
            int bytesMax,
            BiPredicate<Transaction, Events> sink) {
        if (matches.position() >= end.lastSequence()) {
            return false;
        }
        logUpTo(end.index()).readMatches(matches, end.lastSequence(), bytesMax, sink);

        next = matches.position() + 1;
        return true;
    }

    private boolean readStream(
            StreamKey key, long lastIndex, int bytesMax, BiPredicate<Transaction, Events> sink) {
        if (lastIndex == exhaustedIndex) {
            return false;
        }
        ConfirmedLog log = logUpTo(lastIndex);
        if (afterSequence >= 0) {
            next = new StreamVersionLookup(log, key).firstVersionAfter(afterSequence);
            afterSequence = -1;
        }
        HiddenEvents hidden = log.hidden(key);
        if (next < hidden.firstVersion(key)) {
            if (direction == Direction.BACKWARD) {
                return false;
            }
            next = hidden.firstVersion(key);
            onGap();
        }
        if (direction == Direction.BACKWARD) {
            return readEntries(log.stream(key, next, direction, bytesMax), hidden, sink);
        }
        StreamEntries page = log.streamPage(key, next, bytesMax);
        if (!readEntries(page.entries(), hidden, sink)) {
            return false;
        }
        Transaction last = page.entries().getLast().transaction();
        int place = last.streams().indexOf(key);
        if (page.isLast() && next == last.nextVersion(place)) {
            exhaustedIndex = lastIndex;
        }
        return true;
    }

    private boolean readEntries(
            List<Entry> entries, HiddenEvents hidden, BiPredicate<Transaction, Events> sink) {

        BooleanSupplier skipGap =
                () -> {
                    onGap();
                    return true;
                };
        BiPredicate<Transaction, Events> remaining =
                (transaction, event) -> hidden.show(transaction, event, sink, skipGap);
        for (Entry entry : entries) {
            Transaction transaction = entry.transaction();
            boolean more =
                    direction == Direction.FORWARD
                            ? readForward(transaction, remaining)
                            : readBackward(transaction, remaining);
            if (!more) {
                break;
            }
        }
        return !entries.isEmpty();
    }

    private boolean readForward(Transaction transaction, BiPredicate<Transaction, Events> sink) {
        Events events = transaction.events();
        while (events.next()) {
            if (isIncluded(transaction, events) && number(events) >= next) {
                next = number(events) + 1;
                if (!sink.test(transaction, events)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean readBackward(Transaction transaction, BiPredicate<Transaction, Events> sink) {
        for (Events event = transaction.events(); event.previous(); ) {
            if (isIncluded(transaction, event) && number(event) <= next) {
                next = number(event) - 1;
                if (!sink.test(transaction, event)) {
                    return false;
                }
            }
        }
        return true;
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
