package io.ridgeline.engine.shard;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/// The timers of several owners, in the order of their times. Each owner has at most one.
final class TimerQueue<T> {
    private final PriorityQueue<Timer<T>> timers = new PriorityQueue<>();
    private final ToLongFunction<T> timeOf;
    private long order;

    private record Timer<T>(long atNanos, long order, T owner) implements Comparable<Timer<T>> {
        @Override
        public int compareTo(Timer<T> other) {
            return atNanos != other.atNanos
                    ? Long.compare(atNanos, other.atNanos)
                    : Long.compare(order, other.order);
        }
    }

    /// @param timeOf the time that an owner has set last; timers with another one are cancelled
    TimerQueue(ToLongFunction<T> timeOf) {
        this.timeOf = timeOf;
    }

    void add(T owner, long atNanos) {
        timers.add(new Timer<>(atNanos, order++, owner));
    }

    /// {@return the time of the next timer; the largest number if there is none}
    long nextNanos() {
        while (!timers.isEmpty() && isCancelled(timers.peek())) {
            timers.remove();
        }
        return timers.isEmpty() ? Long.MAX_VALUE : timers.peek().atNanos();
    }

    /// Runs the timers that are due. Those that they set wait for the next call, so that no owner
    /// can keep the thread to itself.
    void runDue(long nowNanos, Consumer<T> action) {
        List<Timer<T>> due = new ArrayList<>();
        while (!timers.isEmpty() && timers.peek().atNanos() <= nowNanos) {
            due.add(timers.remove());
        }
        for (Timer<T> timer : due) {
            if (!isCancelled(timer)) {
                action.accept(timer.owner());
            }
        }
    }

    private boolean isCancelled(Timer<T> timer) {
        return timeOf.applyAsLong(timer.owner()) != timer.atNanos();
    }
}
