package io.ridgeline.client.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Nodes that cannot reach the coordinator of a partition. For a while, they get no writes for this
/// partition, but still all others. Thread-safe.
final class PartitionBackoff {
    /// @param isPartition whether the number is a partition, or else a slot whose partition is
    ///   unknown
    private record Key(Node node, boolean isPartition, int number) {}

    private final Map<Key, Long> untilNanos = new ConcurrentHashMap<>();

    /// Starts to back off.
    ///
    /// @param partition the partition of the slot; null if it is unknown
    void start(Node node, int slot, @Nullable Integer partition, long nowNanos, long nanos) {
        untilNanos.values().removeIf(until -> until - nowNanos <= 0);
        untilNanos.put(new Key(node, false, slot), nowNanos + nanos);
        if (partition != null) {
            untilNanos.put(new Key(node, true, partition), nowNanos + nanos);
        }
    }

    /// {@return the time until a node gets writes for a slot again; 0 if it gets them now}
    ///
    /// @param partition the partition of the slot; null if it is unknown
    long nanosLeft(Node node, int slot, @Nullable Integer partition, long nowNanos) {
        if (untilNanos.isEmpty()) {
            return 0;
        }
        long left = left(new Key(node, false, slot), nowNanos);
        return partition == null
                ? left
                : Math.max(left, left(new Key(node, true, partition), nowNanos));
    }

    void clear() {
        untilNanos.clear();
    }

    private long left(Key key, long nowNanos) {
        return Math.max(0, untilNanos.getOrDefault(key, nowNanos) - nowNanos);
    }
}
