package io.ridgeline.axon5;

import io.ridgeline.adapter.PagedRead;
import io.ridgeline.client.Position;
import java.util.Optional;
import java.util.function.Function;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.messaging.core.Context;
import org.axonframework.messaging.core.SimpleEntry;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.TerminalEventMessage;

/// The existing events that match some criteria, and then the consistency marker. It reads page by
/// page on the consumer's thread, so an entry is always available until the end.
final class SourcedStream extends EntryStream {
    private final PagedRead events;
    private final Function<Position, ConsistencyMarker> markerAt;

    /// Reads the first page.
    SourcedStream(PagedRead events, Function<Position, ConsistencyMarker> markerAt) {
        this.events = events;
        this.markerAt = markerAt;
        peek();
    }

    @Override
    Optional<Entry<EventMessage>> fetch() {
        if (events.hasNext()) {
            return Optional.of(StorageFormat.decode(events.next()));
        }
        end();
        return Optional.of(
                new SimpleEntry<>(
                        TerminalEventMessage.INSTANCE,
                        Context.with(
                                ConsistencyMarker.RESOURCE_KEY, markerAt.apply(events.end()))));
    }

    @Override
    public void setCallback(Runnable callback) {
        callback.run();
    }
}
