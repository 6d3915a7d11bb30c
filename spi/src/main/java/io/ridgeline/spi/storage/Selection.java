package io.ridgeline.spi.storage;

import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import java.util.List;

/// The events of a log, under any partition key, that a filtered read asks for. Immutable.
///
/// @param streamPrefixes the name of the event's stream begins with one of them; empty for any
///   stream
/// @param query the types and tags of the event
public record Selection(List<String> streamPrefixes, Query query) {
    /// Copies the list.
    public Selection {
        streamPrefixes = List.copyOf(streamPrefixes);
    }

    /// {@return whether the current event of a cursor is selected}
    public boolean matches(Events event) {
        return query.matches(event)
                && (streamPrefixes.isEmpty()
                        || streamPrefixes.stream().anyMatch(event.stream()::startsWith));
    }
}
