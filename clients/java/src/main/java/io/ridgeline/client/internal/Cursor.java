package io.ridgeline.client.internal;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.client.Position;
import io.ridgeline.client.Source;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The progress of a read or subscription, which lets it resume over another connection without
/// gaps or duplicates. For one thread.
public final class Cursor {
    public final Source source;
    private final boolean backward;
    private final boolean complete;

    /// Null unless the reader has asked for the cluster order.
    private @Nullable OrderedPlace order;

    /// The next version or sequence, or the first offset of a key; null to start where the server
    /// does.
    private @Nullable Long next;

    private final Map<Integer, Tail> seen = new HashMap<>();

    /// The progress of all readers of this client.
    private final SessionPosition client;

    /// The cluster of the position.
    private @Nullable UUID cluster;

    /// The entry of the last event's partition. Consecutive events are often of the same partition.
    private @Nullable Tail last;

    /// Whether the reader started at a position. Partitions without an entry then start at their
    /// first event, or else where the server starts.
    private final boolean placed;

    /// Whether a checkpoint has arrived.
    private boolean checkpointed;

    /// Whether the server has announced that it omits events before the next one.
    private boolean isGapExpected;

    /// The last event that was seen of a partition.
    private static final class Tail {
        final int partition;
        SessionPosition.@Nullable Mark mark;
        int history;
        long sequence;

        Tail(int partition, int history, long sequence) {
            this.partition = partition;
            this.history = history;
            this.sequence = sequence;
        }
    }

    /// @param client notes each event
    /// @param next the first version or sequence; null to start behind `after`, or at the end of a
    ///   backward read
    /// @param after the position to resume from; null to start at the end
    /// @param complete whether all events are expected, and not only those that match a filter
    public Cursor(
            SessionPosition client,
            Source source,
            @Nullable Long next,
            @Nullable Position after,
            boolean backward,
            boolean complete) {
        this.client = client;
        this.source = source;
        this.next = next;
        this.backward = backward;
        this.complete = complete;
        this.placed = after != null;
        if (after != null) {
            accept(after);
        }
    }

    /// {@return the cursor of a reader of the cluster order} A call that resumes at an ordinal
    /// cannot announce the trimmed events before it, so gaps are not checked.
    ///
    /// @param after the position at which it begins; null if only the server knows that
    public static Cursor ordered(
            SessionPosition client, @Nullable Position after, OrderedPlace order) {
        Cursor cursor = new Cursor(client, Source.all(), null, after, order.backward, false);
        cursor.order = order;
        return cursor;
    }

    /// {@return the place in the cluster order; null unless the reader has asked for it}
    public @Nullable OrderedPlace order() {
        return order;
    }

    /// Notes the ordinal of an event that was accepted.
    public void onOrdinal(long ordinal) {
        client.noteOrdinal(ordinal);
        if (order != null) {
            order.onEvent(ordinal);
        }
    }

    public @Nullable Long next() {
        return next;
    }

    /// {@return whether the position is complete, so that a reader can resume from it}
    public boolean isAnchored() {
        return placed || checkpointed;
    }

    public Position position() {
        SortedMap<Integer, Position.Place> places = new TreeMap<>();
        seen.forEach((id, it) -> places.put(id, new Position.Place(it.history, it.sequence)));
        return places.isEmpty()
                ? Position.START
                : new Position(cluster == null ? client.cluster().id() : cluster, places);
    }

    /// Allows a gap before the next event.
    public void expectGap() {
        isGapExpected = true;
    }

    /// Moves to an event.
    ///
    /// @return false if it was seen before
    /// @throws MalformedProtoException if events before it are missing
    public boolean accept(int partition, int history, long sequence, long version) {
        Tail tail = last;
        if (tail == null || tail.partition != partition) {
            tail = seen.get(partition);
        }
        if (source instanceof Source.Everything) {
            if (!backward && (tail != null || isAnchored())) {
                long expected = tail == null ? 0 : tail.sequence + 1;
                if (sequence < expected) {
                    return false;
                }
                check(sequence, expected);
            }
        } else if (source instanceof Source.OneKey) {
            // Sequences begin again in each partition of the key.
            if (tail != null && sequence <= tail.sequence) {
                return false;
            }
        } else {
            long at = source instanceof Source.OneStream ? version : sequence;
            Long expected = next;
            if (expected != null) {
                // A backward read that starts beyond the end begins at the last event.
                boolean first = backward && tail == null;
                if (backward ? at > expected : at < expected) {
                    return false;
                }
                if (!first) {
                    check(at, expected);
                }
            }
            next = backward ? at - 1 : at + 1;
        }
        if (tail == null) {
            tail = new Tail(partition, history, sequence);
            seen.put(partition, tail);
        } else {
            tail.history = history;
            tail.sequence = sequence;
        }
        if (tail != last && followsOneKey()) {
            seen.keySet().retainAll(Set.of(partition));
        }
        last = tail;
        isGapExpected = false;
        SessionPosition.Mark mark = tail.mark;
        if (mark == null || mark.history != tail.history) {
            tail.mark = client.note(partition, tail.history, tail.sequence);
        } else {
            mark.note(tail.sequence);
        }
        return true;
    }

    /// {@return whether the position names only the partition that has the key at that point}
    private boolean followsOneKey() {
        return source instanceof Source.OneStream || source instanceof Source.OneKey;
    }

    private void check(long found, long expected) {
        if (complete && !isGapExpected && found != expected) {
            throw new MalformedProtoException(
                    "events are missing: expected "
                            + expected
                            + " of "
                            + source
                            + ", got "
                            + found);
        }
    }

    /// Replaces the position at which the reader started.
    void replacePosition(Position position) {
        seen.clear();
        last = null;
        cluster = null;
        accept(position);
    }

    /// Moves to a checkpoint. All events up to there were sent, or did not match.
    public void accept(Position checkpoint) {
        if (checkpoint.cluster() != null) {
            cluster = checkpoint.cluster();
        }
        if (followsOneKey()
                && !checkpoint.partitions().isEmpty()
                && seen.keySet().retainAll(checkpoint.partitions().keySet())) {
            last = null;
        }
        checkpoint.partitions().forEach(this::accept);
        checkpointed = true;
    }

    /// Moves to the end of the range that a read of a key has searched, and forgets other
    /// partitions.
    public void acceptSearched(PartitionPosition end) {
        seen.clear();
        last = null;
        accept(end.getPartition(), new Position.Place(end.getHistory(), end.getSequence()));
    }

    private void accept(int partition, Position.Place place) {
        Tail tail = seen.get(partition);
        if (tail == null) {
            seen.put(partition, new Tail(partition, place.history(), place.sequence()));
        } else if (place.sequence() >= tail.sequence) {
            tail.history = place.history();
            tail.sequence = place.sequence();
        }
        if (source instanceof Source.OnePartition one && one.partition() == partition) {
            Long known = next;
            if (known == null || place.sequence() >= known) {
                next = place.sequence() + 1;
            }
        }
    }

    /// {@return whether there can be no more events}
    public boolean isExhausted() {
        Long known = next;
        return backward && known != null && known < 0;
    }
}
