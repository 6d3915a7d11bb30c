package io.ridgeline.http.read;

import io.ridgeline.admin.json.EventJson;
import io.ridgeline.client.Tag;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.Events;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/// Gives stored events the JSON that the commands print.
final class StoredEventJson {
    private StoredEventJson() {}

    /// {@return the JSON of an event, which shares its bytes}
    static EventJson of(StoredEvent stored) {
        Events event = stored.content();
        long commitMicros = stored.commitMicros();
        return new EventJson(
                event.id(),
                event.stream(),
                stored.transaction().partitionKey(),
                event.version(),
                stored.partition().value(),
                event.sequence(),
                stored.ordinal(),
                commitMicros == 0 ? null : instantOf(commitMicros),
                event.type(),
                event.contentType(),
                event.data().slice(),
                event.metadata().slice(),
                event.tags().stream().map(tag -> new Tag(tag.key(), tag.value())).toList(),
                instantOf(event.createdMicros()),
                event.schemaId());
    }

    private static Instant instantOf(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }
}
