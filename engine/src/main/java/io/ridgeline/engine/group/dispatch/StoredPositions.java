package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.group.ParkedStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntFunction;

/// Works out the positions that a member may store for its ranges. Unlike a checkpoint, such a
/// position never passes the event of a parked stream, since the database may outlive the group
/// (G18).
final class StoredPositions {
    /// A range has caught up once it reaches a goal within this time after the goal was set.
    private static final long CATCH_UP_NANOS = 2_000_000_000;

    private final int rangeCount;
    private final DeliveryQueue queue;
    private final Parking parking;
    private final ToIntFunction<ParkedStream> rangeOf;

    StoredPositions(
            int rangeCount,
            DeliveryQueue queue,
            Parking parking,
            ToIntFunction<ParkedStream> rangeOf) {
        this.rangeCount = rangeCount;
        this.queue = queue;
        this.parking = parking;
        this.rangeOf = rangeOf;
    }

    /// Makes a range read up to the present, even if it has no event there.
    static void setGoal(OwnedRange range, long present, long nowNanos) {
        range.goal = Math.max(range.checkpoint, present);
        range.goalSetNanos = nowNanos;
    }

    /// {@return the range of each event of a batch that was just sent}
    List<Batch.Place> placesOf(List<PendingEvent> batch) {
        long[] firstOpen = firstParked();
        batch.forEach(event -> event.isBeingSent = true);
        queue.forEach(event -> {
            if (!event.isBeingSent) {
                lower(firstOpen, event.range.index, event.ordinal);
            }
        });
        List<Batch.Place> places = new ArrayList<>(batch.size());
        for (PendingEvent event : batch.reversed()) {
            int range = event.range.index;
            places.add(new Batch.Place(range, firstOpen[range] < event.ordinal));
            lower(firstOpen, range, event.ordinal);
            event.isBeingSent = false;
        }
        return places.reversed();
    }

    /// {@return the positions of some ranges} Those that were too slow get a new goal.
    List<RangePosition> advance(List<OwnedRange> resumed, long present, long nowNanos) {
        long[] firstParked = firstParked();
        long[] firstQueued = none();
        queue.forEach(event -> lower(firstQueued, event.range.index, event.ordinal));
        List<RangePosition> positions = new ArrayList<>();
        for (OwnedRange range : resumed) {
            long ordinal = Math.min(range.position(), firstQueued[range.index] - 1);
            if (!range.isCaughtUp && ordinal >= range.goal) {
                range.isCaughtUp = nowNanos - range.goalSetNanos <= CATCH_UP_NANOS;
                if (!range.isCaughtUp) {
                    setGoal(range, present, nowNanos);
                    range.isCaughtUp = ordinal >= range.goal;
                }
            }
            long parked = firstParked[range.index];
            positions.add(
                    new RangePosition(
                            range.index,
                            range.generation,
                            Math.min(ordinal, parked - 1),
                            range.isCaughtUp,
                            parked != Long.MAX_VALUE));
        }
        return positions;
    }

    /// {@return for each range, the lowest ordinal that its parked streams may need}
    private long[] firstParked() {
        long[] first = none();
        for (ParkedStream stream : parking.states()) {
            lower(first, rangeOf.applyAsInt(stream), stream.after() + 1);
        }
        return first;
    }

    private long[] none() {
        long[] ordinals = new long[rangeCount];
        Arrays.fill(ordinals, Long.MAX_VALUE);
        return ordinals;
    }

    private static void lower(long[] ordinals, int range, long ordinal) {
        ordinals[range] = Math.min(ordinals[range], ordinal);
    }
}
