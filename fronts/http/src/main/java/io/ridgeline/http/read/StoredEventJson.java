package io.ridgeline.http.read;

import io.ridgeline.admin.json.EventJson;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.client.Tag;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.Events;

/// Gives stored events the JSON that the commands print.
final class StoredEventJson {
    private StoredEventJson() {}

    /// {@return the JSON of an event, which shares its bytes}
    static EventJson of(StoredEvent stored) {
        Events event = stored.content();

        return new EventJson(
                event.id(),
                event.stream(),
                stored.transaction().partitionKey(),
                event.version(),
                stored.partition().value(),
                event.sequence(),
                stored.ordinal(),
                Micros.toOptional(stored.commitMicros()).orElse(null),
                event.type(),
                event.contentType(),
                event.data().slice(),
                event.metadata().slice(),
                event.tags().stream().map(tag -> new Tag(tag.key(), tag.value())).toList(),
                Micros.toInstant(event.createdMicros()),
                event.schemaId());
    }
}
