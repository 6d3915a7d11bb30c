package io.ridgeline.simulation.time;

import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The event queue, which is also the only clock. Events run in the order of their time, and of
/// insertion if their times are equal.
public final class EventQueue {
    private long[] times = new long[256];
    private long[] orders = new long[256];
    private @Nullable Runnable[] events = new Runnable[256];
    private int size;
    private long now;
    private long nextOrder;
    private long fired;

    /// {@return the virtual time in nanoseconds, from 0}
    public long now() {
        return now;
    }

    /// {@return the number of events that have run}
    public long fired() {
        return fired;
    }

    /// Schedules an event. A time in the past means now.
    public void at(long time, Runnable event) {
        if (size == times.length) {
            times = Arrays.copyOf(times, size * 2);
            orders = Arrays.copyOf(orders, size * 2);
            events = Arrays.copyOf(events, size * 2);
        }
        siftUp(size++, Math.max(time, now), nextOrder++, event);
    }

    /// Schedules an event after a delay.
    public void after(long delayNanos, Runnable event) {
        at(now + delayNanos, event);
    }

    /// Runs the next event if it is due by a given time. Otherwise moves the clock to that time.
    ///
    /// @return whether an event has run
    public boolean step(long untilNanos) {
        if (size == 0 || times[0] > untilNanos) {
            now = Math.max(now, untilNanos);
            return false;
        }
        now = times[0];
        Runnable event = events[0];
        size--;
        long time = times[size];
        long order = orders[size];
        Runnable last = events[size];
        events[size] = null;
        if (size > 0 && last != null) {
            siftDown(time, order, last);
        }
        fired++;
        if (event != null) {
            event.run();
        }
        return true;
    }

    private void siftUp(int from, long time, long order, Runnable event) {
        int at = from;
        while (at > 0) {
            int parent = (at - 1) >>> 1;
            if (!isBefore(time, order, parent)) {
                break;
            }
            times[at] = times[parent];
            orders[at] = orders[parent];
            events[at] = events[parent];
            at = parent;
        }
        place(at, time, order, event);
    }

    private void siftDown(long time, long order, Runnable event) {
        int at = 0;
        while (true) {
            int child = 2 * at + 1;
            if (child >= size) {
                break;
            }
            if (child + 1 < size && isBefore(times[child + 1], orders[child + 1], child)) {
                child++;
            }
            if (isBefore(time, order, child)) {
                break;
            }
            times[at] = times[child];
            orders[at] = orders[child];
            events[at] = events[child];
            at = child;
        }
        place(at, time, order, event);
    }

    private boolean isBefore(long time, long order, int other) {
        return time < times[other] || (time == times[other] && order < orders[other]);
    }

    private void place(int at, long time, long order, Runnable event) {
        times[at] = time;
        orders[at] = order;
        events[at] = event;
    }

    /// Runs an action several times, each after a delay.
    public void repeat(int count, LongSupplier delayNanos, Runnable action) {
        if (count > 0) {
            after(
                    delayNanos.getAsLong(),
                    () -> {
                        action.run();
                        repeat(count - 1, delayNanos, action);
                    });
        }
    }
}
