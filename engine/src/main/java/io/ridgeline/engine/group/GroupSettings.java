package io.ridgeline.engine.group;

import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;

/// The mode of a group, its events, and its treatment of failures.
///
/// @param selection the source and the filter, which only the runtime understands
/// @param attempts the number of failures of an event after which its stream is parked
/// @param backoffMillis the pause after the first failure
/// @param parkedMax the number of parked streams at which the group stops
public record GroupSettings(
        boolean isShared, ByteBuffer selection, int attempts, int backoffMillis, int parkedMax) {
    /// The longest pause between two attempts.
    public static final int BACKOFF_MILLIS_MAX = 30_000;

    private static final int SHARED_RANGES = 128;

    /// {@return the number of hash ranges, which are the units of assignment}
    public int ranges() {
        return isShared ? SHARED_RANGES : 1;
    }

    /// {@return the hash range of a stream} Stored checkpoints depend on this function.
    public int rangeOf(StreamKey stream) {
        if (!isShared) {
            return 0;
        }
        // The finalizer of MurmurHash3, since names often differ only in their last characters.
        int hash = stream.stream().hashCode();
        if (!stream.partitionKey().equals(stream.stream())) {
            hash = 31 * hash + stream.partitionKey().hashCode();
        }
        hash = (hash ^ hash >>> 16) * 0x85EBCA6B;
        hash = (hash ^ hash >>> 13) * 0xC2B2AE35;
        return (int)
                ((Integer.toUnsignedLong(hash ^ hash >>> 16) * SHARED_RANGES) >>> Integer.SIZE);
    }

    /// {@return the pause after a number of failures, from 1}
    public long backoffNanos(int failures) {
        long millis = (long) backoffMillis << Math.min(failures - 1, 20);
        return Math.min(millis, BACKOFF_MILLIS_MAX) * 1_000_000;
    }
}
