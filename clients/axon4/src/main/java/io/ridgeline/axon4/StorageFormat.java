package io.ridgeline.axon4;

import io.ridgeline.adapter.Events;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import org.axonframework.eventhandling.DomainEventData;
import org.axonframework.eventhandling.DomainEventMessage;
import org.axonframework.eventhandling.EventMessage;
import org.axonframework.eventhandling.GenericDomainEventEntry;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.axonframework.messaging.MetaData;
import org.axonframework.serialization.SerializedObject;
import org.axonframework.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/// Converts messages as `docs/reference/axon-and-pekko.md` describes. `ridgeline import --from
/// axon-jdbc` writes the same format.
final class StorageFormat {
    static final String IMPORTED_INDEX = "axon-index";
    private static final String AGGREGATE_TYPE = "axon-type";
    private static final String SEQUENCE_NUMBER = "axon-sequence";
    private static final String REVISION = "axon-revision";
    private static final String IDENTIFIER = "axon-id";

    private StorageFormat() {}

    static String stream(String context, String aggregate) {
        return context + "/" + aggregate;
    }

    /// {@return the aggregate of an event in a context; null if it has none}
    static @Nullable String aggregate(RecordedEvent event) {
        return Events.tag(event, SEQUENCE_NUMBER).isEmpty()
                ? null
                : event.stream().substring(event.partitionKey().length() + 1);
    }

    static long sequenceNumber(RecordedEvent event) {
        return Long.parseLong(
                Events.tag(event, SEQUENCE_NUMBER)
                        .orElseThrow(() ->
                                new EventStoreException(
                                        event
                                                + " lacks the tag "
                                                + SEQUENCE_NUMBER
                                                + ": Axon did not write it")));
    }

    static EventData encode(EventMessage<?> message, Serializer serializer) {
        SerializedObject<byte[]> payload = message.serializePayload(serializer, byte[].class);
        EventData event =
                Events.serialized(payload.getType().getName(), payload.getData())
                        .withMetadata(message.serializeMetaData(serializer, byte[].class).getData())
                        .withCreated(message.getTimestamp());
        if (payload.getType().getRevision() != null) {
            event = event.withTag(REVISION, payload.getType().getRevision());
        }
        if (message instanceof DomainEventMessage<?> domain && domain.getType() != null) {
            event =
                    event.withTag(AGGREGATE_TYPE, domain.getType())
                            .withTag(SEQUENCE_NUMBER, Long.toString(domain.getSequenceNumber()));
        }
        return Events.withIdentifier(event, message.getIdentifier(), IDENTIFIER);
    }

    static DomainEventData<byte[]> decode(
            RecordedEvent event, @Nullable String aggregate, Serializer serializer) {
        byte[] metadata =
                event.metadata().hasRemaining()
                        ? Events.bytes(event.metadata())
                        : serializer.serialize(MetaData.emptyInstance(), byte[].class).getData();
        return new GenericDomainEventEntry<>(
                Events.tag(event, AGGREGATE_TYPE).orElse(null),
                aggregate,
                aggregate == null ? 0 : sequenceNumber(event),
                Events.identifier(event, IDENTIFIER),
                event.created().toString(),
                event.type(),
                Events.tag(event, REVISION).orElse(null),
                Events.bytes(event.data()),
                metadata);
    }
}
