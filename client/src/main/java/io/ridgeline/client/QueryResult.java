package io.ridgeline.client;

import java.util.List;

/// The events that match a query.
///
/// @param events in the order of the key
/// @param position the end of the range that was searched, for [Append#expectNone]
public record QueryResult(List<RecordedEvent> events, Position position) {
    /// Copies the list.
    public QueryResult {
        events = List.copyOf(events);
    }
}
