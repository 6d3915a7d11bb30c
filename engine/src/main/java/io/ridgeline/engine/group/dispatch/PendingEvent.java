package io.ridgeline.engine.group.dispatch;

import io.ridgeline.spi.event.StreamKey;

/// An event that was read for a member, and is not handled yet.
final class PendingEvent {
    /// The size of this object and its stream's name.
    private static final int OVERHEAD_BYTES = 192;

    final OwnedRange range;
    final StreamKey stream;
    final long version;
    final long ordinal;
    private final int bytes;

    /// Replaced by a placeholder after a trim (G19).
    byte[] payload;

    /// Whether its range has passed it while its stream was parked.
    final boolean isCatchUp;

    /// The host's count of removals when the payload was last known to be intact.
    long removals;

    /// Whether the payload is known to be such a placeholder.
    boolean isPlaceholder;

    /// Set while [StoredPositions] looks at its batch.
    boolean isBeingSent;

    PendingEvent(
            OwnedRange range,
            StreamKey stream,
            long version,
            long ordinal,
            byte[] payload,
            boolean isCatchUp) {
        this.range = range;
        this.stream = stream;
        this.version = version;
        this.ordinal = ordinal;
        this.payload = payload;
        this.isCatchUp = isCatchUp;
        bytes = payload.length + OVERHEAD_BYTES;
    }

    int bytes() {
        return bytes;
    }
}
