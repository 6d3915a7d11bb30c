package io.ridgeline.engine.group.dispatch;

import java.util.List;

/// Events that a member handles one after the other, and answers together.
///
/// @param attempt 1, or more for a single event that has failed before
/// @param replayUntil the highest ordinal that the group had passed before a reset; −1 for none
/// @param payloads as the [EventFeed] has encoded them
/// @param places one for each event if the member stores the positions of ranges; otherwise none
public record Batch(
        long id,
        long generation,
        int attempt,
        long replayUntil,
        List<byte[]> payloads,
        List<Place> places) {
    /// The place of an event in its range (G18).
    ///
    /// @param overtakes whether an earlier event of the range may be unhandled, and is not before
    ///   it in the batch
    public record Place(int range, boolean overtakes) {}
}
