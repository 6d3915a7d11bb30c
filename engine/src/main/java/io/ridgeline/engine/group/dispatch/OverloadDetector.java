package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.Report;
import java.util.BitSet;
import java.util.List;

/// Tells whether a member of a work queue could take more events, or which ranges it should give to
/// others (G17).
final class OverloadDetector {
    /// A shorter wait is not worth two writes of the leader, and a new reader.
    private static final long OVERLOAD_NANOS = 1_000_000_000;

    private final DeliveryQueue queue;
    private boolean isOverloaded;
    private long overloadedSinceNanos;

    OverloadDetector(DeliveryQueue queue) {
        this.queue = queue;
    }

    /// The member has got all batches that it takes.
    void onSent(long nowNanos) {
        overloadedSinceNanos = isOverloaded ? overloadedSinceNanos : nowNanos;
        isOverloaded = queue.freePlaces() <= 0 && queue.sendable().findAny().isPresent();
    }

    /// The member loses a range, which may be enough.
    void onRevoked() {
        isOverloaded = false;
    }

    Report.Load load(long nowNanos) {
        if (isOverloaded && nowNanos - overloadedSinceNanos >= OVERLOAD_NANOS) {
            return new Report.Load(false, surplus());
        }
        int places = Math.max(0, queue.freePlaces());
        return new Report.Load(queue.sendable().limit(places).count() < places, List.of());
    }

    /// A revoked range waits for its events in flight, so those without any are offered first.
    ///
    /// @return up to half of the ranges whose events wait, the oldest first
    private List<Integer> surplus() {
        List<Integer> waiting =
                queue.sendable().map(event -> event.range.index).distinct().toList();
        BitSet inFlight = new BitSet();
        queue.forEachInFlight(event -> inFlight.set(event.range.index));
        BitSet lagging = queue.laggingRanges();
        List<Integer> movable = waiting.stream().filter(range -> !lagging.get(range)).toList();
        List<Integer> drained = movable.stream().filter(range -> !inFlight.get(range)).toList();
        return drained.isEmpty()
                ? movable.stream().limit(waiting.size() / 2).toList()
                : drained.stream().limit(Math.ceilDiv(waiting.size(), 2)).toList();
    }
}
