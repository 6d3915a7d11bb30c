package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.Correlation;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.Query;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import io.ridgeline.client.typed.TypedTimer;
import io.ridgeline.it.workflows.Orders.Due;
import io.ridgeline.it.workflows.Orders.Event;
import io.ridgeline.it.workflows.Orders.Input;
import io.ridgeline.it.workflows.Orders.Noted;
import io.ridgeline.it.workflows.Orders.Told;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Metadata from a provider and from single commands, and the fields that effects inherit.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CommandMetadataIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final List<Event> NOTE = List.of(new Noted("x"));
    private static final TypedTimer<Event> TIMER = TypedTimer.after("t", Orders.TIMEOUT, new Due());

    private final AtomicInteger requests = new AtomicInteger();
    private final TestStore store = TestStore.start();
    private final RidgelineClient client =
            store.attach(
                    RidgelineClient.builder()
                            .servers(store.servers())
                            .metadata(() ->
                                    Map.of(
                                            "user",
                                            "ann",
                                            "request",
                                            "r" + requests.incrementAndGet()))
                            .propagate("user")
                            .build());
    private final TypedClient typed = TypedClient.of(client);
    private final TypedEvents<Event> events = typed.events(Event.class);
    private final TypedAggregates<Integer, Event> counts =
            events.aggregates(0, (count, _) -> count + 1).cacheSize(0).build();

    @AfterEach
    void reset() {
        store.reset();
        requests.set(0);
    }

    @AfterAll
    void stop() {
        client.close();
        store.close();
    }

    private List<RecordedEvent> read(String... streams) {
        return Stream.of(streams).flatMap(it -> client.read(Source.stream(it)).stream()).toList();
    }

    private static String fields(RecordedEvent event) {
        return Correlation.field(event, "user").orElse("-")
                + " "
                + Correlation.field(event, "request").orElse("-");
    }

    @Test
    void everyKindOfCommandAsksTheProviderOnce() {
        counts.execute("a", _ -> List.of(new Noted("1"), new Noted("2")));
        events.decisions("b", 0, (count, _) -> count + 1).execute(Query.all(), "b", _ -> NOTE);
        typed.transaction(tx -> List.of("c", "d").forEach(it -> tx.execute(counts, it, _ -> NOTE)));
        events.append("e", List.of(new Noted("1"), new Noted("2"))).send();
        client.aggregates(0, (count, _) -> count)
                .build()
                .execute("f", _ -> List.of(EventData.json("Plain", "{}")));
        client.append("g").event("Plain", "{}").send();

        assertThat(read("a", "b", "c", "d", "e", "f", "g"))
                .map(CommandMetadataIT::fields)
                .containsExactly(
                        "ann r1", "ann r1", "ann r2", "ann r3", "ann r3", "ann r4", "ann r4",
                        "ann r5", "- -");
    }

    @Test
    void theFieldsOfACommandReplaceThoseOfTheProvider() {
        Map<String, String> bob = Map.of("user", "bob");
        counts.withMetadata(bob).withCommandId("1").execute("a", _ -> NOTE);
        events.decisions("b", 0, (count, _) -> count + 1)
                .withMetadata(bob)
                .execute(Query.all(), "b", _ -> NOTE);
        typed.transaction(tx -> {
            tx.execute(counts, "c", _ -> NOTE);
            tx.metadata(bob);
        });

        assertThat(read("a", "b", "c"))
                .allMatch(event -> event.tags().contains(new Tag("metadata.user", "bob")))
                .noneMatch(event -> event.tags().contains(new Tag("metadata.user", "ann")))
                .map(CommandMetadataIT::fields)
                .containsExactly("bob r1", "bob r2", "bob r3");
    }

    @Test
    void timersCarryTheFieldsBesideTheirCauseAndName() {
        counts.executeWithTimers("a", _ -> Changes.of(new Noted("x"), TIMER));
        counts.executeWithTimers("b", _ -> Changes.ofTimer(TIMER));
        store.advance(Orders.TIMEOUT);

        List<RecordedEvent> stored = read("a", "b");
        assertThat(stored)
                .map(CommandMetadataIT::fields)
                .containsExactly("ann r1", "ann r1", "ann r2");
        assertThat(Correlation.causationId(stored.get(1))).contains(stored.get(0).id().toString());
        assertThat(Correlation.correlationId(stored.get(1)))
                .isEqualTo(stored.get(0).id().toString());
        assertThat(Correlation.field(stored.get(2), "$timer")).contains("t");
    }

    @Test
    void aTimerHasTheFieldsOfItsOwnCallInATransaction() {
        typed.transaction(tx -> {
            tx.execute(counts, "a", "key", _ -> NOTE);
            tx.executeWithTimers(
                    counts.withMetadata(Map.of("user", "bob")),
                    "b",
                    "key",
                    _ -> Changes.ofTimer(TIMER));
        });

        assertThat(client.timers().pending("b", "key").getFirst().tags())
                .containsExactly(new Tag("metadata.user", "bob"));
    }

    @Test
    void aHandlerOfBatchesDoesNotAskTheProvider() {
        client.append("in").event("Asked", "{}").send();
        try (GroupMember _ =
                client.group("batches")
                        .streamPrefix("in")
                        .startBatches((_, _) -> counts.execute("a", _ -> NOTE))) {
            store.awaitIdle(PATIENCE);
        }

        assertThat(read("a")).map(CommandMetadataIT::fields).containsExactly("- -");
    }

    @Test
    void aSnapshotInheritsNoFields() {
        counts.execute("cause", _ -> NOTE);
        try (RidgelineClient correlating =
                        RidgelineClient.builder().servers(store.servers()).correlate().build();
                var _ = Correlation.causedBy(read("cause").getFirst())) {
            TypedClient.of(correlating)
                    .events(Event.class)
                    .aggregates(0, (count, _) -> count + 1)
                    .snapshots(Integer.class, 1)
                    .snapshotEvery(1)
                    .build()
                    .execute("a", _ -> List.of(new Noted("1"), new Noted("2")));
            await().atMost(PATIENCE)
                    .until(
                            () -> client.read(Source.stream("$snapshot/a", "a")).first(),
                            Optional::isPresent);
        }
    }

    @Test
    void fieldsNeverReplaceTheCause() {
        client.append("cause").event("Asked", "{}").send();
        RecordedEvent cause = read("cause").getFirst();
        try (var _ = Correlation.causedBy(cause)) {
            counts.withMetadata(Map.of("user", "bob")).execute("a", _ -> NOTE);
            client.append("b")
                    .event(events.encode(new Noted("x")).withMetadata("{\"user\":\"bob\"}"))
                    .send();
        }

        assertThat(read("a", "b"))
                .allSatisfy(event ->
                        assertThat(Correlation.causationId(event)).contains(cause.id().toString()))
                .map(CommandMetadataIT::fields)
                .containsExactly("bob -", "bob -");
        for (String name : List.of("$causationId", "traceparent", " ")) {
            assertThatThrownBy(() -> counts.withMetadata(Map.of(name, "x")))
                    .hasMessageContaining("reserved name");
        }
        assertThatThrownBy(() -> events.encode(new Noted("x")).withMetadata(new byte[] {1}))
                .hasMessageContaining("not a JSON object");
    }

    /// The client of the process and the group has no settings, like that of another application.
    @Test
    void aPropagatedFieldFollowsTheChainAndIsErasedEverywhere() {
        TypedEvents<Event> other = TypedClient.of(store.client()).events(Event.class);
        TypedAggregates<Integer, Event> mails = other.aggregates(0, (n, _) -> n + 1).build();
        var process =
                Orders.process(_ -> {})
                        .onEvent(
                                Noted.class,
                                (noted, _, _) -> mails.execute("mail", _ -> List.of(noted)))
                        .build();
        try (var _ = ProcessRunner.builder(store.client(), process).build().start();
                GroupMember _ =
                        store.client()
                                .group("copies")
                                .streamPrefix("mail")
                                .start(
                                        other.forGroup((event, _) ->
                                                other.append("copy", List.of(event)).send()))) {
            typed.events(Input.class).append("in-1", List.of(new Told("7", "arm"))).send();
            store.awaitIdle(PATIENCE);
            store.advance(Orders.TIMEOUT);
            store.awaitIdle(PATIENCE);
        }
        assertThat(read("mail", "copy"))
                .map(CommandMetadataIT::fields)
                .hasSize(4)
                .containsOnly("ann -");

        client.erasures().erase(Erase.tag("metadata.user", "ann"));
        assertThat(client.read(Source.all()).stream().map(RecordedEvent::metadataText))
                .isNotEmpty()
                .noneMatch(metadata -> metadata.contains("ann"));
    }
}
