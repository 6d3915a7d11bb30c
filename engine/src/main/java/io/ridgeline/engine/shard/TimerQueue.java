package io.ridgeline.engine.shard;

import io.ridgeline.engine.shard.Shard.HostedReplica;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// The timers of all replicas of a shard. A replica has one timer at most.
final class TimerQueue {
    private final PriorityQueue<Timer> queue = new PriorityQueue<>();
    private long order;

    private record Timer(long atNanos, long order, HostedReplica replica)
            implements Comparable<Timer> {
        @Override
        public int compareTo(Timer other) {
            return atNanos != other.atNanos
                    ? Long.compare(atNanos, other.atNanos)
                    : Long.compare(order, other.order);
        }

        /// Whether the replica has set another time since.
        boolean isCancelled() {
            return replica.timerAt() != atNanos;
        }
    }

    /// Adds the timer of a replica, which replaces its earlier one.
    void add(HostedReplica replica, long atNanos) {
        queue.add(new Timer(atNanos, order++, replica));
    }

    /// {@return the time of the next timer; the largest number if there is none}
    long next() {
        while (!queue.isEmpty() && queue.peek().isCancelled()) {
            queue.remove();
        }
        return queue.isEmpty() ? Long.MAX_VALUE : queue.peek().atNanos();
    }

    /// Removes the first timer that is due.
    ///
    /// @return its replica; null if no timer is due
    @Nullable HostedReplica take(long nowNanos) {
        while (!queue.isEmpty() && queue.peek().atNanos() <= nowNanos) {
            Timer timer = queue.remove();
            if (!timer.isCancelled()) {
                return timer.replica();
            }
        }
        return null;
    }
}
