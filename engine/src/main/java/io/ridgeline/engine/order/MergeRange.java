package io.ridgeline.engine.order;

import io.ridgeline.spi.storage.Direction;

/// The events that a [LogMerge] delivers, by their ordinals.
///
/// @param first the lowest ordinal
/// @param last the highest ordinal
/// @param ordered whether a forward merge waits for closed times. A backward merge never waits: it
///   is in the cluster order if `last` was closed before

public record MergeRange(Direction direction, long first, long last, boolean ordered) {
    /// {@return the same range, ending at an ordinal at the latest}
    public MergeRange upTo(long ordinal) {
        return new MergeRange(direction, first, Math.min(last, ordinal), ordered);
    }

    /// {@return whether it runs from old to new}
    public boolean isForward() {
        return direction == Direction.FORWARD;
    }
}
