package io.ridgeline.it.workflows;

import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.testing.DecisionFixture;
import io.ridgeline.client.testing.DecisionOutcome;
import io.ridgeline.client.testing.ProcessFixture;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventTag;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedTimer;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Runs the same decisions in the fixtures and on a node. Both must refuse the same ones, and agree
/// on the states and the timers of the others, also after time has passed.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FixturesMatchNodesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration WAIT = ofDays(10);

    sealed interface Input {}

    record Begun(String scenario) implements Input {}

    sealed interface Event {}

    record Said(String text) implements Event {}

    record Tagged(@EventTag("who") String who) implements Event {}

    record Closed() implements Event {}

    record Due() implements Event {}

    record DueFor(String order) implements Event {}

    record State(List<Event> events) implements ProcessState<State, Event> {
        static final State NEW = new State(List.of());

        @Override
        public State apply(Event event) {
            return new State(Stream.concat(events.stream(), Stream.of(event)).toList());
        }

        @Override
        public boolean hasEnded() {
            return events.contains(new Closed());
        }
    }

    private final Map<String, Changes<Event>> scenarios = new TreeMap<>();
    private final TestStore store = TestStore.start();
    private final RidgelineClient client = store.client();

    FixturesMatchNodesIT() {
        scenarios.put("event", Changes.of(new Said("hello")));
        scenarios.put("early", timer("t", 3));
        scenarios.put("late", timer("t", 30));
        scenarios.put("cancel", Changes.of(new Said(""), TypedTimer.cancel("none")));
        scenarios.put("end", Changes.of(new Closed(), TypedTimer.after("t", ofDays(3), new Due())));
        scenarios.put("data", Changes.ofTimer(TypedTimer.after("t", WAIT, new DueFor("7"))));
        scenarios.put("slash", timer("a/b", 3));
        scenarios.put("unnamed", timer("", 3));
        scenarios.put("newline", timer("a\nb", 3));
        scenarios.put("name-128", timer("ü".repeat(64), 30));
        scenarios.put("name-129", timer("ü".repeat(64) + "x", 30));
        scenarios.put("cancel-slash", Changes.of(new Said(""), TypedTimer.cancel("a/b")));
        scenarios.put(
                "1975",
                Changes.ofTimer(
                        TypedTimer.at("t", Instant.parse("1975-01-01T00:00:00Z"), new Due())));
        scenarios.put(
                "reserved-tag",
                Changes.ofTimer(TypedTimer.<Event>after("t", WAIT, new Due()).withTag("$k", "v")));
        scenarios.put("tag-1024", Changes.of(new Tagged("x".repeat(1_024))));
        scenarios.put("tag-1025", Changes.of(new Tagged("x".repeat(1_025))));
        scenarios.put("tag-newline", Changes.of(new Tagged("a\nb")));
        scenarios.put("large", Changes.of(new Said("x".repeat(1 << 20))));
        for (int count : List.of(999, 1_000, 1_001)) {
            scenarios.put(
                    "events-" + count, Changes.ofAll(Collections.nCopies(count, new Said(""))));
        }
        for (int count : List.of(500, 501)) {
            List<TypedTimer<? extends Event>> timers =
                    IntStream.range(0, count)
                            .<TypedTimer<? extends Event>>mapToObj(
                                    i -> TypedTimer.after("t" + i, ofDays(300), new Due()))
                            .toList();
            scenarios.put("timers-" + count, new Changes<>(List.of(), timers));
        }
    }

    private static Changes<Event> timer(String name, int days) {
        return Changes.ofTimer(TypedTimer.after(name, ofDays(days), new Due()));
    }

    private Changes<Event> decide(String scenario) {
        return Objects.requireNonNull(scenarios.get(scenario));
    }

    @AfterAll
    void stop() {
        store.close();
    }

    @Test
    void theFixturesRefuseAndDecideAsANodeDoes() {
        ProcessDefinition<State, Event> process =
                ProcessDefinition.builder("p", Event.class, State.NEW)
                        .streamPrefix("in-")
                        .onInputByStream(Begun.class, "in-", (_, begun) -> decide(begun.scenario()))
                        .onTimer(Due.class, (_, _) -> Changes.of(new Said("due")))
                        .onTimer(DueFor.class, (_, _) -> Changes.none())
                        .build();
        TypedClient typed = TypedClient.of(client);
        var aggregates = typed.events(Event.class).aggregates(State.NEW, State::apply).build();
        Map<String, Boolean> isCommandRefused = new TreeMap<>();
        try (var runner = ProcessRunner.builder(client, process).attempts(1).build().start()) {
            for (String name : scenarios.keySet()) {
                typed.events(Input.class).append("in-" + name, List.of(new Begun(name))).send();
                Throwable refusal =
                        catchThrowable(
                                () -> aggregates.executeWithTimers("a-" + name, _ -> decide(name)));
                isCommandRefused.put(name, refusal != null);
            }
            awaitDecisions();
            List<String> parked =
                    client.groups().parked("p.decisions", "", 100).streams().stream()
                            .map(it -> it.stream())
                            .toList();
            client.groups().skip("p.decisions", ParkedSelection.ALL, false);
            store.advance(WAIT);
            store.awaitIdle(PATIENCE);

            SoftAssertions all = new SoftAssertions();
            for (String name : scenarios.keySet()) {
                compare(
                        all,
                        "process " + name,
                        parked.contains("p/inbox/" + name),
                        () -> runner.load(name),
                        "p/events/" + name,
                        () ->
                                ProcessFixture.of(process)
                                        .given(new Begun(name))
                                        .whenTimePasses(WAIT));
                compare(
                        all,
                        "command " + name,
                        Boolean.TRUE.equals(isCommandRefused.get(name)),
                        () -> aggregates.load("a-" + name).state(),
                        "a-" + name,
                        () ->
                                DecisionFixture.of(Event.class, State.NEW, State::apply)
                                        .givenCommand(_ -> decide(name))
                                        .whenTimePasses(WAIT));
            }
            all.assertAll();
        }
    }

    /// A wait for all events would fail at the parked ones.
    private void awaitDecisions() {
        client.group("p.router").await(Position.START, PATIENCE);
        client.group("p.decisions")
                .await(client.append("end").event("Marked", "{}").send().position(), PATIENCE);
    }

    private void compare(
            SoftAssertions all,
            String scenario,
            boolean isRefused,
            Supplier<State> state,
            String stream,
            Supplier<DecisionOutcome<State, Event>> fixture) {
        Throwable refusal = catchThrowable(fixture::get);
        all.assertThat(refusal != null)
                .as("%s is refused: %s", scenario, refusal)
                .isEqualTo(isRefused);
        if (refusal == null && !isRefused) {
            String[] pending =
                    client.timers().pending(stream).stream()
                            .map(PendingTimer::name)
                            .toArray(String[]::new);
            all.assertThatCode(() -> fixture.get().thenState(state.get()).thenPending(pending))
                    .as(scenario)
                    .doesNotThrowAnyException();
        }
    }
}
