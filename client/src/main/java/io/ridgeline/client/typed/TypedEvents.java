package io.ridgeline.client.typed;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.Append;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Tag;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Appends and reads the records of one sealed interface. Immutable and thread-safe.
///
/// @param <E> the sealed interface
public final class TypedEvents<E> {
    private final RidgelineClient client;
    private final JsonMapping json;
    private final EventTypes<E> types;

    TypedEvents(RidgelineClient client, JsonMapping json, EventTypes<E> types) {
        this.client = client;
        this.json = json;
        this.types = types;
    }

    /// {@return the types, which also build queries}
    public EventTypes<E> types() {
        return types;
    }

    /// Starts to build the loop that loads an aggregate, decides, and appends.
    ///
    /// @param <S> the type of the state, which must be immutable
    /// @param initial the state of a stream without events
    /// @param evolve returns the state after an event
    /// @return the builder
    public <S> TypedAggregates.Builder<S, E> aggregates(S initial, BiFunction<S, E, S> evolve) {
        return new TypedAggregates.Builder<>(
                this, json, client.aggregates(initial, decoding(evolve)));
    }

    /// {@return the loop that decides by query}
    ///
    /// @param <S> the type of the state, which must be immutable
    /// @param partitionKey the key of all streams that the decisions read and write
    /// @param initial the state without events
    /// @param evolve returns the state after an event
    public <S> TypedDecisions<S, E> decisions(
            String partitionKey, S initial, BiFunction<S, E, S> evolve) {
        return new TypedDecisions<>(
                this,
                partitionKey,
                client.key(partitionKey).decisions(initial, decoding(evolve)),
                null);
    }

    private <S> BiFunction<S, RecordedEvent, S> decoding(BiFunction<S, E, S> evolve) {
        return (state, recorded) -> {
            Optional<E> event = decode(recorded);
            return event.isPresent() ? evolve.apply(state, event.get()) : state;
        };
    }

    /// {@return a transaction with some events, which can get conditions before it is sent}
    ///
    /// @throws EventMappingException see [#encode]
    public Append append(String stream, List<? extends E> events) {
        Append append = client.append(stream);
        events.forEach(event -> append.event(encode(event)));
        return append;
    }

    /// {@return a handler for [io.ridgeline.client.SubscriptionBuilder#start]} For checkpoints,
    /// implement [EventHandler] yourself, and call [#handle].
    public EventHandler forSubscription(TypedHandler<E, RuntimeException> handler) {
        return recorded -> handle(recorded, handler);
    }

    /// {@return a handler for a subscription with
    /// [io.ridgeline.client.SubscriptionBuilder#erasureNotices]}
    ///
    /// @param notices gets the notices, in place of [TypedHandler#onErasureNotice]
    public EventHandler forSubscription(
            TypedHandler<E, RuntimeException> handler, EventHandler notices) {
        return forSubscription(new WithNotices<>(handler, notices::onEvent));
    }

    /// {@return a handler for [io.ridgeline.client.Group#start(GroupHandler)]}
    public GroupHandler forGroup(TypedHandler<E, Exception> handler) {
        return recorded -> handle(recorded, handler);
    }

    /// {@return a handler for a group with [io.ridgeline.client.Group#erasureNotices]}
    ///
    /// @param notices gets the notices, in place of [TypedHandler#onErasureNotice]
    public GroupHandler forGroup(TypedHandler<E, Exception> handler, GroupHandler notices) {
        return forGroup(new WithNotices<>(handler, notices::onEvent));
    }

    /// Passes an event to a handler as its [cause][Correlation#causedBy], unless [#decode] passes
    /// over it. The notice of an erasure goes to [TypedHandler#onErasureNotice].
    ///
    /// @param <X> the exception of the handler
    /// @throws X if the handler does
    public <X extends Exception> void handle(RecordedEvent recorded, TypedHandler<E, X> handler)
            throws X {
        Optional<E> event = decode(recorded);
        if (event.isPresent() || recorded.isErasureNotice()) {
            Correlation.Scope scope = Correlation.causedBy(recorded);
            try {
                if (event.isPresent()) {
                    handler.onEvent(event.get(), recorded);
                } else {
                    handler.onErasureNotice(recorded);
                }
            } finally {
                scope.close();
            }
        }
    }

    /// {@return an event with a new id, and the type, schema, tags and JSON of a record} Its
    /// metadata has this thread's [cause and trace context][Correlation].
    ///
    /// @throws EventMappingException if the record cannot be written, or its JSON cannot be read
    public EventData encode(E event) {
        RecordType type = types.typeOf(event);
        byte[] data;
        try {
            data = json.write(event);
            // An event that cannot be read would block its stream for good.
            json.read(data, type.record());
        } catch (RuntimeException e) {
            throw new EventMappingException(
                    "cannot convert %s to JSON and back: %s"
                            .formatted(type.record().getName(), e.getMessage()),
                    e);
        }
        EventData encoded = EventData.of(type.name(), "", data).withSchemaId(type.schema());
        for (Tag tag : type.tagsOf(event)) {
            encoded = encoded.withTag(tag.key(), tag.value());
        }
        return Correlation.addTo(encoded);
    }

    RidgelineClient client() {
        return client;
    }

    /// @param command from which the ids are derived; null for new ids
    List<EventData> encodeAll(
            String stream, @Nullable CommandId command, List<? extends E> events) {
        List<EventData> encoded = new ArrayList<>(events.size());
        for (E event : events) {
            EventData next = encode(event);
            encoded.add(
                    command == null ? next : next.withId(command.eventId(stream, encoded.size())));
        }
        return encoded;
    }

    /// {@return the record of a stored event} It is empty for an [ignored][EventTypes#ignoring]
    /// type, and for those of the system, such as the placeholder of an erased event.
    ///
    /// @throws EventMappingException if its type is unknown, or its JSON does not fit the record
    /// @throws io.ridgeline.client.UpcastException if an upcaster is missing or fails
    public Optional<E> decode(RecordedEvent stored) {
        RecordType type =
                stored.type().startsWith(ReservedNames.PREFIX) ? null : types.find(stored);
        if (type == null) {
            return Optional.empty();
        }
        RecordedEvent event = types.upcasters().upcast(stored);
        int schema = event.schemaId() == 0 ? 1 : event.schemaId();
        if (Integer.compareUnsigned(schema, type.schema()) < 0) {
            throw unreadable(
                    event,
                    type,
                    "it has schema %d, and the record %d; add an upcaster with EventTypes.upcasting"
                            .formatted(schema, type.schema()),
                    null);
        }
        ByteBuffer data = event.data();
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        Optional<Object> read;
        try {
            read = Optional.ofNullable(json.read(bytes, type.record()));
        } catch (RuntimeException e) {
            throw unreadable(event, type, String.valueOf(e.getMessage()), e);
        }
        return Optional.of(
                types.root()
                        .cast(
                                read.orElseThrow(
                                        () -> unreadable(event, type, "its data is null", null))));
    }

    /// {@return the records of some events, without those that [#decode] passes over}
    public List<E> decodeAll(List<RecordedEvent> stored) {
        return stored.stream().flatMap(event -> decode(event).stream()).toList();
    }

    private static EventMappingException unreadable(
            RecordedEvent event, RecordType type, String reason, @Nullable Throwable cause) {
        return new EventMappingException(
                "cannot read version %d of stream %s as %s: %s"
                        .formatted(
                                event.version(), event.stream(), type.record().getName(), reason),
                cause);
    }
}
