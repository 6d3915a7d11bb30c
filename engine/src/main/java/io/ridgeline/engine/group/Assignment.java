package io.ridgeline.engine.group;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/// The ranges of a member.
///
/// @param origin further events to leave out, which only the runtime understands
/// @param usesOrigin false if a member's own position has replaced the origin
/// @param replayUntil the highest ordinal that the group had passed before a reset; −1 for none
/// @param parked the parked streams of the ranges; in a group by event, the next events to retry
/// @param replays further replays above `replayUntil`
/// @param attempts by range, for those that have any
public record Assignment(
        GroupSettings settings,
        ByteBuffer origin,
        boolean usesOrigin,
        long replayUntil,
        List<Range> ranges,
        List<ParkedStream> parked,
        ReplayMarks replays,
        Map<Integer, Attempts> attempts) {
    /// One hash range.
    ///
    /// @param generation the revision in which it was assigned (G3)
    /// @param isRevoked whether the member must release it
    /// @param after its checkpoint
    /// @param handled events to leave out: its last owner has handled them, an operator has skipped
    ///   them, or they are parked by themselves
    public record Range(
            int index, long generation, boolean isRevoked, long after, List<Long> handled) {}
}
