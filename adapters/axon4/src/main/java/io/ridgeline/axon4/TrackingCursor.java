package io.ridgeline.axon4;

import io.ridgeline.adapter.Events;
import io.ridgeline.adapter.PagedRead;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import org.axonframework.eventhandling.GapAwareTrackingToken;
import org.axonframework.eventhandling.TrackedDomainEventData;
import org.axonframework.eventhandling.TrackedEventData;
import org.axonframework.eventhandling.TrackingToken;
import org.axonframework.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/// Gives the events of a context their tracking tokens, from some token on.
///
/// Tokens have the type that Axon's JDBC and JPA engines use, so stored ones stay valid after an
/// import. The index of an imported event is its former global index. That of any other event is
/// its offset in the context plus [#OFFSET_BASE]. Indexes always ascend.
final class TrackingCursor {
    /// Above any global index, and still exact in JSON.
    private static final long OFFSET_BASE = 1_000_000_000_000_000L;

    private final KeyOffsets offsets;
    private final long firstOffset;
    private long index;

    TrackingCursor(RidgelineClient client, String context, KeyOffsets offsets, @Nullable TrackingToken token) {
        this.offsets = offsets;
        if (token == null) {
            index = -1;
            firstOffset = 0;
        } else if (token instanceof GapAwareTrackingToken seen) {
            index = seen.getIndex();
            firstOffset =
                    index >= OFFSET_BASE - 1
                            ? index - OFFSET_BASE + 1
                            : firstUnseen(client, context, seen);
        } else {
            throw new IllegalArgumentException(
                    "expected a GapAwareTrackingToken, but got "
                            + token
                            + ": delete the processor's tokens from another event store");
        }
    }

    private long firstUnseen(
            RidgelineClient client, String context, GapAwareTrackingToken seen) {
        long beforeGaps = seen.hasGaps() ? seen.getGaps().first() - 1 : seen.getIndex();
        Query lastSeen = Query.tags(StorageFormat.IMPORTED_INDEX, Long.toString(beforeGaps));
        long start =
                PagedRead.ofKey(client, context, offsets, lastSeen, 0)
                        .peek()
                        .map(offsets::of)
                        .orElse(0L);
        PagedRead events = PagedRead.ofKey(client, context, offsets, Query.all(), start);
        return events.stream()
                .filter(event ->
                        indexOf(event, offsets) > seen.getIndex() || seen.getGaps().contains(indexOf(event, offsets)))
                .findFirst()
                .map(offsets::of)
                .orElseGet(() -> offsets.after(events.end()));
    }

    private static long indexOf(RecordedEvent event, KeyOffsets offsets) {
        return Events.tag(event, StorageFormat.IMPORTED_INDEX)
                .map(Long::parseLong)
                .orElse(OFFSET_BASE + offsets.of(event));
    }

    /// {@return the token from which an event is the next one}
    static TrackingToken before(RecordedEvent event, KeyOffsets offsets) {
        return token(indexOf(event, offsets) - 1);
    }

    /// {@return the token that covers all events up to a position}
    static TrackingToken at(Position position, KeyOffsets offsets) {
        return token(OFFSET_BASE + offsets.after(position) - 1);
    }

    private static TrackingToken token(long index) {
        return GapAwareTrackingToken.newInstance(index, List.of());
    }

    /// {@return the offset to read from}
    long firstOffset() {
        return firstOffset;
    }

    /// {@return the next event with its token}
    TrackedEventData<byte[]> advance(RecordedEvent event, Serializer serializer) {
        long own = indexOf(event, offsets);
        index = own > index ? own : OFFSET_BASE + offsets.of(event);
        return new TrackedDomainEventData<>(
                token(index),
                StorageFormat.decode(event, StorageFormat.aggregate(event), serializer));
    }
}
