package io.ridgeline.axon5;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.adapter.testing.TestCluster;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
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
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.Tag;
import org.junit.jupiter.api.Test;

/// Behaviour that applications rely on, and that the official suite does not cover.
class Axon5EngineIT {
    private static final EventCriteria COURSE = EventCriteria.havingTags("course", "c1");

    private final RidgelineEventStorageEngine engine =
            new RidgelineEventStorageEngine(
                    TestCluster.ofSize(1).client(),
                    TestCluster.newContext(),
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
    void aRollbackStoresNothing() {
        Transaction transaction = prepare(AppendCondition.none(), "first");
        transaction.rollback();
        assertThat(transaction.commit()).isCompletedExceptionally();
        assertThat(first(COURSE).message()).isEqualTo(TerminalEventMessage.INSTANCE);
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
