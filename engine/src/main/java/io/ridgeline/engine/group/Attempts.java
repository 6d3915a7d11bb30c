package io.ridgeline.engine.group;

import io.ridgeline.spi.event.StreamKey;
import java.util.List;

/// The unsuccessful deliveries in a range. They belong to the group, and pass from one member to
/// the next (G12).
///
/// @param failures the events that have failed, and are not parked yet
/// @param clearUpTo the checkpoint that the range would have without their streams; −1 without
///   failures
/// @param losses the number of members in a row that have died with the same events, up to 2
/// @param lostUpTo the last one of those events; −1 without losses
public record Attempts(List<Failure> failures, long clearUpTo, int losses, long lostUpTo) {
    public static final Attempts NONE = new Attempts(List.of(), -1, 0, -1);

    /// An event, and the number of its failed attempts.
    public record Failure(StreamKey stream, long ordinal, int count) {}

    /// {@return the same attempts without any claim about other events}
    public Attempts withoutProgress() {
        return new Attempts(failures, -1, losses, lostUpTo);
    }
}
