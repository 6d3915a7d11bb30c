package io.ridgeline.client.internal;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Keeps the order of appends to a slot when their route changes: to a new coordinator, or to a
/// separate call because of their size. Appends on one route arrive in order. The first append on
/// another route waits until all earlier ones are answered, and later ones wait behind it. Runs on
/// the client's event loop.
final class SendOrder {
    private final Map<Integer, Slot> slots = new HashMap<>();

    private static final class Slot {
        /// The route of the appends in flight.
        @Nullable Object way;

        int underWay;
        final ArrayDeque<PendingAppend<?>> waiting = new ArrayDeque<>();
    }

    /// Lets an append go, or queues it.
    ///
    /// @param way the route; appends with an equal route arrive in order
    /// @return whether it may go now; otherwise, [#leave] returns it later
    boolean mayGo(PendingAppend<?> pending, Object way) {
        Slot slot = slots.computeIfAbsent(pending.slot, it -> new Slot());
        if (slot.underWay > 0 && (!Objects.equals(slot.way, way) || !slot.waiting.isEmpty())) {
            slot.waiting.add(pending);
            return false;
        }
        slot.way = way;
        slot.underWay++;
        pending.isUnderWay = true;
        return true;
    }

    /// Notes that an attempt has ended.
    ///
    /// @return the appends that can go now, in order
    Collection<PendingAppend<?>> leave(PendingAppend<?> pending) {
        if (!pending.isUnderWay) {
            return List.of();
        }
        pending.isUnderWay = false;
        Slot slot = slots.get(pending.slot);
        if (slot == null || --slot.underWay > 0) {
            return List.of();
        }
        slots.remove(pending.slot);
        return slot.waiting;
    }

    void forEachWaiting(Consumer<PendingAppend<?>> action) {
        slots.values().forEach(slot -> slot.waiting.forEach(action));
    }
}
