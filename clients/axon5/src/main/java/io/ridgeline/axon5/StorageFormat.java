package io.ridgeline.axon5;

import io.ridgeline.adapter.Events;
import io.ridgeline.client.EventData;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Tag;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.Context;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.core.QualifiedName;
import org.axonframework.messaging.core.SimpleEntry;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventhandling.conversion.EventConverter;
import org.axonframework.messaging.eventhandling.processing.streaming.token.GlobalSequenceTrackingToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.EventCriterion;

/// Converts messages and criteria. Axon's names and tags are Ridgeline's types and tags, so the
/// server can evaluate criteria.
final class StorageFormat {
    private static final String VERSION = "axon-version";
    private static final String IDENTIFIER = "axon-id";

    private StorageFormat() {}

    static EventData encode(TaggedEventMessage<?> tagged, EventConverter converter) {
        EventMessage message = tagged.event();
        byte[] payload =
                Objects.requireNonNullElse(
                        converter.convertPayload(message, byte[].class), new byte[0]);
        EventData event =
                Events.serialized(message.type().qualifiedName().name(), payload)
                        .withMetadata(Events.json(message.metadata()))
                        .withCreated(message.timestamp());
        if (!message.type().version().equals(MessageType.DEFAULT_VERSION)) {
            event = event.withTag(VERSION, message.type().version());
        }
        for (var tag : tagged.tags()) {
            if (tag.key().equals(VERSION) || tag.key().equals(IDENTIFIER)) {
                throw new IllegalArgumentException(
                        "the tag key " + tag.key() + " is reserved: choose another one");
            }
            event = event.withTag(tag.key(), tag.value());
        }
        return Events.withIdentifier(event, message.identifier(), IDENTIFIER);
    }

    static MessageStream.Entry<EventMessage> decode(RecordedEvent event, KeyOffsets offsets) {
        MessageType type =
                new MessageType(
                        event.type(),
                        Events.tag(event, VERSION).orElse(MessageType.DEFAULT_VERSION));
        return new SimpleEntry<>(
                new GenericEventMessage(
                        Events.identifier(event, IDENTIFIER),
                        type,
                        Events.bytes(event.data()),
                        Events.metadata(event),
                        event.created()),
                Context.with(
                        TrackingToken.RESOURCE_KEY,
                        new GlobalSequenceTrackingToken(offsets.of(event) + 1)));
    }

    static Query query(EventCriteria criteria) {
        // Flattening drops an alternative that matches everything. Only that matches an unknown
        // name without tags.
        if (criteria.flatten().isEmpty()
                || criteria.matches(new QualifiedName("$unknown"), Set.of())) {
            return Query.all();
        }
        return new Query(criteria.flatten().stream().map(StorageFormat::item).toList());
    }

    private static Query.Item item(EventCriterion criterion) {
        return new Query.Item(
                criterion.types().stream().map(QualifiedName::name).collect(Collectors.toSet()),
                criterion.tags().stream()
                        .map(tag -> new Tag(tag.key(), tag.value()))
                        .collect(Collectors.toSet()));
    }
}
