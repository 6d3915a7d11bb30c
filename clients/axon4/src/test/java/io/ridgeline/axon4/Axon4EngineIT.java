package io.ridgeline.axon4;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.axonframework.eventsourcing.utils.EventStoreTestUtils.createEvent;

import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.admin.Admin;
import io.ridgeline.client.Erase;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.axonframework.eventhandling.DomainEventMessage;
import org.axonframework.eventhandling.EventMessage;
import org.axonframework.eventhandling.GapAwareTrackingToken;
import org.axonframework.eventhandling.GenericEventMessage;
import org.axonframework.eventhandling.TrackedEventMessage;
import org.axonframework.eventsourcing.eventstore.EventStore;
import org.axonframework.modelling.command.AggregateStreamCreationException;
import org.axonframework.modelling.command.ConcurrencyException;
import org.axonframework.serialization.SerializedObject;
import org.axonframework.serialization.Serializer;
import org.axonframework.serialization.json.JacksonSerializer;
import org.axonframework.serialization.upcasting.event.EventUpcaster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Behaviour that applications rely on, and that the official suite does not cover.
@Timeout(120)
class Axon4EngineIT {
    private static final Serializer JSON = JacksonSerializer.defaultSerializer();

    private final RidgelineClient client = TestCluster.ofSize(1).client();
    private final String context = TestCluster.newContext();
    private final RidgelineEventStorageEngine engine = builder().build();
    private final RidgelineEventStorageEngine otherInstance = builder().build();

    private RidgelineEventStorageEngine.Builder builder() {
        return RidgelineEventStorageEngine.builder(client)
                .context(context)
                .eventSerializer(JSON)
                .snapshotSerializer(JSON);
    }

    @Test
    void anAggregateMayBeginAtOneAndHaveGaps() {
        engine.appendEvents(createEvent("a", 1), createEvent("a", 2));
        assertThatThrownBy(() -> otherInstance.appendEvents(createEvent("a", 2)))
                .isInstanceOf(ConcurrencyException.class);
        otherInstance.appendEvents(createEvent("a", 3), createEvent("a", 7), createEvent("a", 8));

        assertThat(numbers("a", 0)).containsExactly(1L, 2L, 3L, 7L, 8L);
        assertThat(numbers("a", 3)).containsExactly(3L, 7L, 8L);
        assertThat(numbers("a", 5)).containsExactly(7L, 8L);
        assertThat(numbers("a", 9)).isEmpty();
        assertThat(engine.lastSequenceNumberFor("a")).contains(8L);
        assertThat(engine.lastSequenceNumberFor("b")).isEmpty();
    }

    @Test
    void aConflictRejectsTheEventsOfAllAggregates() {
        engine.appendEvents(createEvent("a", 0));
        assertThatThrownBy(() -> otherInstance.appendEvents(createEvent("a", 0)))
                .isInstanceOf(AggregateStreamCreationException.class);
        otherInstance.appendEvents(createEvent("a", 1));

        assertThatThrownBy(() -> engine.appendEvents(createEvent("b", 0), createEvent("a", 1)))
                .isInstanceOf(ConcurrencyException.class);
        assertThat(numbers("b", 0)).isEmpty();
    }

    @Test
    void identifiersNeedNotBeUuids() {
        String capitals = "ABCDEF00-0000-4000-8000-000000000000";
        engine.appendEvents(createEvent("order-7", "a", 0), createEvent(capitals, "a", 1));
        assertThat(engine.readEvents("a").asStream().map(EventMessage::getIdentifier))
                .containsExactly("order-7", capitals);
    }

    @Test
    void anAggregateContinuesAfterItsLastEventWasSkipped() {
        DomainEventMessage<String> poison = createEvent("a", 2);
        engine.appendEvents(createEvent("a", 0), createEvent("a", 1), poison);
        Admin.of(client)
                .skip(client.get(UUID.fromString(poison.getIdentifier())).orElseThrow(), "a test");
        RidgelineEventStorageEngine lenient = builder().allowErased().build();
        await().atMost(TestCluster.PATIENCE)
                .until(() -> lenient.readEvents("a").asStream().count() == 2);
        assertThatThrownBy(() -> numbers("a", 0)).hasMessageContaining("is skipped");

        engine.appendEvents(createEvent("a", 2));
        assertThat(lenient.readEvents("a", 1).asStream().map(DomainEventMessage::getSequenceNumber))
                .containsExactly(1L, 2L);
    }

