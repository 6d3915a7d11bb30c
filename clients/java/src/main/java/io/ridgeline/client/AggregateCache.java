package io.ridgeline.client;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The aggregates that were used last. Thread-safe.
final class AggregateCache<S> {
    private final int sizeMax;
    private final IntSupplier restarts;
    private int seenRestarts;

    /// Least recently used first.
    private final Map<Source, KnownAggregate<S>> aggregates = new LinkedHashMap<>(16, 0.75f, true);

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
}
