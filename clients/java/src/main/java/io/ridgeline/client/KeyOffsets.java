package io.ridgeline.client;

import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.PartitionPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/// Numbers the events of a partition key, for frameworks that need a single number as a position.
///
/// The *offset* of an event is its sequence plus the length of the partitions that had the key
/// before a split or merge. Offsets ascend with gaps, never change, and equal sequences until the
/// first split or merge. [Read#from] and [SubscriptionBuilder#from] take them for [Source#key].
///
/// Thread-safe. Keep the object: its methods block only when they meet a partition for the first
/// time, and can then throw [RidgelineException]. For the child of a split or merge, this needs a
/// quorum. Arguments must belong to the key, or they may cause an [IllegalArgumentException].
public final class KeyOffsets {
    private final EventCalls client;
    private final Source key;
    private final NavigableMap<Integer, Span> spans = new ConcurrentSkipListMap<>();

    /// The part of the offsets that is known to lie in one partition.
    ///
    /// @param firstOffset the offset of sequence 0
    /// @param last the latest known position
    private record Span(long firstOffset, Position.Place last) {
        Span later(Span other) {
            int byHistory = Integer.compareUnsigned(other.last.history(), last.history());
            return byHistory > 0 || (byHistory == 0 && other.last.sequence() > last.sequence())
                    ? other
                    : this;
        }
    }

    KeyOffsets(EventCalls client, Source key) {
        this.client = client;
        this.key = key;
    }

    /// {@return the offset of an event}
    public long of(RecordedEvent event) {
        return firstOffset(event.partition()) + event.sequence();
    }

    /// {@return the first offset of the key after a position; 0 for [Position#START]}
    ///
    /// @param position from a read, a subscription or an append of the key; it must cover at most
    ///   one partition
    public long after(Position position) {
        if (position.partitions().isEmpty()) {
            return 0;
        } else if (position.partitions().size() > 1) {
            throw new IllegalArgumentException(
                    "the position covers several partitions; use that of a read of the partition key");
        }
        Map.Entry<Integer, Position.Place> only =
                position.partitions().entrySet().iterator().next();
        long first = firstOffset(only.getKey());
        spans.merge(only.getKey(), new Span(first, only.getValue()), Span::later);
        return first + only.getValue().sequence() + 1;
    }

    /// Finds the position just before an offset, for example for [Append#expectNone]. May block to
    /// ask a server if the offset is higher than all that [#after] has returned.
    ///
    /// @return the position; for an offset beyond the end of the key, a position that servers
    ///   refuse
    public Position before(long offset) {
        if (offset <= 0) {
            return Position.START;
        }
        Position known = find(offset - 1, false);
        if (known != null) {
            return known;
        }
        refresh();
        return Objects.requireNonNull(find(offset - 1, true));
    }

    /// @param isCurrent whether the last span is known to be in the key's current partition
    private @Nullable Position find(long offset, boolean isCurrent) {
        for (Map.Entry<Integer, Span> each : spans.descendingMap().entrySet()) {
            Span span = each.getValue();
            long sequence = offset - span.firstOffset();
            if (sequence >= 0) {
                return isCurrent || sequence <= span.last().sequence()
                        ? client.bounds().position(each.getKey(), span.last().history(), sequence)
                        : null;
            }
        }
        return null;
    }

    private long firstOffset(int partition) {
        Span span = spans.get(partition);
        if (span == null) {
            if (isFounding(partition)) {
                spans.putIfAbsent(partition, new Span(0, new Position.Place(0, -1)));
            } else {
                refresh();
            }
            span = spans.get(partition);
        }
        if (span == null) {
            throw new IllegalArgumentException(
                    "partition " + partition + " has no events of " + key);
        }
        return span.firstOffset();
    }

    /// Unlike the bounds of the key, the routing is available without a quorum.
    private boolean isFounding(int partition) {
        Lineage known = client.connection().feeds().nodes().map().lineage();
        return (known.parents().isEmpty() ? client.bounds().lineage() : known)
                .founding()
                .contains(partition);
    }

    private void refresh() {
        GetBoundsResponse bounds = client.bounds().of(key);
        List<PartitionPosition> ends = new ArrayList<>(bounds.getAncestorsList());
        ends.add(bounds.getEnd());
        long first = 0;
        for (PartitionPosition end : ends) {
            Position.Place last = new Position.Place(end.getHistory(), end.getSequence());
            spans.merge(end.getPartition(), new Span(first, last), Span::later);
            first += end.getSequence() + 1;
        }
    }
}
