package io.ridgeline.engine.retention;

import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The events that a consumer group has not handled, at one moment.
///
/// @param selection its source and filter, which only the runtime understands
/// @param createdOrdinal the time of its creation; −1 if its leader does not tell
/// @param checkpoint the ordinal up to which events are handled, unless their stream is parked
/// @param parked the ordinal of the failed event of each parked stream
public record GroupHold(
        String group,
        ByteBuffer selection,
        long createdOrdinal,
        long checkpoint,
        Map<StreamKey, Long> parked) {
    /// {@return whether the group still needs an event, provided that it selects it}
    boolean isBefore(StreamKey stream, long ordinal) {
        return ordinal > checkpoint || ordinal >= parked.getOrDefault(stream, Long.MAX_VALUE);
    }

    /// {@return whether the group needs no event beyond those of an earlier moment}
    ///
    /// @param earlier null if it did not exist then
    public boolean isWithin(@Nullable GroupHold earlier) {
        return earlier != null
                && selection.equals(earlier.selection)
                && checkpoint >= earlier.checkpoint
                && parked.entrySet().stream()
                        .allMatch(each -> earlier.isBefore(each.getKey(), each.getValue()));
    }
}
