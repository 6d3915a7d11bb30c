package io.ridgeline.engine.request;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;

/// The beginning of the metadata of a record that sets a timer: u8 flags (1 paused, 2 delay),
/// varint due time, varint time of the request. Times are in microseconds since 1970.
///
/// @param isDelay whether the due time was computed from the time of the request
public record DueTime(long dueMicros, long requestMicros, boolean isDelay, boolean isPaused) {
    private static final int PAUSED = 1;
    private static final int DELAY = 2;

    /// {@return the next bytes, decoded}
    public static DueTime decode(ByteReader in) {
        int flags = in.u8();
        return new DueTime(in.size(), in.size(), (flags & DELAY) != 0, (flags & PAUSED) != 0);
    }

    /// Writes it.
    public void encode(ByteWriter out) {
        out.u8((isPaused ? PAUSED : 0) | (isDelay ? DELAY : 0));
        out.varint(dueMicros);
        out.varint(requestMicros);
    }

    /// {@return whether both have asked for the same time, or for the same delay}
    boolean repeats(DueTime other) {
        return dueMicros == other.dueMicros
                || (isDelay
                        && other.isDelay
                        && dueMicros - requestMicros == other.dueMicros - other.requestMicros);
    }
}
