package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.Erase;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedEvents;
import io.ridgeline.it.clients.ClientWarnings;
import io.ridgeline.it.workflows.Orders.Event;
import io.ridgeline.it.workflows.Orders.Input;
import io.ridgeline.it.workflows.Orders.Noted;
import io.ridgeline.it.workflows.Orders.Told;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The guarantees of a process, on a real node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProcessIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String ROUTER = "orders.router";
    private static final String DECISIONS = "orders.decisions";
    private static final String HANDLERS = "orders.handlers";

    private final TestStore store = TestStore.start();
    private final RidgelineClient client = store.client();
    private final TypedEvents<Input> inputs = TypedClient.of(client).events(Input.class);
    private final List<ProcessRunner<Orders, Event>> runners = new ArrayList<>();

    @AfterEach
    void reset() {
        runners.forEach(ProcessRunner::close);
        runners.clear();
        store.reset();
    }

    @AfterAll
    void stop() {
        store.close();
    }

    private ProcessRunner.Builder<Orders, Event> builder(Consumer<String> beforeDecision) {
        return ProcessRunner.builder(client, Orders.process(beforeDecision).build());
    }

    private ProcessRunner<Orders, Event> start(ProcessRunner.Builder<Orders, Event> builder) {
        runners.add(builder.build().start());
        return runners.getLast();
    }

    private ProcessRunner<Orders, Event> start() {
        return start(builder(_ -> {}));
    }

    /// Each text has a stream of its own, so only the cluster order relates them.
    private void tell(String order, String... texts) {
        for (String text : texts) {
            inputs.append("in-" + text, List.of(new Told(order, text))).send();
        }
    }

    private List<String> notes(String order) {
        store.awaitIdle(PATIENCE);
        return runners.getLast().load(order).notes();
    }

    private List<RecordedEvent> read(String stream, String key) {
        return client.read(Source.stream(stream, key)).linearizable().stream().toList();
    }

    private void catchUp(String group) {
        client.group(group).await(Position.START, PATIENCE);
    }

    private ParkedStream awaitParked(String group) {
        return await().atMost(PATIENCE)
                .until(() -> client.groups().parked(group, "", 10).streams(), it -> !it.isEmpty())
                .getFirst();
    }

    @Test
    void aTimeoutOfThirtyDaysIsAnInput() {
        start();
        tell("7", "arm");
        store.awaitIdle();

        store.advance(Orders.TIMEOUT.minusHours(1));
        assertThat(notes("7")).containsExactly("arm");
        store.advance(Duration.ofHours(1));
        assertThat(notes("7")).containsExactly("arm", "due");
        assertThat(read("orders/events/7", ""))
                .map(Correlation::correlationId)
                .containsOnly(read("in-arm", "").getFirst().id().toString());
    }

    @Test
    void aTimeoutThatFiredBeforeItsCancellationReplacementOrTheEndIsIgnored() {
        List<String> texts = List.of("disarm", "arm", "end", "other");
        start();
        texts.forEach(order -> tell(order, "arm"));
        store.awaitIdle();
        client.groups().pause(DECISIONS);

        texts.forEach(order -> tell(order, order));
        store.advance(Orders.TIMEOUT);
        client.groups().resume(DECISIONS);

        assertThat(texts)
                .map(this::notes)
                .containsExactly(
                        List.of("arm", "disarm"),
                        List.of("arm", "arm"),
                        List.of("arm", "end"),
                        List.of("arm", "other", "due"));
        store.advance(Orders.TIMEOUT);
        assertThat(notes("arm")).containsExactly("arm", "arm", "due");
    }

    @Test
    void aTimerThatFiresDuringTheDecisionToCancelItIsIgnored() {
        start(
                builder(_ ->
                        client.timers().pending("orders/events/7").forEach(client.timers()::fire)));
        tell("7", "arm", "disarm");

        assertThat(notes("7")).containsExactly("arm", "disarm");
        assertThat(read("orders/events/7", "")).map(RecordedEvent::type).containsOnlyOnce("Due");
    }

    @Test
    void theEndCancelsAllTimersAndLateInputsAreIgnored() {
        start();
        tell("7", "arm", "end", "arm");

        assertThat(notes("7")).containsExactly("arm", "end");
        assertThat(client.timers().pending("orders/events/7")).isEmpty();
    }

    @Test
    void inputsTakeEffectOnceAndInOrderWhileRunnersComeAndGo() {
        List<String> texts = IntStream.range(0, 60).mapToObj(Integer::toString).toList();
        start();
        start();
        for (String text : texts) {
            List.of("a", "b", "c").forEach(order -> tell(order, text));
            if (text.endsWith("5")) {
                runners.removeFirst().close();
                start();
            }
        }

        assertThat(List.of("a", "b", "c")).map(this::notes).containsOnly(texts);
    }

    @Test
    void anInputWithoutEffectHasNoneWhenItIsDeliveredAgain() {
        start();
        tell("7", "unless first", "second");
        store.awaitIdle();

        client.groups().reset(ROUTER, GroupStart.START, false);
        client.groups().reset(DECISIONS, GroupStart.START, false);

        assertThat(notes("7")).containsExactly("second");
        assertThat(read("orders/inbox/7", "orders/events/7"))
                .hasSize(2)
                .noneMatch(reference -> reference.dataText().contains("\"text\""));
    }

    @Test
    void aFailingInstanceHoldsUpNoOtherAndKeepsItsOrder() {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        ProcessRunner<Orders, Event> runner =
                start(
                        builder(
                                        text -> {
                                            if (text.equals("bad") && isBroken.get()) {
                                                throw new IllegalStateException("a bug");
                                            }
                                        })
                                .concurrency(1)
                                .attempts(1));
        tell("7", "bad", "next");
        tell("8", "fine");

        assertThat(awaitParked(DECISIONS).stream()).isEqualTo("orders/inbox/7");
        await().atMost(PATIENCE).until(() -> runner.load("8").notes().equals(List.of("fine")));
        assertThat(runner.load("7").notes()).isEmpty();
        isBroken.set(false);
        client.groups().retry(DECISIONS, ParkedSelection.ALL);
        assertThat(notes("7")).containsExactly("bad", "next");
    }

    @Test
    void anUnreadableInputParksOnlyItsInstanceIfItsStreamHasTheKey() {
        ProcessDefinition<Orders, Event> process =
                ProcessDefinition.builder("orders", Event.class, new Orders(List.of()))
                        .onInputByStream(
                                Told.class, "in-*", (_, told) -> Changes.of(new Noted(told.text())))
                        .build();
        ProcessRunner<Orders, Event> runner =
                start(ProcessRunner.builder(client, process).attempts(1));
        client.append("elsewhere").event("Told", "[]").send();
        client.append("in-7").event("Told", "[]").send();
        inputs.append("in-7", List.of(new Told("", "next"))).send();
        inputs.append("in-8", List.of(new Told("", "fine"))).send();

        assertThat(awaitParked(DECISIONS).stream()).isEqualTo("orders/inbox/7");
        await().atMost(PATIENCE).until(() -> runner.load("8").notes().equals(List.of("fine")));
        assertThat(runner.load("7").notes()).isEmpty();
        Admin.of(client).skip(read("in-7", "").getFirst(), "it is unreadable");
        client.groups().retry(DECISIONS, ParkedSelection.ALL);
        assertThat(notes("7")).containsExactly("next");
    }

    @Test
    void anUnreadableInputStopsTheRouterIfItsContentHasTheKey() {
        start(builder(_ -> {}).attempts(1));
        client.append("in-bad").event("Told", "[]").send();
        tell("7", "one", "two");

        assertThat(awaitParked(ROUTER).stream()).isEqualTo("in-bad");
        assertThat(read("orders/inbox/7", "orders/events/7")).isEmpty();
        Admin.of(client).skip(read("in-bad", "").getFirst(), "it is unreadable");
        client.groups().retry(ROUTER, ParkedSelection.ALL);
        assertThat(notes("7")).containsExactly("one", "two");
    }

    /// An erasure of the input reaches only the errors of the input's own stream.
    @Test
    void theErrorOfAParkedInstanceHasNoContent() {
        start(
                builder(
                                text -> {
                                    throw new IllegalArgumentException("cannot write to " + text);
                                })
                        .attempts(1));
        inputs.append("in-7", List.of(new Told("7", "ann@example.org"))).send();
        awaitParked(DECISIONS);

        client.erasures().erase(Erase.stream("in-7"));

        assertThat(awaitParked(DECISIONS).error())
                .doesNotContain("ann@example.org")
                .contains("IllegalArgumentException", "version 0 of stream in-7");
        client.groups().retry(DECISIONS, ParkedSelection.ALL);
        assertThat(notes("7")).isEmpty();
    }

    @Test
    void aHandlerGetsEachDecidedEventWithTheSameIdInEachAttempt() {
        List<String> calls = new CopyOnWriteArrayList<>();
        ProcessDefinition<Orders, Event> process =
                Orders.process(_ -> {})
                        .onEvent(
                                Event.class,
                                (event, key, recorded) -> {
                                    calls.add(key + event + recorded.id());
                                    if (calls.size() == 1) {
                                        throw new IllegalStateException("the service is down");
                                    }
                                })
                        .build();
        start(ProcessRunner.builder(client, process));
        tell("7", "arm");
        store.awaitIdle();
        store.advance(Orders.TIMEOUT);
        store.awaitIdle();

        List<UUID> ids =
                read("orders/events/7", "").stream()
                        .filter(event -> event.type().equals("Noted"))
                        .map(RecordedEvent::id)
                        .toList();
        String first = "7" + new Noted("arm") + ids.get(0);
        assertThat(calls).containsExactly(first, first, "7" + new Noted("due") + ids.get(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHandlerOutlastsAFlakyServiceAndKnowsItsAttempt(boolean isEndless) {
        List<Integer> attempts = new CopyOnWriteArrayList<>();
        ProcessDefinition<Orders, Event> process =
                Orders.process(_ -> {})
                        .onEvent(
                                Noted.class,
                                (_, _, _, delivery) -> {
                                    attempts.add(delivery.attempt());
                                    if (delivery.attempt() < 12) {
                                        throw new IllegalStateException("the service is down");
                                    }
                                })
                        .build();
        var builder =
                ProcessRunner.builder(client, process)
                        .backoff(Duration.ofMillis(1), Duration.ofMillis(5));
        start(isEndless ? builder.attempts(1).retryWithoutEnd() : builder);

        tell("7", "one");
        store.awaitIdle(PATIENCE);

        assertThat(attempts).isEqualTo(IntStream.rangeClosed(1, 12).boxed().toList());
    }

    @Test
    void aHandlerOfALaterReleaseGetsNoOldEvents() {
        start();
        tell("7", "old");
        store.awaitIdle();
        runners.removeFirst().close();
        List<Noted> handled = new CopyOnWriteArrayList<>();

        start(
                ProcessRunner.builder(
                        client,
                        Orders.process(_ -> {})
                                .onEvent(Noted.class, (event, _, _) -> handled.add(event))
                                .build()));
        tell("7", "new");
        catchUp(ROUTER);
        catchUp(DECISIONS);
        catchUp(HANDLERS);

        assertThat(handled).containsExactly(new Noted("new"));
    }

    @Test
    void aNewProcessStartsAtTheEndAndARestartWhereItStopped() {
        tell("7", "old");
        start().close();
        tell("7", "meanwhile");
        inputs.append("in-other", List.of(new Orders.Unrelated())).event("Unknown", "{}").send();
        inputs.append("elsewhere", List.of(new Told("7", "not selected"))).send();

        runners.getFirst().start();

        assertThat(notes("7")).containsExactly("meanwhile");
    }

    @Test
    void aNewProcessCanStartAtTheOldestEvent() {
        tell("7", "old");

        start(builder(_ -> {}).from(GroupStart.START));

        assertThat(notes("7")).containsExactly("old");
    }

    @Test
    void inputsThatAreErasedOrSkippedAfterTheirRoutingHaveNoEffect() {
        start();
        client.groups().pause(DECISIONS);
        tell("7", "erased", "skipped", "kept");
        catchUp(ROUTER);

        client.erasures().erase(Erase.stream("in-erased"));
        Admin.of(client).skip(read("in-skipped", "").getFirst(), "a test");
        client.groups().resume(DECISIONS);

        assertThat(notes("7")).containsExactly("kept");
    }

    @Test
    void anInputThatIsTrimmedAfterItsRoutingParksItsInstanceUnlessThatIsAllowed() {
        start(builder(_ -> {}).attempts(1));
        client.groups().pause(DECISIONS);
        tell("7", "trimmed");
        tell("8", "trimmed");
        tell("7", "kept");
        catchUp(ROUTER);

        client.trim("in-trimmed").upTo(0).send();
        client.groups().resume(DECISIONS);

        assertThat(awaitParked(DECISIONS).error()).contains("version 0 of stream in-trimmed");
        runners.removeFirst().close();
        start(builder(_ -> {}).allowTrimmed());
        client.groups().retry(DECISIONS, ParkedSelection.ALL);
        assertThat(notes("7")).containsExactly("kept");
        assertThat(notes("8")).containsExactly("trimmed");
    }

    @Test
    void anErasureOrATombstoneEndsAnInstance() {
        List<String> orders = List.of("stream", "key", "tombstone");
        start();
        orders.forEach(order -> tell(order, "arm"));
        store.awaitIdle();

        client.erasures().erase(Erase.stream("orders/events/stream"));
        client.erasures().erase(Erase.key("orders/events/key"));
        client.trim("orders/events/tombstone").tombstone().send();
        client.trim("orders/inbox/tombstone")
                .partitionKey("orders/events/tombstone")
                .tombstone()
                .send();
        client.trim("orders/events/unborn").tombstone().send();
        orders.forEach(order -> tell(order, "arm"));
        tell("unborn", "arm");
        store.awaitIdle();

        assertThat(client.read(Source.all()).streamPrefix("orders/events/").linearizable().stream())
                .isNotEmpty()
                .allMatch(RecordedEvent::isErased);
        assertThat(client.timers().list().stream()).isEmpty();
    }

    @Test
    void anyTextIsAKeyAndNullPassesOverAnInput() {
        List<String> keys = List.of("", "line\nbreak", "x".repeat(600), "a/b $ü");
        start();
        client.append("in-null").event("Told", "{\"text\":\"none\"}").send();
        keys.forEach(key -> tell(key, "one"));

        assertThat(keys).map(this::notes).containsOnly(List.of("one"));
        assertThat(client.read(Source.all()).streamPrefix("orders/inbox/").stream()).hasSize(4);
    }

    @Test
    void anOutageOfTheClusterCountsAsNoAttempt() {
        CompletableFuture<Boolean> deciding = new CompletableFuture<>();
        CompletableFuture<Boolean> crashed = new CompletableFuture<>();
        ProcessDefinition<Orders, Event> process =
                Orders.process(
                                _ -> {
                                    deciding.complete(true);
                                    crashed.join();
                                })
                        .build();
        try (RidgelineClient impatient =
                        RidgelineClient.builder()
                                .servers(store.servers())
                                .timeout(Duration.ofSeconds(2))
                                .build();
                ProcessRunner<Orders, Event> runner =
                        ProcessRunner.builder(impatient, process)
                                .from(GroupStart.START)
                                .attempts(1)
                                .build();
                ClientWarnings warnings = new ClientWarnings(ProcessRunner.class.getName())) {
            runner.start();
            tell("7", "one");
            assertThat(deciding).succeedsWithin(PATIENCE);

            store.crash(1);
            crashed.complete(true);
            await().atMost(PATIENCE).until(() -> warnings.count("waits for the cluster") > 0);
            store.restart(1);

            store.awaitIdle(PATIENCE);
            assertThat(runner.load("7").notes()).containsExactly("one");
        }
    }

    @Test
    void anEventOfOneInstanceIsAnInputOfAnotherButNotOfItself() {
        start(
                ProcessRunner.builder(
                        client,
                        Orders.process(_ -> {})
                                .onInput(
                                        Noted.class,
                                        (_, _) -> "parent",
                                        (_, it) -> Changes.of(new Noted("child: " + it.text())))
                                .build()));

        tell("7", "one", "end");

        assertThat(notes("parent")).containsExactly("child: one", "child: end");
    }

    @Test
    void eachTenantHasItsOwnInstances() {
        ProcessDefinition<Orders, Event> process =
                ProcessDefinition.builder("orders", Event.class, new Orders(List.of()))
                        .streamPrefix("*/box-")
                        .onInputByStream(
                                Told.class,
                                "*/box-",
                                (_, told) -> Changes.of(new Noted(told.text())))
                        .build();
        start(ProcessRunner.builder(client, process));

        for (String stream : List.of("acme/box-1", "bolt/box-1", "acme/bag-1", "box-1")) {
            inputs.append(stream, List.of(new Told("", stream))).send();
        }

        assertThat(List.of("acme/1", "bolt/1", "1"))
                .map(this::notes)
                .containsExactly(List.of("acme/box-1"), List.of("bolt/box-1"), List.of());
    }

    @Test
    void aProcessOfAllStreamsGetsItsTimers() {
        start(ProcessRunner.builder(client, Orders.process(_ -> {}).streamPrefix("*").build()));
        tell("7", "arm");
        store.awaitIdle();

        store.advance(Orders.TIMEOUT);

        assertThat(notes("7")).containsExactly("arm", "due");
    }
}
