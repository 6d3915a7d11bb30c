package io.ridgeline.cli.load;

import io.ridgeline.client.EventData;

/// An event from the input.
///
/// @param number its place in the source, such as its first line
/// @param partitionKey the partition key
/// @param stream the stream
/// @param event the event to append
public record InputEvent(long number, String partitionKey, String stream, EventData event) {
    /// {@return a content type as the server stores it}
    static String storedContentType(String given) {
        return given.equals("application/json") ? "" : given;
    }
}
