package io.ridgeline.client;

import java.nio.charset.StandardCharsets;
import java.util.List;

/// The events of one transaction, as the client has sent them.
///
/// @param streams the stream of each event, in UTF-8
record SentEvents(List<EventData> events, List<byte[]> streams, String partitionKey) {
    String streamOf(int place) {
        return new String(streams.get(place), StandardCharsets.UTF_8);
    }
}
