package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.Report;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Tells whether a member of a work queue could take more events, or which ranges it should give to
/// others (G17).
final class OverloadDetector {
    /// A shorter wait is not worth two writes of the leader, and a new reader.
    private static final long OVERLOAD_NANOS = 1_000_000_000;

    private final DeliveryQueue queue;
    private final BooleanSupplier hasUnread;
    private boolean isOverloaded;
    private boolean isFailing;
    private long overloadedSinceNanos;

    /// @param hasUnread tells whether the log has further events, for which the queue may lack room
    OverloadDetector(DeliveryQueue queue, BooleanSupplier hasUnread) {
        this.queue = queue;
        this.hasUnread = hasUnread;
    }

    /// The member has got all batches that it takes.
    void onSent(long nowNanos) {
        overloadedSinceNanos = isOverloaded ? overloadedSinceNanos : nowNanos;
        isOverloaded =
                hasUnread.getAsBoolean()
                        || (queue.freePlaces() <= 0 && queue.sendable().findAny().isPresent());
    }

    /// A member whose handler fails has free places, but would only get more events parked.
    void onAnswer(boolean hasFailed) {
        isFailing = hasFailed;
    }

    /// The member loses a range, which may be enough.
    void onRevoked() {
        isOverloaded = false;
    }

    Report.Load load(long nowNanos) {
        if (isOverloaded && nowNanos - overloadedSinceNanos >= OVERLOAD_NANOS) {
            return new Report.Load(false, surplus());
        }
        int places = queue.freePlaces();
        boolean hasSparePlace = queue.sendable().limit(places).count() < places;
        return new Report.Load(hasSparePlace && !isFailing && !hasUnread.getAsBoolean(), List.of());
    }

    /// A revoked range waits for its events in flight, so those without any are offered first.
    ///
    /// @return up to half of the ranges whose events wait, the oldest first
    private List<Integer> surplus() {
        BitSet inFlight = queue.rangesInFlight();
        // The events in flight may fill the whole queue.
        Stream<Integer> unread =
                hasUnread.getAsBoolean() ? inFlight.stream().boxed() : Stream.empty();
        List<Integer> waiting =
                Stream.concat(queue.sendable().map(event -> event.range.index), unread)
                        .distinct()
                        .toList();
        BitSet lagging = queue.laggingRanges();
        List<Integer> movable = waiting.stream().filter(range -> !lagging.get(range)).toList();
        List<Integer> drained = movable.stream().filter(range -> !inFlight.get(range)).toList();
        return drained.isEmpty()
                ? movable.stream().limit(waiting.size() / 2).toList()
                : drained.stream().limit(Math.ceilDiv(waiting.size(), 2)).toList();
    }
}
