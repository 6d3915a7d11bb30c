package io.ridgeline.it.modelbased.expected;

import java.util.UUID;

/// An event as it was written.
///
/// @param person the value of its only tag; empty for no tag
/// @param secret a text in its data that no other event has
public record Event(
        StreamId stream,
        long version,
        UUID id,
        String type,
        String person,
        String secret,
        String data) {
    /// The key of the tag.
    public static final String TAG = "person";

    /// The data of the event of a timer, which has no secret.
    public static final String OF_TIMER = "{}";

    /// {@return whether its data contains its secret}
    public boolean hasSecret() {
        return !data.equals(OF_TIMER);
    }

    /// {@return the event as readers get it while it is neither skipped nor erased}
    public ShownEvent shown() {
        return new ShownEvent(stream, version, id.toString(), type, person, data, "");
    }

    ShownEvent placeholder(String metadata) {
        return new ShownEvent(stream, version, id.toString(), "$skipped", "", "", metadata);
    }

    @Override
    public String toString() {
        return stream + "@" + version;
    }
}
