package io.ridgeline.axon4;

import io.ridgeline.adapter.PagedRead;
import io.ridgeline.adapter.SubscriptionBuffer;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Query;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.axonframework.common.BuilderUtils;
import org.axonframework.eventhandling.DomainEventData;
import org.axonframework.eventhandling.DomainEventMessage;
import org.axonframework.eventhandling.EventMessage;
import org.axonframework.eventhandling.EventUtils;
import org.axonframework.eventhandling.TrackedEventData;
import org.axonframework.eventhandling.TrackingEventStream;
import org.axonframework.eventhandling.TrackingToken;
import org.axonframework.eventsourcing.eventstore.AbstractEventStorageEngine;
import org.axonframework.eventsourcing.eventstore.EventStoreException;
import org.axonframework.eventsourcing.snapshotting.SnapshotFilter;
import org.axonframework.serialization.Serializer;
import org.axonframework.serialization.upcasting.event.EventUpcaster;
import org.jspecify.annotations.Nullable;

/// Stores the events of an Axon application under one partition key, its *context*. They have a
/// total order, and each append is atomic, even over several aggregates. Use it with a
/// [RidgelineEventStore].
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

    private RidgelineEventStorageEngine(Builder builder) {
        super(builder);
        client = builder.client;
        context = builder.context;
        offsets = client.key(context).offsets();
        aggregates = new AggregateStreams(client, context);
        snapshots = new Snapshots(client, context);
    }

    /// {@return a builder}
    ///
    /// @param client the caller closes it after Axon has shut down
    public static Builder builder(RidgelineClient client) {
        return new Builder(client);
    }

    @Override
    protected void appendEvents(List<? extends EventMessage<?>> events, Serializer serializer) {
        if (events.isEmpty()) {
            return;
        }
        try {
            aggregates.append(events, serializer);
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
        TrackingCursor cursor = new TrackingCursor(client, context, offsets, token);
        return PagedRead.ofKey(client, context, offsets, Query.all(), cursor.firstOffset()).stream()
                .map(event -> cursor.advance(event, getEventSerializer()));
    }

    TrackingEventStream subscribe(@Nullable TrackingToken token) {
        TrackingCursor cursor = new TrackingCursor(client, context, offsets, token);
        Serializer serializer = getEventSerializer();
        return new SubscribedEventStream(
                new SubscriptionBuffer(
                        client.subscribe(Source.key(context))
                                .from(cursor.firstOffset())
                                .name("axon"), offsets),
                events ->
                        EventUtils.upcastAndDeserializeTrackedEvents(
                                events.map(event -> cursor.advance(event, serializer)),
                                serializer,
                                upcasterChain));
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
        return client.key(context).firstAt(time).map(event -> TrackingCursor.before(event, offsets)).orElse(head);
    }

    /// Builds an engine. Serializers, upcasters and the snapshot filter have Axon's defaults.
    public static final class Builder extends AbstractEventStorageEngine.Builder {
        private final RidgelineClient client;
        private String context = DEFAULT_CONTEXT;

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
