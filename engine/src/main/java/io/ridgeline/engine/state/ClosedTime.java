package io.ridgeline.engine.state;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;

/// A coordinator's guarantee for ordered readers: in this history, no event after a confirmed
/// position will ever have an ordinal at or below a time. That includes the events of children.
///
/// @param lastSequence the sequence of the last event up to the position; −1 if there is none
public record ClosedTime(
        PartitionId partition, int history, long time, LogPosition position, long lastSequence) {
    /// {@return whether this one tells more than another one of its partition}
    public boolean isLaterThan(ClosedTime other) {
        return history == other.history ? time > other.time : history > other.history;
    }
}
