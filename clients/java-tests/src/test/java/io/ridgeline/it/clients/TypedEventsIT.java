package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.Expect;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.QueryConflictException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.client.micrometer.ClientMetrics;
import io.ridgeline.client.typed.EventMappingException;
import io.ridgeline.client.typed.EventTag;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedDecisions;
import io.ridgeline.client.typed.TypedEvents;
import io.ridgeline.client.typed.TypedResult;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Commands and handlers with records, their causes and traces, and their metrics, on a real node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TypedEventsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    sealed interface Event {}

    record Subscribed(@EventTag("course") String course, @EventTag("student") int student)
            implements Event {}

    record Welcomed(int student) implements Event {}

    private final Node node =
            Node.on(TestEnvironment.folder(TypedEventsIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .start();
    private final RidgelineClient client = builder().build();
    private final TypedEvents<Event> events = TypedClient.of(client).events(Event.class);
    private final TypedAggregates<Integer, Event> counts =
            events.aggregates(0, (count, _) -> count + 1).build();

    private RidgelineClient.Builder builder() {
        return RidgelineClient.builder().servers("127.0.0.1:" + node.port()).timeout(PATIENCE);
    }

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    private TypedDecisions<Integer, Event> seats(String key) {
        return events.decisions(key, 0, (taken, _) -> taken + 1);
    }

    private static List<Event> subscribe(int taken, int student) {
        if (taken >= 3) {
            throw new IllegalStateException("full");
        }
        return List.of(new Subscribed("c", student), new Welcomed(student));
    }

    private List<RecordedEvent> read(String stream) {
        return client.read(Source.stream(stream)).linearizable().stream().toList();
    }

    @Test
    void aCommandTakesAndGivesRecords() {
        TypedResult<Integer, Event> result = counts.execute("a", _ -> List.of(new Welcomed(1)));

        assertThat(result.state()).isOne();
        assertThat(result.events()).containsExactly(new Welcomed(1));
        assertThat(read("a"))
                .extracting(it -> it.type() + it.dataText() + it.metadataText())
                .containsExactly("Welcomed{\"student\":1}");

        client.append("a").event("Foreign", "{}").send();
        assertThatThrownBy(() -> counts.execute("a", _ -> List.of(new Welcomed(2))))
                .isInstanceOf(EventMappingException.class)
                .hasMessageContaining("version 1 of stream a has the type Foreign");
        assertThat(read("a")).hasSize(2);
    }

    @Test
    void competingDecisionsByQueryKeepTheirRule() {
        Query course = events.types().query(Subscribed.class).tag("course", "c");
        List<CompletableFuture<Integer>> results;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            results =
                    IntStream.range(0, 12)
                            .mapToObj(student ->
                                    CompletableFuture.supplyAsync(
                                                    () ->
                                                            seats("race")
                                                                    .execute(
                                                                            course,
                                                                            "student-" + student,
                                                                            taken ->
                                                                                    subscribe(
                                                                                            taken,
                                                                                            student))
                                                                    .state(),
                                                    threads)
                                            .exceptionally(e ->
                                                    "full"
                                                                    .equals(
                                                                            e.getCause() == null
                                                                                    ? ""
                                                                                    : e.getCause()
                                                                                            .getMessage())
                                                            ? 0
                                                            : -1))
                            .toList();
        }

        assertThat(results)
                .map(CompletableFuture::join)
                .containsExactlyInAnyOrder(1, 2, 3, 0, 0, 0, 0, 0, 0, 0, 0, 0);
        assertThat(seats("race").load(course)).isEqualTo(3);
    }

    @Test
    void aDecisionByQueryIsTakenAgainWhenItsStateIsOutdated() {
        Query course = Query.tags("course", "c");
        Runnable rival =
                () ->
                        events.append("rival", List.of(new Subscribed("c", 0)))
                                .partitionKey("late")
                                .send();

        TypedResult<Integer, Event> afterRefusal =
                seats("late")
                        .execute(
                                course,
                                "s",
                                taken -> {
                                    if (taken == 0) {
                                        rival.run();
                                        throw new IllegalStateException("nobody else has come");
                                    }
                                    return List.of();
                                });
        assertThat(afterRefusal.state()).isOne();
        assertThat(afterRefusal.append()).isEmpty();

        AtomicInteger decisions = new AtomicInteger();
        assertThatThrownBy(() ->
                        seats("late")
                                .withAttemptsMax(3)
                                .execute(
                                        course,
                                        "s",
                                        _ -> {
                                            decisions.incrementAndGet();
                                            rival.run();
                                            return List.of(new Welcomed(1));
                                        }))
                .isInstanceOf(QueryConflictException.class);
        assertThat(decisions).hasValue(3);
    }

    private static <T> T inTrace(char digit, Supplier<T> work) {
        SpanContext span =
                SpanContext.create(
                        String.valueOf(digit).repeat(32),
                        String.valueOf(digit).repeat(16),
                        TraceFlags.getSampled(),
                        TraceState.getDefault());
        try (var _ = Span.wrap(span).makeCurrent()) {
            return work.get();
        }
    }

    private static String traceparent(char digit) {
        return "00-%s-%s-01"
                .formatted(String.valueOf(digit).repeat(32), String.valueOf(digit).repeat(16));
    }

    @Test
    void aRepeatedCommandTakesEffectOnceInAnyTrace() {
        List<Supplier<TypedResult<Integer, Event>>> commands =
                List.of(
                        () -> counts.withCommandId("1").execute("r", _ -> List.of(new Welcomed(1))),
                        () ->
                                seats("q")
                                        .withCommandId("1")
                                        .execute(Query.all(), "q", _ -> List.of(new Welcomed(1))));
        for (var command : commands) {
            assertThat(List.of(inTrace('1', command), inTrace('2', command), command.get()))
                    .extracting(it -> it.state() + " " + it.append().orElseThrow().isDuplicate())
                    .containsExactly("1 false", "1 true", "1 true");
        }

        // A repeat by a later release must derive the same id.
        assertThat(read("r"))
                .extracting(it -> it.id() + " " + Correlation.traceparent(it).orElseThrow())
                .containsExactly("e8af29b0-86f9-3a51-85ea-bff7687d8520 " + traceparent('1'));
    }

    @Test
    void aRepeatedCommandSucceedsWhateverItDecides() {
        Function<Integer, List<Event>> refuse =
                _ -> {
                    throw new IllegalStateException("done already");
                };
        counts.withCommandId("1").execute("once", _ -> List.of(new Welcomed(1)));

        assertThat(
                        List.of(
                                counts.withCommandId("1")
                                        .execute("once", _ -> List.of(new Welcomed(2))),
                                counts.withCommandId("1").execute("once", refuse),
                                seats("once")
                                        .withCommandId("1")
                                        .execute(Query.all(), "once", refuse)))
                .allMatch(TypedResult::isRepeat)
                .allMatch(result -> result.state() == 1)
                .allMatch(result -> result.events().equals(List.of(new Welcomed(1))));
        assertThatThrownBy(() -> counts.withCommandId("2").execute("once", refuse))
                .hasMessage("done already");
    }

    /// The part with only a condition is prepared first for one of the two orders of keys.
    @Test
    void aTransactionOverSeveralKeysIsARepeatInAnotherTrace() {
        for (List<String> keys : List.of(List.of("k1", "k2"), List.of("k4", "k3"))) {
            UUID id = UUID.randomUUID();
            Supplier<Boolean> isDuplicate =
                    () ->
                            client.appendAcross(
                                            client.append(keys.getFirst())
                                                    .expect(Expect.noStream()),
                                            client.append(keys.getLast())
                                                    .event(
                                                            events.encode(new Welcomed(1))
                                                                    .withId(id)))
                                    .send()
                                    .parts()
                                    .getFirst()
                                    .isDuplicate();
            assertThat(inTrace('4', isDuplicate)).isFalse();
            client.append(keys.getFirst()).event("T", "{}").send();

            assertThat(List.of(inTrace('5', isDuplicate), isDuplicate.get())).containsOnly(true);
        }
    }

    @Test
    void causesAndTracesPassThroughGroupsAndSubscriptions() throws Exception {
        CompletableFuture<String> traceOfHandler = new CompletableFuture<>();
        try (RidgelineClient correlating = builder().correlate().build();
                GroupMember _ =
                        client.group("welcome")
                                .streamPrefix("course-")
                                .start(
                                        events.forGroup((_, _) -> {
                                            traceOfHandler.complete(
                                                    Span.current().getSpanContext().getTraceId());
                                            counts.execute(
                                                    "student-1", _ -> List.of(new Welcomed(1)));
                                        }));
                Subscription _ =
                        client.subscribe(Source.stream("student-1"))
                                .start(_ -> {
                                    client.append("plain").event("Sent", "{}").send();
                                    correlating.append("mail").event("Sent", "{}").send();
                                })) {
            inTrace('3', () -> counts.execute("course-c", _ -> List.of(new Subscribed("c", 1))));
            await().atMost(PATIENCE).until(() -> !read("mail").isEmpty());
        }

        String root = read("course-c").getFirst().id().toString();
        RecordedEvent welcomed = read("student-1").getFirst();
        RecordedEvent mail = read("mail").getFirst();
        assertThat(Correlation.causationId(welcomed)).contains(root);
        assertThat(Correlation.causationId(mail)).contains(welcomed.id().toString());
        assertThat(List.of(read("course-c").getFirst(), welcomed, mail))
                .allSatisfy(event -> {
                    assertThat(Correlation.correlationId(event)).isEqualTo(root);
                    assertThat(Correlation.traceparent(event)).contains(traceparent('3'));
                });
        assertThat(traceOfHandler.get()).isEqualTo("3".repeat(32));
        assertThat(read("plain").getFirst().metadataText()).isEmpty();
    }

    @Test
    void micrometerGetsEveryKindOfCall() {
        MeterRegistry registry = new SimpleMeterRegistry();
        try (RidgelineClient measured = builder().build()) {
            new ClientMetrics(measured).bindTo(registry);
            measured.append("m").event("T", "{}").event("T", "{}").send();
            measured.appendAcross(
                            measured.append("m").event("T", "{}"),
                            measured.append("n").event("T", "{}"))
                    .send();
            assertThatThrownBy(() ->
                            measured.append("m").expect(Expect.noStream()).event("T", "{}").send())
                    .isInstanceOf(VersionConflictException.class);
            assertThat(measured.read(Source.stream("m")).stream().toList()).hasSize(3);
            try (GroupMember _ = measured.group("m").source(Source.stream("m")).start(_ -> {})) {
                measured.group("m").await(Position.START, PATIENCE);
            }
            Subscription failing =
                    measured.subscribe(Source.stream("m"))
                            .name("failing")
                            .start(_ -> {
                                throw new IllegalStateException();
                            });
            await().atMost(PATIENCE).until(failing.done()::isCompletedExceptionally);

            assertThat(registry.get("ridgeline.client.appends.pending").gauge().value()).isZero();
        }

        assertThat(registry.get("ridgeline.client.appends").tag("outcome", "OK").timer().count())
                .isEqualTo(2);
        assertThat(count(registry, "appends.events", "outcome", "OK")).isEqualTo(4);
        assertThat(count(registry, "appends.events", "outcome", "VERSION_CONFLICT")).isOne();
        assertThat(count(registry, "reads.events", "outcome", "OK")).isEqualTo(3);
        assertThat(count(registry, "batches.events", "kind", "group", "name", "m")).isEqualTo(3);
        assertThat(registry.get("ridgeline.client.delay").tag("name", "m").timer().count())
                .isPositive();
        assertThat(
                        registry.get("ridgeline.client.batches")
                                .tags("name", "failing", "outcome", "FAILED")
                                .timer()
                                .count())
                .isOne();
    }

    private static long count(MeterRegistry registry, String name, String... tags) {
        return Math.round(registry.get("ridgeline.client." + name).tags(tags).counter().count());
    }
}