    @Test
    void aPartlyErasedAggregateLoadsOnlyIfThatIsAllowed() {
        DomainEventMessage<String> secret = createEvent("a", 1);
        engine.appendEvents(createEvent("a", 0), secret, createEvent("a", 2));
        client.erasures().erase(Erase.event(UUID.fromString(secret.getIdentifier())));

        assertThatThrownBy(() -> numbers("a", 0)).hasMessageContaining("allowErased()");
        assertThat(numbers("a", 2)).containsExactly(2L);
        assertThat(builder().allowErased().build().readEvents("a").asStream()).hasSize(2);
    }

    @Test
    void anErasedAggregateHasNoSnapshotAndCanBeginAgain() {
        engine.appendEvents(createEvent("a", 0), createEvent("a", 1));
        engine.storeSnapshot(createEvent("a", 1));
        client.erasures().erase(Erase.stream(context + "/a").underKey(context));

        assertThat(engine.readSnapshot("a")).isEmpty();
        engine.appendEvents(createEvent("a", 0));
        assertThat(numbers("a", 0)).containsExactly(0L);
        assertThatThrownBy(() -> builder().refusePlaceholders().build().readEvents("a").hasNext())
                .hasMessageContaining("is erased");
    }

    @Test
    void anAggregateLoadsOnlyIfItsSnapshotCoversTheTrimmedEvents() {
        engine.appendEvents(createEvent("a", 0), createEvent("a", 1), createEvent("a", 2));
        for (int kept : List.of(1, 0)) {
            client.trim(context + "/a").partitionKey(context).keepLast(kept).send();
            for (long first : List.of(0L, 2L - kept)) {
                assertThatThrownBy(() -> numbers("a", first))
                        .hasMessageContaining("a trim has deleted");
            }
            assertThat(numbers("a", 3 - kept)).hasSize(kept);
            assertThat(builder().allowTrimmed().build().readEvents("a").asStream()).hasSize(kept);
        }
    }

    @Test
    void anAggregateWhoseEventsAreAllTrimmedContinuesAfterThem() {
        engine.appendEvents(createEvent("a", 0), createEvent("a", 1), createEvent("a", 2));
        client.trim(context + "/a").partitionKey(context).keepLast(0).send();

        assertThatThrownBy(() -> builder().build().appendEvents(createEvent("a", 0)))
                .hasMessageContaining("exists already");
        assertThatThrownBy(() -> builder().build().appendEvents(createEvent("a", 2)))
                .hasMessageContaining("has already reached");
        builder().build().appendEvents(createEvent("a", 3));

        assertThat(numbers("a", 3)).containsExactly(3L);
    }

    @Test
    void onlyTheNewestSnapshotIsKept() {
        engine.storeSnapshot(createEvent("a", 3));
        engine.storeSnapshot(createEvent("a", 6));
        assertThat(
                        client.read(Source.stream(context + "-snapshots/a")).stream()
                                .map(StorageFormat::sequenceNumber))
                .containsExactly(6L);
    }

    @Test
    void tokensFromBeforeAnImportSkipNothing() {
        for (long index : List.of(1L, 2L, 51L, 52L)) {
            client.append(context)
                    .event(
                            StorageFormat.encode(new GenericEventMessage<>("row " + index), JSON)
                                    .withTag(StorageFormat.IMPORTED_INDEX, Long.toString(index)))
                    .send();
        }
        engine.appendEvents(new GenericEventMessage<>("new"));

        assertThat(payloadsAfter(2)).containsExactly("row 51", "row 52", "new");
        assertThat(payloadsAfter(50)).containsExactly("row 51", "row 52", "new");
        assertThat(payloadsAfter(52, 49L, 50L)).containsExactly("new");
        assertThat(payloadsAfter(52, 51L)).containsExactly("row 51", "new");
    }

