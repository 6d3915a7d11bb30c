package io.ridgeline.axon4;

import io.ridgeline.adapter.PagedRead;
import io.ridgeline.adapter.SubscriptionBuffer;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.axonframework.common.BuilderUtils;
import org.axonframework.eventhandling.DomainEventData;
import org.axonframework.eventhandling.DomainEventMessage;
import org.axonframework.eventhandling.EventMessage;
import org.axonframework.eventhandling.EventUtils;
import org.axonframework.eventhandling.TrackedDomainEventData;
import org.axonframework.eventhandling.TrackedEventData;
import org.axonframework.eventhandling.TrackingEventStream;
import org.axonframework.eventhandling.TrackingToken;
import org.axonframework.eventsourcing.eventstore.AbstractEventStorageEngine;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.axonframework.eventsourcing.snapshotting.SnapshotFilter;
import org.axonframework.messaging.unitofwork.CurrentUnitOfWork;
import org.axonframework.messaging.unitofwork.UnitOfWork;
import org.axonframework.serialization.Serializer;
import org.axonframework.serialization.upcasting.event.EventUpcaster;
import org.jspecify.annotations.Nullable;

/// Stores the events of an Axon application under one partition key, its *context*. They have a
/// total order, and each append is atomic, even over several aggregates. Use it with a
/// [RidgelineEventStore].
///
/// The events of a unit of work are appended together when its root commits, so none are stored if
/// a subscribing handler fails.
///
/// Calls block, and reads of events are linearizable. A used sequence number causes Axon's
/// `ConcurrencyException`, or `AggregateStreamCreationException` for number 0. Any other failed
/// append causes an [EventStoreException], whose cause tells with [RidgelineException#outcome]
/// whether it may have taken effect. Thread-safe.
public final class RidgelineEventStorageEngine extends AbstractEventStorageEngine {
    /// The context of the engine and of the import, unless another one is set.
    public static final String DEFAULT_CONTEXT = "axon";

    private final RidgelineClient client;
    private final String context;
    private final KeyOffsets offsets;
    private final AggregateStreams aggregates;
    private final Snapshots snapshots;
    private final ImportedIndexes imported;

    /// The name of this engine's events among the resources of a unit of work.
    private final String pendingKey = "ridgeline-events-" + UUID.randomUUID();

    private RidgelineEventStorageEngine(Builder builder) {
        super(builder);
        client = builder.client;
        context = builder.context;
        offsets = client.key(context).offsets();
        aggregates =
                new AggregateStreams(
                        client,
                        context,
                        builder.allowsTrimmed,
                        builder.allowsErased,
                        builder.refusesPlaceholders);
        snapshots = new Snapshots(client, context);
        imported = new ImportedIndexes(client, context, offsets);
    }

    /// {@return a builder}
    ///
    /// @param client the caller closes it after Axon has shut down
    public static Builder builder(RidgelineClient client) {
        return new Builder(client);
    }

    @Override
    protected void appendEvents(List<? extends EventMessage<?>> events, Serializer serializer) {
        List<AggregateStreams.Encoded> encoded =
                events.stream()
                        .map(event ->
                                new AggregateStreams.Encoded(
                                        event, StorageFormat.encode(event, serializer)))
                        .toList();
        UnitOfWork<?> root = CurrentUnitOfWork.isStarted() ? CurrentUnitOfWork.get().root() : null;
        if (root == null || root.phase().isAfter(UnitOfWork.Phase.PREPARE_COMMIT)) {
            append(encoded);
        } else {
            pendingIn(root).addAll(encoded);
        }
    }

    /// Handlers of a commit run in reverse order, so a failed append still rolls back the database
    /// transaction of the unit of work.
    private List<AggregateStreams.Encoded> pendingIn(UnitOfWork<?> root) {
        return root.getOrComputeResource(
                pendingKey,
                key -> {
                    List<AggregateStreams.Encoded> pending = new ArrayList<>();
                    root.onCommit(committed -> append(pending));
                    return pending;
                });
    }

    private void append(List<AggregateStreams.Encoded> events) {
        if (events.isEmpty()) {
            return;
        }
        try {
            aggregates.append(events);
        } catch (RidgelineException e) {
            throw new EventStoreException("appending events failed: " + e.getMessage(), e);
        }
    }

    @Override
    protected void storeSnapshot(DomainEventMessage<?> snapshot, Serializer serializer) {
        try {
            snapshots.store(snapshot, serializer);
        } catch (RidgelineException e) {
            throw new EventStoreException("storing a snapshot failed: " + e.getMessage(), e);
        }
    }

    @Override
    protected Stream<? extends DomainEventData<?>> readSnapshotData(String aggregate) {
        return snapshots.newest(aggregate).stream()
                .map(event -> StorageFormat.decode(event, aggregate, getSnapshotSerializer()));
    }

