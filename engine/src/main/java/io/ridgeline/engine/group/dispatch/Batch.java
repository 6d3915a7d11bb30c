package io.ridgeline.engine.group.dispatch;

import java.util.List;

/// Events that a member handles one after the other, and answers together.
///
/// @param attempt 1, or more for a single event that has failed before
/// @param replayUntil the highest ordinal that the group had passed before a reset; −1 for none
/// @param payloads as the [EventFeed] has encoded them
public record Batch(
        long id, long generation, int attempt, long replayUntil, List<byte[]> payloads) {}
