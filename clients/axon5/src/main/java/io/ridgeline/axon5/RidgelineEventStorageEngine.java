package io.ridgeline.axon5;

import io.ridgeline.adapter.PagedRead;
import io.ridgeline.adapter.SubscriptionBuffer;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.Read;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.axonframework.common.infra.ComponentDescriptor;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.EventStorageEngine;
import org.axonframework.eventsourcing.eventstore.GlobalIndexConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.GlobalIndexPosition;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.eventsourcing.eventstore.TaggedEventMessage;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.conversion.EventConverter;
import org.axonframework.messaging.eventhandling.processing.streaming.token.GlobalSequenceTrackingToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventhandling.processing.streaming.token.WrappedToken;
import org.axonframework.messaging.eventstreaming.StreamingCondition;
import org.jspecify.annotations.Nullable;

/// Stores the events of an Axon application under one partition key, its *context*. The server
/// checks each append condition in the step that orders the write.
///
/// Like Axon's JPA engine, it works on the calling thread, so a unit of work stays on the thread of
/// its database transaction: commits, sourcing and token requests block, and return completed
/// futures. Only [#stream] is asynchronous. Reads are linearizable. Tokens and markers hold the
/// next offset of the context, which a split or merge does not change. Thread-safe.
///
/// A commit fails with [AppendEventsTransactionRejectedException] if its condition does not hold.
/// Otherwise it fails with a [RidgelineException], whose outcome tells whether the events may have
/// been stored.
///
/// The methods without a [ProcessingContext] are those of Axon 5.1. Only 5.0.1 is tested.
public final class RidgelineEventStorageEngine implements EventStorageEngine {
    /// The trimmed events that fail a sourcing.
    private enum Trims {
        NONE,
        POSSIBLE_MATCHES,
        ALL
    }

    private final RidgelineClient client;
    private final String context;
    private final EventConverter converter;
    private final KeyOffsets offsets;
    private final Trims trims;
    private final boolean allowsErased;

    /// Creates an engine without contacting a server.
    ///
    /// @param client the caller closes it after Axon has shut down
    /// @param context the partition key of all events, such as the name of the bounded context
    /// @param converter converts payloads to bytes
    public RidgelineEventStorageEngine(
            RidgelineClient client, String context, EventConverter converter) {
        this(client, context, converter, Trims.POSSIBLE_MATCHES, false);
    }

    private RidgelineEventStorageEngine(
            RidgelineClient client,
            String context,
            EventConverter converter,
            Trims trims,
            boolean allowsErased) {
        this.trims = trims;
        this.allowsErased = allowsErased;
        if (context.isEmpty()) {
            throw new IllegalArgumentException("the context must not be empty");
        }
        this.client = client;
        this.context = context;
        this.converter = converter;
        this.offsets = client.key(context).offsets();
    }

    /// {@return an engine that sources entities from the remaining events, even if trimmed ones may
    /// have matched} By default, that fails with a [io.ridgeline.client.MissingEventsException].
    public RidgelineEventStorageEngine allowTrimmed() {
        return new RidgelineEventStorageEngine(
                client, context, converter, Trims.NONE, allowsErased);
    }

    /// {@return an engine that sources entities from the remaining events, even if erased or
    /// skipped ones may have matched} By default, that fails with a
    /// [io.ridgeline.client.MissingEventsException]. An erased event has no tags, so it fails all
    /// entities whose criteria admit its type.
    public RidgelineEventStorageEngine allowErased() {
        return new RidgelineEventStorageEngine(client, context, converter, trims, true);
    }

    /// {@return an engine whose sourcing fails after any trim, even of events that did not match}
    /// Every sourcing then fails that begins before the first remaining event. The check costs a
    /// round trip.
    public RidgelineEventStorageEngine refusingTrimmed() {
        return new RidgelineEventStorageEngine(client, context, converter, Trims.ALL, allowsErased);
    }

    /// The nodes report trimmed matches wherever a read begins, which suits only a whole history.
    private boolean nodesCheckTrims(long firstOffset) {
        return trims == Trims.POSSIBLE_MATCHES && firstOffset <= 0;
    }

    private Read readMatches(Query query, long firstOffset) {
        Read read = client.read(Source.key(context)).matching(query);
        if (nodesCheckTrims(firstOffset)) {
            read.refuseTrimmed();
        }
        return allowsErased ? read : read.refuseErased();
    }

