package io.ridgeline.axon5;

import io.ridgeline.adapter.PagedRead;
import io.ridgeline.client.KeyOffsets;
import java.util.Optional;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.GlobalIndexConsistencyMarker;
import org.axonframework.messaging.core.Context;
import org.axonframework.messaging.core.SimpleEntry;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.TerminalEventMessage;

/// The existing events that match some criteria, and then the consistency marker. It reads page by
/// page on the consumer's thread, so an entry is always available until the end.
final class SourcedStream extends EntryStream {
    private final PagedRead events;
    private final KeyOffsets offsets;
    private final Runnable check;

    /// Reads the first page.
    ///
    /// @param check runs after the last event, and throws if some are missing
    SourcedStream(PagedRead events, KeyOffsets offsets, Runnable check) {
        this.check = check;
        this.events = events;
        this.offsets = offsets;
        peek();
    }

    @Override
    Optional<Entry<EventMessage>> fetch() {
        if (events.hasNext()) {
            return Optional.of(StorageFormat.decode(events.next(), offsets));
        }
        check.run();
        end();
        return Optional.of(
                new SimpleEntry<>(
                        TerminalEventMessage.INSTANCE,
                        Context.with(
                                ConsistencyMarker.RESOURCE_KEY,
                                new GlobalIndexConsistencyMarker(offsets.after(events.end())))));
    }

    @Override
    public void setCallback(Runnable callback) {
        callback.run();
    }
}
