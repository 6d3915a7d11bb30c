package io.ridgeline.spi;

import org.jspecify.annotations.Nullable;

/// The number of a partition, which is never used again for another one.
///
/// @param value an unsigned 32-bit number; numbers from 2^31 on, which are negative as `int`,
///   belong to partitions of the system

public record PartitionId(int value) implements Comparable<PartitionId> {

    /// {@return whether the partition belongs to the system, and has no events of clients}
    public boolean isSystem() {
        return value < 0;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof PartitionId id && value == id.value;
    }

    @Override
    public int hashCode() {
        return value;
    }

    @Override
    public int compareTo(PartitionId other) {
        return Integer.compareUnsigned(value, other.value);
    }

    @Override
    public String toString() {
        return Integer.toUnsignedString(value);
    }
}
