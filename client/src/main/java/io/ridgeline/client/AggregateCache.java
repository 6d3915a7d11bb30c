package io.ridgeline.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The aggregates that were used last, and a lock for each one that is in use. Thread-safe.
final class AggregateCache<S> {
    private final int sizeMax;
    private final IntSupplier restarts;
    private int seenRestarts;

    /// Least recently used first.
    private final Map<Source, KnownAggregate<S>> aggregates = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<Source, StreamLock> locks = new ConcurrentHashMap<>();

    /// The lock of a stream, with the number of threads that hold it or wait for it.
    private record StreamLock(ReentrantLock lock, int users) {}

    /// @param restarts counts the times that the client has started afresh
    AggregateCache(int sizeMax, IntSupplier restarts) {
        this.sizeMax = sizeMax;
        this.restarts = restarts;
    }

    synchronized @Nullable KnownAggregate<S> get(Source stream) {
        int now = restarts.getAsInt();
        if (now != seenRestarts) {
            seenRestarts = now;
            aggregates.clear();
        }
        return aggregates.get(stream);
    }

    synchronized void put(Source stream, KnownAggregate<S> aggregate) {
        aggregates.put(stream, aggregate);
        if (aggregates.size() > sizeMax) {
            aggregates.remove(aggregates.keySet().iterator().next());
        }
    }

    synchronized void remove(Source stream) {
        aggregates.remove(stream);
    }

    synchronized void clear() {
        aggregates.clear();
    }

    /// Runs a task after those that other threads have begun for the same stream.
    <T> T exclusively(Source stream, Supplier<T> task) {
        ReentrantLock lock =
                locks.merge(
                                stream,
                                new StreamLock(new ReentrantLock(true), 1),
                                (held, mine) -> new StreamLock(held.lock, held.users + 1))
                        .lock;
        try {
            lock.lockInterruptibly();
            try {
                return task.get();
            } finally {
                lock.unlock();
            }
        } catch (InterruptedException e) {
            throw interrupted();
        } finally {
            locks.computeIfPresent(
                    stream,
                    (key, held) ->
                            held.users == 1 ? null : new StreamLock(held.lock, held.users - 1));
        }
    }

    /// {@return the exception for a wait that was interrupted} Keeps the thread's interrupt status.
    static RidgelineException interrupted() {
        Thread.currentThread().interrupt();
        return RidgelineException.of(RidgelineClient.INTERRUPTED);
    }
}
