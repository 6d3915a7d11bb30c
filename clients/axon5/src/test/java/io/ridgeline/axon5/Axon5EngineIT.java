package io.ridgeline.axon5;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.client.Erase;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.axonframework.conversion.json.JacksonConverter;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.AppendEventsTransactionRejectedException;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.GenericTaggedEventMessage;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.core.Metadata;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventhandling.TerminalEventMessage;
import org.axonframework.messaging.eventhandling.conversion.DelegatingEventConverter;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.StreamingCondition;
import org.axonframework.messaging.eventstreaming.Tag;
import org.junit.jupiter.api.Test;

/// Behaviour that applications rely on, and that the official suite does not cover.
class Axon5EngineIT {
    private static final EventCriteria COURSE = EventCriteria.havingTags("course", "c1");

    private final String context = TestCluster.newContext();
    private final RidgelineEventStorageEngine engine =
            new RidgelineEventStorageEngine(
                    TestCluster.ofSize(1).client(),
                    context,
                    new DelegatingEventConverter(new JacksonConverter()));

    @Test
    void aMessageKeepsItsIdentifierVersionAndMetadata() {
        prepare(AppendCondition.none(), "order-7").commit().join();
        EventMessage read = first(COURSE).message();
        assertThat(read)
                .extracting(
                        EventMessage::identifier,
                        EventMessage::type,
                        EventMessage::timestamp,
                        EventMessage::metadata)
                .containsExactly(
                        "order-7",
                        new MessageType("Defined", "2"),
                        Instant.EPOCH,
                        Metadata.with("by", "\"me\""));
    }

    @Test
    void aMarkerCoversExactlyTheEventsBeforeIt() {
        prepare(AppendCondition.none(), "first").commit().join();
        ConsistencyMarker marker =
                first(EventCriteria.havingTags("course", "other"))
                        .getResource(ConsistencyMarker.RESOURCE_KEY);
        AppendCondition condition = AppendCondition.withCriteria(COURSE).withMarker(marker);
        assertThat(prepare(condition, "second").commit()).isCompleted();
        assertThat(prepare(condition, "third").commit().exceptionNow())
                .isInstanceOf(AppendEventsTransactionRejectedException.class);
    }

    @Test
    void criteriaSelectByTypeOrEverything() {
        prepare(AppendCondition.none(), "first").commit().join();
        EventCriteria otherType = EventCriteria.havingAnyTag().andBeingOneOfTypes("Other");
        assertThat(first(otherType).message()).isEqualTo(TerminalEventMessage.INSTANCE);
        assertThat(
                        first(EventCriteria.either(otherType, EventCriteria.havingAnyTag()))
                                .message()
                                .identifier())
                .isEqualTo("first");
    }

    @Test
    void sourcingFailsAfterATrimOnRequest() {
        prepare(AppendCondition.none(), "first").commit().join();
        SourcingCondition all = SourcingCondition.conditionFor(COURSE);
        assertThat(engine.refusingTrimmed().source(all).reduce(0, (count, entry) -> count + 1))
                .isCompletedWithValue(2);
        TestCluster.ofSize(1).client().trim(context).keepLast(0).send();
        assertThat(engine.refusingTrimmed().source(all).error().orElseThrow())
                .hasMessageContaining("a trim has deleted");
    }

    @Test
    void sourcingFailsIfATrimmedEventMayHaveMatched() {
        prepare(AppendCondition.none(), "first").commit().join();
        TestCluster.ofSize(1).client().trim(context).keepLast(0).send();

        assertThat(count(engine, COURSE).exceptionNow()).hasMessageContaining("allowTrimmed()");
        assertThat(count(engine.allowTrimmed(), COURSE)).isCompletedWithValue(0);
        assertThat(count(engine, EventCriteria.havingTags("course", "c2"))).isCompletedWithValue(0);
    }

    @Test
    void sourcingFailsIfAnErasedEventMayHaveMatched() {
        UUID secret = UUID.randomUUID();
        prepare(AppendCondition.none(), secret.toString()).commit().join();
        prepare(AppendCondition.none(), "second").commit().join();
        TestCluster.ofSize(1).client().erasures().erase(Erase.event(secret));

        assertThat(count(engine, COURSE).exceptionNow()).hasMessageContaining("allowErased()");
        assertThat(count(engine.allowErased(), COURSE)).isCompletedWithValue(1);
    }

    /// {@return the number of sourced events, without the marker}
    private static CompletableFuture<Integer> count(
            RidgelineEventStorageEngine from, EventCriteria criteria) {
        return from.source(SourcingCondition.conditionFor(criteria))
                .reduce(-1, (count, entry) -> count + 1);
    }

    @Test
    void aRollbackStoresNothing() {
        Transaction transaction = prepare(AppendCondition.none(), "first");
        transaction.rollback();
        assertThat(transaction.commit()).isCompletedExceptionally();
        assertThat(first(COURSE).message()).isEqualTo(TerminalEventMessage.INSTANCE);
    }

    @Test
    void markersAndTokensContinueAfterASplit() {
        AppendCondition beforeSplit =
                after(prepare(AppendCondition.none(), "first").commit().join());
        TrackingToken token = engine.latestToken().join();
        TestCluster.ofSize(1).splitPartitionOf(context);

        AppendCondition afterSplit = after(prepare(beforeSplit, "second").commit().join());
        assertThat(prepare(beforeSplit, "refused").commit().exceptionNow())
                .isInstanceOf(AppendEventsTransactionRejectedException.class);
        assertThat(prepare(afterSplit, "third").commit()).isCompleted();
        assertThat(prepare(afterSplit, "refused").commit().exceptionNow())
                .isInstanceOf(AppendEventsTransactionRejectedException.class);

        MessageStream.Entry<EventMessage> second = streamedAfter(token);
        assertThat(second.message().identifier()).isEqualTo("second");
        assertThat(
                        streamedAfter(second.getResource(TrackingToken.RESOURCE_KEY))
                                .message()
                                .identifier())
                .isEqualTo("third");
    }

    private static AppendCondition after(Object marker) {
        return AppendCondition.withCriteria(COURSE).withMarker((ConsistencyMarker) marker);
    }

    private MessageStream.Entry<EventMessage> streamedAfter(TrackingToken token) {
        MessageStream<EventMessage> stream = engine.stream(StreamingCondition.startingFrom(token));
        try {
            return await().atMost(TestCluster.PATIENCE)
                    .until(stream::next, Optional::isPresent)
                    .orElseThrow();
        } finally {
            stream.close();
        }
    }

    private Transaction prepare(AppendCondition condition, String identifier) {
        EventMessage event =
                new GenericEventMessage(
                        identifier,
                        new MessageType("Defined", "2"),
                        "payload",
                        Map.of("by", "\"me\""),
                        Instant.EPOCH);
        return (Transaction)
                engine.appendEvents(
                                condition,
                                null,
                                new GenericTaggedEventMessage<>(
                                        event, Set.of(new Tag("course", "c1"))))
                        .join();
    }

    private MessageStream.Entry<EventMessage> first(EventCriteria criteria) {
        return engine.source(SourcingCondition.conditionFor(criteria)).next().orElseThrow();
    }
}
