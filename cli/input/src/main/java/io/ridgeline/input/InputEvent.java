package io.ridgeline.input;

import io.ridgeline.client.EventData;
import java.util.UUID;

/// An event from the input.
///
/// @param number its place in the source, such as its first line
/// @param partitionKey the partition key
/// @param stream the stream
/// @param event the event to append
/// @param version its version in the store that it comes from; -1 if it has none
/// @param isAnonymous whether it has neither an id nor a time of day in the input, so that an equal
///   event of another input may be another event
public record InputEvent(
        long number,
        String partitionKey,
        String stream,
        EventData event,
        long version,
        boolean isAnonymous) {
    /// The type of the line for a stream whose events are all trimmed. Its version is their last.
    public static final String TRIMMED = "$trimmed";

    /// The same for a stream with a tombstone.
    public static final String TOMBSTONE = "$tombstone";

    /// An event that is not anonymous.
    public InputEvent(
            long number, String partitionKey, String stream, EventData event, long version) {
        this(number, partitionKey, stream, event, version, false);
    }

    /// An event without a version.
    public InputEvent(long number, String partitionKey, String stream, EventData event) {
        this(number, partitionKey, stream, event, -1);
    }

    /// {@return the same event with another id}
    public InputEvent withId(UUID id) {
        return new InputEvent(number, partitionKey, stream, event.withId(id), version, isAnonymous);
    }

    /// {@return a content type as the server stores it}
    public static String storedContentType(String given) {
        return given.equals("application/json") ? "" : given;
    }

    /// {@return whether a type marks the end of a stream in an export, instead of an event}
    public static boolean isEndType(String type) {
        return type.equals(TRIMMED) || type.equals(TOMBSTONE);
    }
}
