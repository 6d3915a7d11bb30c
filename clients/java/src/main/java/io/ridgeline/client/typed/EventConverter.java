package io.ridgeline.client.typed;

import io.ridgeline.client.Correlation;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventsAndTimers;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Tag;
import java.util.List;

/// Turns the records of a decision into events and timers for an append, and stored events into
/// records. [TypedEvents] describes the methods.
record EventConverter<E>(RecordCodec<E> codec) {
    EventData encode(E event) {
        RecordType type = codec.types().typeOf(event);
        EventData encoded =
                EventData.of(type.name(), "", codec.write(event)).withSchemaId(type.schema());
        for (Tag tag : type.tagsOf(event)) {
            encoded = encoded.withTag(tag.key(), tag.value());
        }
        return Correlation.addTo(encoded);
    }

    List<EventData> encodeAll(List<? extends E> events) {
        return events.stream().map(this::encode).toList();
    }

    EventsAndTimers encodeChanges(Changes<? extends E> changes) {
        return new EventsAndTimers(
                encodeAll(changes.events()),
                changes.timers().stream().map(timer -> timer.encode(codec)).toList());
    }

    List<E> decodeAll(List<RecordedEvent> stored) {
        return stored.stream().flatMap(event -> codec.read(event).stream()).toList();
    }
}
