package io.ridgeline.engine.group;

import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The events that a group had passed before its resets (G13).
///
/// @param ranges the highest ordinal in each range; empty if there is none
/// @param streams the same for the streams that were behind their range, or ahead of it
/// @param unhandled in a group by event, the ordinals below the marks that were never handled
public record ReplayMarks(List<Long> ranges, Map<StreamKey, Long> streams, Set<Long> unhandled) {
    public static final ReplayMarks NONE = new ReplayMarks(List.of(), Map.of(), Set.of());

    /// {@return the highest ordinal that is a replay in a range; −1 for none}
    public long of(int range) {
        return ranges.isEmpty() ? -1 : ranges.get(range);
    }

    /// {@return the same for one event of that range}
    public long of(int range, StreamKey stream, long ordinal) {
        return !unhandled.isEmpty() && unhandled.contains(ordinal) ? -1 : of(range, stream);
    }

    /// {@return the same for a stream of that range}
    public long of(int range, StreamKey stream) {
        return streams.isEmpty() ? of(range) : streams.getOrDefault(stream, of(range));
    }
}