    private void checkTrims(long firstOffset) {
        if (trims == Trims.NONE || nodesCheckTrims(firstOffset)) {
            return;
        }
        long trimmed = client.range(context, context).firstVersion();
        if (trimmed > 0
                && client.read(Source.stream(context))
                        .first()
                        .filter(first -> offsets.of(first) <= firstOffset)
                        .isEmpty()) {
            throw new IllegalStateException(
                    "a trim has deleted the first %d events of %s; call allowTrimmed() if no entity needs them"
                            .formatted(trimmed, context));
        }
    }

    @Override
    public CompletableFuture<AppendTransaction<?>> appendEvents(
            AppendCondition condition,
            @Nullable ProcessingContext processing,
            List<TaggedEventMessage<?>> events) {
        return resultOf(() -> {
            Append append = client.append(context);
            events.forEach(event -> append.event(StorageFormat.encode(event, converter)));
            ConsistencyMarker marker = condition.consistencyMarker();
            if (!marker.equals(ConsistencyMarker.INFINITY)) {
                append.expectNone(
                        StorageFormat.query(condition.criteria()),
                        offsets.before(GlobalIndexConsistencyMarker.position(marker)));
            }
            return new Transaction(append, offsets);
        });
    }

    /// {@return the existing events that match, followed by an entry with the consistency marker}
    public MessageStream<EventMessage> source(SourcingCondition condition) {
        Query query = StorageFormat.query(condition.criteria());
        long first = GlobalIndexPosition.toIndex(condition.start());
        return new SourcedStream(
                PagedRead.ofKey(() -> readMatches(query, first), offsets, first),
                offsets,
                () -> checkTrims(first));
    }

    @Override
    public MessageStream<EventMessage> source(
            SourcingCondition condition, @Nullable ProcessingContext processing) {
        return source(condition);
    }

    /// {@return the existing and future events that match} The stream occupies a thread until it is
    /// closed.
    public MessageStream<EventMessage> stream(StreamingCondition condition) {
        return new SubscribedStream(
                new SubscriptionBuffer(
                        client.subscribe(Source.key(context))
                                .matching(StorageFormat.query(condition.criteria()))
                                .from(firstOffset(condition.position()))
                                .name("axon"),
                        offsets),
                offsets);
    }

    @Override
    public MessageStream<EventMessage> stream(
            StreamingCondition condition, @Nullable ProcessingContext processing) {
        return stream(condition);
    }

    private long firstOffset(@Nullable TrackingToken wrapped) {
        TrackingToken token = WrappedToken.unwrapLowerBound(wrapped);
        if (token == null || token.equals(TrackingToken.FIRST)) {
            return 0;
        }
        if (token.equals(TrackingToken.LATEST)) {
            return offsets.after(client.end(Source.key(context)));
        }
        if (token instanceof GlobalSequenceTrackingToken own) {
            return Math.max(0, own.getGlobalIndex());
        }
        throw new IllegalArgumentException(
                "expected a GlobalSequenceTrackingToken, but got "
                        + token
                        + ": delete the processor's tokens from another event store");
    }

    /// {@return the token before the first event}
    public CompletableFuture<TrackingToken> firstToken() {
        return resultOf(() -> {
            try (EventIterator events = client.read(Source.key(context)).limit(1).iterator()) {
                return events.hasNext()
                        ? new GlobalSequenceTrackingToken(offsets.of(events.next()))
                        : tokenOf(events.position());
            }
        });
    }

    @Override
    public CompletableFuture<TrackingToken> firstToken(@Nullable ProcessingContext processing) {
        return firstToken();
    }

    /// {@return the token after the last event}
    public CompletableFuture<TrackingToken> latestToken() {
        return resultOf(() -> tokenOf(client.end(Source.key(context))));
    }

    @Override
    public CompletableFuture<TrackingToken> latestToken(@Nullable ProcessingContext processing) {
        return latestToken();
    }

    /// {@return the token before the first event at or after a time; the latest if there is none}
    public CompletableFuture<TrackingToken> tokenAt(Instant time) {
        return resultOf(() -> tokenOf(client.positionAt(Source.key(context), time)));
    }

    @Override
    public CompletableFuture<TrackingToken> tokenAt(
            Instant time, @Nullable ProcessingContext processing) {
        return tokenAt(time);
    }

    @Override
    public void describeTo(ComponentDescriptor descriptor) {
        descriptor.describeProperty("context", context);
        descriptor.describeProperty("converter", converter);
    }

    private TrackingToken tokenOf(Position position) {
        return new GlobalSequenceTrackingToken(offsets.after(position));
    }

    private static <T> CompletableFuture<T> resultOf(Supplier<T> call) {
        try {
            return CompletableFuture.completedFuture(call.get());
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
