package io.ridgeline.client.typed;

import io.ridgeline.client.Append;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.EventsAndTimers;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Appends and reads the records of one sealed interface. Immutable and thread-safe.
///
/// @param <E> the sealed interface
public final class TypedEvents<E> {
    private final RidgelineClient client;
    private final JsonMapping json;
    private final EventTypes<E> types;
    private final RecordCodec<E> codec;
    private final EventConverter<E> converter;
    private final QueryCheck queries;

    TypedEvents(RidgelineClient client, JsonMapping json, EventTypes<E> types, QueryCheck queries) {
        this.queries = queries;
        this.client = client;
        this.json = json;
        this.types = types;
        codec = new RecordCodec<>(json, types);
        converter = new EventConverter<>(codec);
    }

    /// {@return the event types of the sealed interface, which can also build queries}
    public EventTypes<E> types() {
        return types;
    }

    /// Starts to build a [TypedAggregates], which runs commands on one kind of aggregate: it loads
    /// the state of a stream, decides, and appends.
    ///
    /// @param <S> the type of the state, which must be immutable
    /// @param initial the state of a stream without events
    /// @param evolve returns the state after an event
    /// @return the builder
    public <S> TypedAggregates.Builder<S, E> aggregates(S initial, BiFunction<S, E, S> evolve) {
        return new TypedAggregates.Builder<>(
                converter, json, client.aggregates(initial, new RecordFold<>(codec, evolve)));
    }

    /// {@return a runner for commands that decide on the events of a partition key that match a
    /// query} Each command reads the matches, decides, and appends unless there are new matches.
    ///
    /// @param <S> the type of the state, which must be immutable
    /// @param partitionKey the key of all streams that the decisions read and write
    /// @param initial the state without events
    /// @param evolve returns the state after an event
    public <S> TypedDecisions<S, E> decisions(
            String partitionKey, S initial, BiFunction<S, E, S> evolve) {
        return new TypedDecisions<>(
                converter,
                client.key(partitionKey)
                        .decisions(
                                initial,
                                new RecordFold<>(
                                        codec,
                                        evolve,
                                        (query, stream) ->
                                                queries.require(
                                                        types, partitionKey, query, stream))));
    }

    /// {@return an unsent transaction that appends the given events to a stream} Add any
    /// conditions, and then call [Append#send].
    ///
    /// @throws EventMappingException if a record cannot be written as JSON, or would lose data when
    ///   it is read back
    public Append append(String stream, List<? extends E> events) {
        Append append = client.append(stream);
        client.addMetadata(converter.encodeAll(events)).forEach(append::event);
        return append;
    }

    /// {@return a handler for [io.ridgeline.client.SubscriptionBuilder#start] that decodes events,
    /// and passes their records to the given handler} For checkpoints, implement [EventHandler]
    /// yourself, and call [#handle].
    public EventHandler forSubscription(TypedHandler<E, RuntimeException> handler) {
        return recorded -> handle(recorded, handler);
    }

    /// {@return a subscription handler that passes decoded records to one handler, and erasure
    /// notices to another} The subscription gets notices only with
    /// [io.ridgeline.client.SubscriptionBuilder#erasureNotices].
    ///
    /// @param notices gets the notices, in place of [TypedHandler#onErasureNotice]
    public EventHandler forSubscription(
            TypedHandler<E, RuntimeException> handler, EventHandler notices) {
        return forSubscription(new WithNotices<>(handler, notices::onEvent));
    }

    /// {@return a handler for [io.ridgeline.client.Group#start(GroupHandler)] that decodes events,
    /// and passes their records to the given handler}
    public GroupHandler forGroup(TypedHandler<E, Exception> handler) {
        return recorded -> handle(recorded, handler);
    }

    /// {@return a group handler that passes decoded records to one handler, and erasure notices to
    /// another} The group gets notices only with [io.ridgeline.client.Group#erasureNotices].
    ///
    /// @param notices gets the notices, in place of [TypedHandler#onErasureNotice]
    public GroupHandler forGroup(TypedHandler<E, Exception> handler, GroupHandler notices) {
        return forGroup(new WithNotices<>(handler, notices::onEvent));
    }

    /// Decodes an event, and passes its record to a handler. The event is the
    /// [cause][Correlation#causedBy] of the handler's appends. An erasure notice goes to
    /// [TypedHandler#onErasureNotice], and other events for which [#decode] returns nothing are
    /// skipped.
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
    /// metadata has this thread's [cause and trace context][Correlation], and the fields of the
    /// [io.ridgeline.client.MetadataProvider].
    ///
    /// @throws EventMappingException if the record cannot be written, or would lose data when it is
    ///   read back
    public EventData encode(E event) {
        return client.addMetadata(List.of(converter.encode(event))).get(0);
    }

    /// {@return the events and timers of a decision, encoded for an append}
    ///
    /// @throws EventMappingException if a record cannot be written as JSON or would lose data, or
    ///   if the event of a timer is not the record that is read from `{}`
    public EventsAndTimers encodeChanges(Changes<? extends E> changes) {
        return converter.encodeChanges(changes);
    }

    RecordCodec<E> codec() {
        return codec;
    }

    /// {@return the record of a stored event} It is empty for an [ignored][EventTypes#ignoring]
    /// type, and for system events, such as the placeholder of an erased event.
    ///
    /// @throws EventMappingException if its type is unknown, if its JSON does not fit the record,
    ///   or if it has a [newer schema][ReadsUpTo] and lacks a component
    /// @throws io.ridgeline.client.UpcastException if an upcaster is missing or fails
    public Optional<E> decode(RecordedEvent stored) {
        return codec.read(stored);
    }

    /// {@return the records of stored events} Events of ignored types and system events are left
    /// out; see [#decode].
    public List<E> decodeAll(List<RecordedEvent> stored) {
        return converter.decodeAll(stored);
    }
}
