package io.ridgeline.engine.group;

import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;

/// The mode of a group, its events, and its treatment of failures.
///
/// @param selection the source and the filter, which only the runtime understands
/// @param attempts the number of failures of an event after which it, or its stream, is parked
/// @param backoffMillis the pause after the first failure
/// @param parkedMax the number of parked streams or events at which the group stops
public record GroupSettings(
        Mode mode, ByteBuffer selection, int attempts, int backoffMillis, int parkedMax) {
    /// The longest pause between two attempts.
    public static final int BACKOFF_MILLIS_MAX = 30_000;

    private static final int SHARED_RANGES = 128;

    /// Odd, so that a stream's versions visit all ranges, and alternate between even and odd ones.
    private static final int VERSION_STRIDE = 79;

    /// The retries that a group by event makes at once if it has the shortest backoff. A new event
    /// could overtake them during any pause (G15).
    private static final int IMMEDIATE_RETRIES = 4;

    /// The order of the constants is stored.
    public enum Mode {
        /// One member gets all events, in the cluster order.
        EXCLUSIVE,
        /// Each stream goes to one member, in order.
        SHARED,
        /// Each event is answered, retried and parked by itself, and may go to any member (G15).
        BY_EVENT,
        /// The same, but each stream stays with one member.
        BY_EVENT_PINNED,
        /// The same, but the oldest member gets all events.
        BY_EVENT_SINGLE
    }

    /// {@return whether events of different streams may overtake each other}
    public boolean isShared() {
        return mode != Mode.EXCLUSIVE;
    }

    /// {@return whether those of one stream may, too}
    public boolean isByEvent() {
        return mode != Mode.EXCLUSIVE && mode != Mode.SHARED;
    }

    /// {@return whether positions in a member's database can describe its progress}
    public boolean allowsPositions() {
        return mode == Mode.SHARED || (mode == Mode.EXCLUSIVE && parkedMax == 1);
    }

    /// {@return whether the events of one stream fall into different ranges}
    public boolean spreadsStreams() {
        return mode == Mode.BY_EVENT || mode == Mode.BY_EVENT_SINGLE;
    }

    /// {@return whether idle members take over ranges of overloaded ones (G17)}
    public boolean balancesLoad() {
        return mode == Mode.BY_EVENT;
    }

    /// {@return the number of hash ranges, which are the units of assignment}
    public int ranges() {
        return isShared() ? SHARED_RANGES : 1;
    }

    /// {@return the hash range of an event} Stored checkpoints depend on this function.
    public int rangeOf(StreamKey stream, long version) {
        return spreadsStreams()
                ? (int) ((rangeOf(stream) + VERSION_STRIDE * version) & (SHARED_RANGES - 1))
                : rangeOf(stream);
    }

    /// {@return the hash range of a stream, unless streams are spread}
    public int rangeOf(StreamKey stream) {
        if (!isShared()) {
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
        if (isByEvent() && backoffMillis == 1 && failures <= IMMEDIATE_RETRIES) {
            return 0;
        }
        long millis = (long) backoffMillis << Math.min(failures - 1, 20);
        return Math.min(millis, BACKOFF_MILLIS_MAX) * 1_000_000;
    }
}
