package io.ridgeline.client;

import java.util.List;

/// The events that match a query.
///
/// @param events the matching events, in the order of their partition key
/// @param position the end of the range that was searched, for [Append#expectNone]
public record QueryResult(List<RecordedEvent> events, Position position) {
    /// Creates a result with an unmodifiable copy of the list.
    public QueryResult {
        events = List.copyOf(events);
    }
}