    @Test
    void aStreamUpcastsTheEventsOfOtherInstancesAndResumesFromAStoredToken()
            throws InterruptedException {
        EventStore store =
                new RidgelineEventStore(
                        builder()
                                .upcasterChain(events ->
                                        events.filter(
                                                it -> it.getSequenceNumber().orElseThrow() != 0))
                                .build());
        SerializedObject<String> stored;
        try (var stream = store.openStream(store.createHeadToken())) {
            assertThat(stream.hasNextAvailable()).isFalse();
            otherInstance.appendEvents(
                    createEvent("a", 0, "dropped"),
                    createEvent("a", 1, "first"),
                    createEvent("a", 2, "second"));
            TrackedEventMessage<?> first = stream.nextAvailable();
            assertThat(first.getPayload()).isEqualTo("first");
            stored = JSON.serialize(first.trackingToken(), String.class);
        }
        try (var stream = store.openStream(JSON.deserialize(stored))) {
            assertThat(stream.nextAvailable().getPayload()).isEqualTo("second");
            assertThat(stream.hasNextAvailable()).isFalse();
            otherInstance.appendEvents(createEvent("a", 3, "third"));
            assertThat(stream.nextAvailable().getPayload()).isEqualTo("third");
        }
    }

    @Test
    void aSecondImportedTableWithTheSameIndexesIsDeliveredWhole() {
        for (String table : List.of("first", "second")) {
            client.append(context)
                    .event(
                            StorageFormat.encode(new GenericEventMessage<>(table), JSON)
                                    .withTag(StorageFormat.IMPORTED_INDEX, "1"))
                    .send();
        }
        assertThat(payloadsAfter(0)).containsExactly("first", "second");
        assertThat(payloadsAfter(1)).containsExactly("second");
    }

    @Test
    void upcastersKeepTheirContextWhileTheStreamWaits() throws InterruptedException {
        EventUpcaster counting =
                events -> {
                    AtomicInteger seen = new AtomicInteger();
                    return events.map(event ->
                            event.upcastPayload(
                                    event.getType(),
                                    String.class,
                                    json -> "\"" + seen.incrementAndGet() + "\""));
                };
        assertThat(payloadsOneByOne(counting)).containsExactly("1", "2", "3");
    }

    @Test
    void anUpcasterMayCollectItsInput() throws InterruptedException {
        assertThat(payloadsOneByOne(events -> events.toList().stream()))
                .containsExactly("a", "b", "c");
    }

    private List<Object> payloadsOneByOne(EventUpcaster upcaster) throws InterruptedException {
        List<Object> payloads = new ArrayList<>();
        try (var stream =
                new RidgelineEventStore(builder().upcasterChain(upcaster).build())
                        .openStream(null)) {
            for (String payload : List.of("a", "b", "c")) {
                assertThat(stream.hasNextAvailable()).isFalse();
                engine.appendEvents(new GenericEventMessage<>(payload));
                payloads.add(stream.nextAvailable().getPayload());
            }
        }
        return payloads;
    }

    @Test
    void tokensAndAggregatesContinueAfterASplit() throws InterruptedException {
        engine.appendEvents(createEvent("a", 0, "first"), createEvent("a", 1, "second"));
        try (var stream = new RidgelineEventStore(engine).openStream(null)) {
            long first = stream.nextAvailable().trackingToken().position().orElseThrow();
            long head = engine.createHeadToken().position().orElseThrow();

            TestCluster.ofSize(1).splitPartitionOf(context);
            assertThat(otherInstance.createHeadToken().position().orElseThrow())
                    .isGreaterThanOrEqualTo(head);
            otherInstance.appendEvents(createEvent("a", 2, "third"), createEvent("a", 3, "fourth"));
            assertThatThrownBy(() -> engine.appendEvents(createEvent("a", 2)))
                    .isInstanceOf(ConcurrencyException.class);

            assertThat(stream.nextAvailable().getPayload()).isEqualTo("second");
            long third = stream.nextAvailable().trackingToken().position().orElseThrow();
            assertThat(third).isGreaterThan(head);
            assertThat(payloadsAfter(first)).containsExactly("second", "third", "fourth");
            assertThat(payloadsAfter(head)).containsExactly("third", "fourth");
            assertThat(payloadsAfter(third)).containsExactly("fourth");
        }
    }

    private List<Long> numbers(String aggregate, long first) {
        return engine.readEvents(aggregate, first)
                .asStream()
                .map(DomainEventMessage::getSequenceNumber)
                .toList();
    }

    private List<String> payloadsAfter(long index, Long... gaps) {
        return engine.readEvents(GapAwareTrackingToken.newInstance(index, List.of(gaps)), false)
                .map(it -> (String) it.getPayload())
                .toList();
    }
}
