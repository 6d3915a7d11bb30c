package io.ridgeline.engine.retention;

import io.ridgeline.engine.retention.TrimPlanner.HeldEvent;
import io.ridgeline.spi.event.StreamKey;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A cursor in the cluster order that finds the streams to look at. It passes streams that a group
/// holds back, and returns once the group has moved (K4). A mistake here can delay a deletion, but
/// not cause one.
final class Sweep {
    /// A checkpoint releases events in their order, so one event stands for all that wait for it. A
    /// parked stream waits by itself.
    private record Cause(String group, @Nullable StreamKey parked) {}

    private final Map<Cause, HeldEvent> held = new LinkedHashMap<>();
    private long reached;
    private long retryAfter = Long.MAX_VALUE;
    private boolean hasMore;

    Sweep(long after) {
        reached = after;
    }

    /// {@return the ordinal after which the next scan begins}
    long reached() {
        return reached;
    }

    /// {@return whether the last scan has stopped at its limit of streams}
    boolean hasMore() {
        return hasMore;
    }

    /// {@return the ordinal after which another node must begin}
    long progress() {
        return held.values().stream()
                .mapToLong(each -> each.ordinal() - 1)
                .reduce(Math.min(reached, retryAfter), Math::min);
    }

    Collection<HeldEvent> held() {
        return held.values();
    }

    void advance(long ordinal, boolean isCutShort) {
        reached = ordinal;
        hasMore = isCutShort;
    }

    /// Notes that the trim up to an event must be decided again.
    void onConflict(long ordinal) {
        retryAfter = Math.min(retryAfter, ordinal - 1);
    }

    void onHeld(HeldEvent event) {
        held.merge(
                new Cause(event.group(), event.isParked() ? event.stream() : null),
                event,
                (one, other) -> one.ordinal() <= other.ordinal() ? one : other);
    }

    /// Goes back to the first event that has been released.
    void rewind(TrimPlanner planner) {
        reached = Math.min(reached, retryAfter);
        retryAfter = Long.MAX_VALUE;
        for (Iterator<HeldEvent> all = held.values().iterator(); all.hasNext(); ) {
            HeldEvent event = all.next();
            if (!event.equals(planner.plan(event.stream()).held)) {
                reached = Math.min(reached, event.ordinal() - 1);
                all.remove();
            }
        }
    }
}
