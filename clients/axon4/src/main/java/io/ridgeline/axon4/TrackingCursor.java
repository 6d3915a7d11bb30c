package io.ridgeline.axon4;

import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.axonframework.eventhandling.GapAwareTrackingToken;
import org.axonframework.eventhandling.TrackingToken;
import org.jspecify.annotations.Nullable;

/// Gives the events of a context their tracking tokens, from some token on.
///
/// Tokens have the type that Axon's JDBC and JPA engines use, so stored ones stay valid after an
/// import. Among the [ImportedIndexes], a token means what it means there: all events up to its
/// index were seen, except for its gaps. A late event is a gap until it is delivered. The index of
/// any other event is its offset in the context plus [#OFFSET_BASE].
final class TrackingCursor {
    /// Above any global index, and still exact in JSON.
    private static final long OFFSET_BASE = 1_000_000_000_000_000L;

    /// The default limit of Axon's own engines. Beyond it, tokens continue with offsets.
    private static final int GAPS_MAX = 10_000;

    private final ImportedIndexes imported;
    private final KeyOffsets offsets;
    private final GapAwareTrackingToken start;
    private final long firstOffset;

    /// The offset from which on the former global indexes do not matter.
    private final long importedEnd;

    private final SortedSet<Long> gaps = new TreeSet<>();
    private long index;

    /// @param token null for the beginning
    TrackingCursor(ImportedIndexes imported, KeyOffsets offsets, @Nullable TrackingToken token) {
        this.imported = imported;
        this.offsets = offsets;
        if (token == null) {
            start = token(Long.MIN_VALUE);
        } else if (token instanceof GapAwareTrackingToken seen) {
            start = seen;
        } else {
            throw new IllegalArgumentException(
                    "expected a GapAwareTrackingToken, but got "
                            + token
                            + ": delete the processor's tokens from another event store");
        }
        index = start.getIndex();
        if (hasOffset()) {
            importedEnd = 0;
            firstOffset = index - OFFSET_BASE + 1;
        } else {
            // Also the gaps without an event, or the stored tokens of other segments would not
            // cover ours.
            gaps.addAll(start.getGaps());
            importedEnd = imported.load();
            firstOffset = imported.offsetBeforeHigher(gaps.isEmpty() ? index : gaps.first() - 1);
        }
    }

    private boolean hasOffset() {
        return index >= OFFSET_BASE - 1;
    }

    /// {@return the token from which the event at an offset is the next one}
    static TrackingToken before(long offset) {
        return token(OFFSET_BASE + offset - 1);
    }

    /// {@return the token that covers all events up to a position}
    static TrackingToken at(Position position, KeyOffsets offsets) {
        return before(offsets.after(position));
    }

    private static GapAwareTrackingToken token(long index) {
        return GapAwareTrackingToken.newInstance(index, List.of());
    }

    /// {@return the offset to read from}
    long firstOffset() {
        return firstOffset;
    }

    /// {@return the token that covers the events so far}
    TrackingToken token() {
        return GapAwareTrackingToken.newInstance(index == Long.MIN_VALUE ? -1 : index, gaps);
    }

    /// {@return the token of the next event; empty if the first token has covered that event}
    Optional<TrackingToken> advance(RecordedEvent event) {
        long offset = offsets.of(event);
        Long own = offset < importedEnd ? ImportedIndexes.of(event).orElse(null) : null;
        if (own != null && own <= start.getIndex() && !start.getGaps().contains(own)) {
            return Optional.empty();
        }
        if (own == null || hasOffset() || gaps.size() > start.getGaps().size() + GAPS_MAX) {
            index = OFFSET_BASE + offset;
            gaps.clear();
        } else if (own > index) {
            gaps.addAll(imported.lateBetween(index, own));
            index = own;
        } else {
            gaps.remove(own);
        }
        return Optional.of(token());
    }
}