    @Override
    protected Stream<? extends DomainEventData<?>> readEventData(
            String aggregate, long firstSequenceNumber) {
        return aggregates
                .read(aggregate, firstSequenceNumber)
                .map(event -> StorageFormat.decode(event, aggregate, getEventSerializer()));
    }

    @Override
    protected Stream<? extends TrackedEventData<?>> readEventData(
            @Nullable TrackingToken token, boolean mayBlock) {
        TrackingCursor cursor = new TrackingCursor(imported, offsets, token);
        return track(eventsFrom(cursor.firstOffset()), cursor);
    }

    private Stream<RecordedEvent> eventsFrom(long offset) {
        return PagedRead.ofKey(client, context, offsets, Query.all(), offset).stream();
    }

    private Stream<TrackedEventData<byte[]>> track(
            Stream<RecordedEvent> events, TrackingCursor cursor) {
        return events.mapMulti((event, tracked) ->
                cursor.advance(event)
                        .ifPresent(token ->
                                tracked.accept(
                                        new TrackedDomainEventData<>(
                                                token,
                                                StorageFormat.decode(
                                                        event,
                                                        StorageFormat.aggregate(event),
                                                        getEventSerializer())))));
    }

    TrackingEventStream subscribe(@Nullable TrackingToken token) {
        TrackingCursor cursor = new TrackingCursor(imported, offsets, token);
        Serializer serializer = getEventSerializer();
        return new SubscribedEventStream(
                new SubscriptionBuffer(
                        client.subscribe(Source.key(context))
                                .from(cursor.firstOffset())
                                .name("axon"),
                        offsets),
                events ->
                        EventUtils.upcastAndDeserializeTrackedEvents(
                                track(events, cursor), serializer, upcasterChain));
    }

    @Override
    public Optional<Long> lastSequenceNumberFor(String aggregate) {
        return aggregates.lastSequenceNumber(aggregate);
    }

    @Override
    public TrackingToken createHeadToken() {
        return TrackingCursor.at(client.end(Source.key(context)), offsets);
    }

    @Override
    public TrackingToken createTokenAt(Instant time) {
        // The head comes first, or it could cover an event that arrives after the search.
        TrackingToken head = createHeadToken();
        return client.key(context).firstAt(time).map(this::tokenBefore).orElse(head);
    }

    private TrackingToken tokenBefore(RecordedEvent event) {
        long offset = offsets.of(event);
        if (ImportedIndexes.of(event).isEmpty()) {
            return TrackingCursor.before(offset);
        }
        // Its gaps depend on all earlier events.
        TrackingCursor cursor = new TrackingCursor(imported, offsets, null);
        eventsFrom(0).takeWhile(earlier -> offsets.of(earlier) < offset).forEach(cursor::advance);
        return cursor.token();
    }

    /// Builds an engine. Serializers, upcasters and the snapshot filter have Axon's defaults.
    public static final class Builder extends AbstractEventStorageEngine.Builder {
        private final RidgelineClient client;
        private String context = DEFAULT_CONTEXT;
        private boolean allowsTrimmed;
        private boolean allowsErased;
        private boolean refusesPlaceholders;

        private Builder(RidgelineClient client) {
            this.client = client;
        }

        /// Sets the partition key of all events. Applications with different contexts do not see
        /// each other's events.
        public Builder context(String name) {
            BuilderUtils.assertNonEmpty(name, "the context must not be empty");
            context = name;
            return this;
        }

        /// Loads aggregates from the events that a trim has left. Otherwise, one that lacks events
        /// after its snapshot fails to load.
        public Builder allowTrimmed() {
            allowsTrimmed = true;
            return this;
        }

        /// Loads aggregates from their other events if some are erased or skipped. Otherwise, such
        /// an aggregate fails to load.
        public Builder allowErased() {
            allowsErased = true;
            return this;
        }

        /// Fails to load even an aggregate that was wholly erased.
        public Builder refusePlaceholders() {
            refusesPlaceholders = true;
            return this;
        }

        @Override
        public Builder eventSerializer(Serializer serializer) {
            super.eventSerializer(serializer);
            return this;
        }

        @Override
        public Builder snapshotSerializer(Serializer serializer) {
            super.snapshotSerializer(serializer);
            return this;
        }

        @Override
        public Builder upcasterChain(EventUpcaster upcaster) {
            super.upcasterChain(upcaster);
            return this;
        }

        @Override
        public Builder snapshotFilter(SnapshotFilter filter) {
            super.snapshotFilter(filter);
            return this;
        }

        /// {@return the engine, without contacting a server}
        public RidgelineEventStorageEngine build() {
            return new RidgelineEventStorageEngine(this);
        }
    }
}
