package io.ridgeline.client.projection;

import io.ridgeline.client.Position;
import io.ridgeline.client.RangeHandler;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// The events that one session has committed in the cluster order. They often show that the tables
/// include a write, so that nobody has to ask the group. Thread-safe.
final class OwnCommits {
    /// The group is asked once the session has been idle for this time: the write may have no event
    /// for this projection, or another instance may have got it.
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// The same for a busy session. Asking earlier would only take processor time from it.
    private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Lock lock = new ReentrantLock();
    private final Condition committed = lock.newCondition();

    private volatile boolean isApplying;

    // Guarded by the lock.
    private final Map<Integer, Position.Place> newest = new HashMap<>();
    private @Nullable UUID cluster;
    private boolean lacksEvents;

    /// Whether the last write that a caller has waited for was committed here.
    private boolean isWorthWaiting;

    /// Notes whether the session is working on a batch.
    void setApplying(boolean value) {
        isApplying = value;
    }

    /// Notes a transaction that has succeeded.
    void add(UUID ofEvents, List<RangeHandler.Event> events) {
        lock.lock();
        try {
            if (!ofEvents.equals(cluster)) {
                cluster = ofEvents;
                newest.clear();
            }
            for (RangeHandler.Event event : events) {
                lacksEvents |= event.recorded().isTrimmed();
                if (!lacksEvents && !event.overtakes()) {
                    newest.merge(
                            event.recorded().partition(), event.place(), PositionTables::later);
                }
            }
            committed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Waits a moment for a write, unless the last one was not committed here.
    ///
    /// @return whether the tables include the write, and all events before it; false if that is
    ///   unknown
    boolean await(Position write, Deadline deadline) {
        if (write.partitions().isEmpty()) {
            return false;
        }
        lock.lock();
        try {
            long nanos = Math.min(BUSY_NANOS, TimeUnit.NANOSECONDS.convert(deadline.left()));
            for (boolean goesOn = isWorthWaiting; goesOn && nanos > 0 && !includes(write); ) {
                long pause = Math.min(nanos, IDLE_NANOS);
                long left = committed.awaitNanos(pause);
                nanos -= pause - left;
                goesOn = left > 0 || isApplying;
            }
            isWorthWaiting = includes(write);
            return isWorthWaiting;
        } catch (InterruptedException e) {
            throw ProjectionException.interrupted();
        } finally {
            lock.unlock();
        }
    }

    /// Notes that the group has handled a write.
    void onHandled(Position write) {
        lock.lock();
        try {
            isWorthWaiting = includes(write);
        } finally {
            lock.unlock();
        }
    }

    private boolean includes(Position write) {
        return cluster != null
                && !lacksEvents
                && (write.cluster() == null || cluster.equals(write.cluster()))
                && write.partitions().entrySet().stream()
                        .allMatch(place -> includes(place.getKey(), place.getValue()));
    }

    private boolean includes(int partition, Position.Place place) {
        Position.Place applied = newest.get(partition);
        return applied != null
                && applied.history() == place.history()
                && applied.sequence() >= place.sequence();
    }
}
