package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.it.clients.ClientWarnings;
import io.ridgeline.it.workflows.Orders.Event;
import io.ridgeline.it.workflows.Orders.Noted;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A process loses no input, whatever is deployed, and whatever happens to its groups.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProcessReleasesIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    sealed interface Payment {}

    record Declined() implements Payment {}

    record Paid() implements Payment {}

    record Refunded() implements Payment {}

    sealed interface Renamed {}

    record Settled() implements Renamed {}

    private final TestStore store = TestStore.start();
    private final RidgelineClient client = store.client();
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

    /// {@return a release that notes the type of each of the given inputs in `pay-KEY`}
    private static ProcessDefinition.Builder<Orders, Event> taking(Class<?>... inputs) {
        var process =
                ProcessDefinition.builder("orders", Event.class, new Orders(List.of()))
                        .streamPrefix("pay-");
        for (Class<?> input : inputs) {
            process.onInputByStream(input, "pay-", ProcessReleasesIT::note);
        }
        return process;
    }

    private static Changes<Event> note(Orders state, Object input) {
        return Changes.of(new Noted(input.getClass().getSimpleName()));
    }

    private ProcessRunner<Orders, Event> start(ProcessDefinition.Builder<Orders, Event> process) {
        runners.add(ProcessRunner.builder(client, process.build()).attempts(1).build().start());
        return runners.getLast();
    }

    private void append(String stream, String... types) {
        for (String type : types) {
            client.append(stream).event(type, "{}").send();
        }
    }

    private List<String> notes(String key) {
        store.awaitIdle(PATIENCE);
        return runners.getLast().load(key).notes();
    }

    @Test
    void twoReleasesThatAddAndWithdrawInputsTakeAllOfThemInOrder() {
        var old = start(taking(Declined.class, Refunded.class));
        start(taking(Declined.class, Paid.class));

        append("pay-7", "Paid", "Unknown", "Refunded", "Declined", "Paid");
        assertThat(notes("7")).containsExactly("Paid", "Refunded", "Declined", "Paid");

        old.close();
        append("pay-7", "Refunded", "Declined");
        assertThat(notes("7")).containsExactly("Paid", "Refunded", "Declined", "Paid", "Declined");
    }

    @Test
    void afterAStepBackAnInputWaitsForItsReleaseUnlessItIsWithdrawn() {
        var old = start(taking(Declined.class));
        start(taking(Declined.class, Paid.class)).close();
        try (ClientWarnings warnings = new ClientWarnings(ProcessRunner.class.getName())) {
            append("pay-7", "Declined", "Paid", "Declined");
            await().atMost(PATIENCE).until(() -> warnings.count("only a newer release") > 0);
        }
        await().atMost(PATIENCE).until(() -> old.load("7").notes().equals(List.of("Declined")));

        var forward = start(taking(Declined.class, Paid.class));
        assertThat(notes("7")).containsExactly("Declined", "Paid", "Declined");

        forward.close();
        append("pay-8", "Paid", "Declined");
        start(taking(Declined.class).withdraw("Paid"));
        assertThat(notes("8")).containsExactly("Declined");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWithdrawnInputThatIsAddedAgainIsNotLost(boolean isSameRelease) {
        var first = taking(Declined.class, Paid.class);
        var again = isSameRelease ? first : taking(Payment.class);
        var undoing = taking(Declined.class).withdraw("Paid");
        start(first).close();
        var old = start(undoing);
        var forward = start(again);
        List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        keys.forEach(key -> append("pay-" + key, "Paid"));
        assertThat(keys).allSatisfy(key -> assertThat(notes(key)).containsExactly("Paid"));

        forward.close();
        try (ClientWarnings warnings = new ClientWarnings(ProcessRunner.class.getName())) {
            append("pay-7", "Paid", "Declined");
            await().atMost(PATIENCE).until(() -> warnings.count("restart this release") > 0);
        }
        old.close();
        start(undoing);
        assertThat(notes("7")).containsExactly("Declined");
    }

    @Test
    void theRestartOfAnOldCopyWithdrawsNothingFromAReleaseThatRuns() {
        var undoing = taking(Declined.class).withdraw("Paid");
        start(undoing);
        start(taking(Declined.class, Paid.class));
        start(undoing);

        append("pay-7", "Paid");

        assertThat(notes("7")).containsExactly("Paid");
    }

    private static ProcessDefinition.Builder<Orders, Event> takingPaidOfAnyPrefix() {
        return taking().onInput(Paid.class, (_, _) -> "7", ProcessReleasesIT::note);
    }

    @Test
    void anAddedPrefixCanBeWithdrawn() {
        start(takingPaidOfAnyPrefix()).close();
        start(takingPaidOfAnyPrefix().streamPrefix("bank-")).close();
        try (ClientWarnings warnings = new ClientWarnings(ProcessRunner.class.getName())) {
            start(takingPaidOfAnyPrefix());
            append("bank-1", "Paid");
            append("pay-1", "Paid");
            await().atMost(PATIENCE).until(() -> warnings.count("only a newer release") > 0);
            assertThat(warnings.count("withdrawPrefix(\"bank-\")")).isPositive();
        }

        start(takingPaidOfAnyPrefix().withdrawPrefix("bank-"));
        assertThat(notes("7")).containsExactly("Paid");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lostHandlersDoNotStartOverIfTheLastHandledEventIsGone(boolean isImported) {
        List<String> handled = new CopyOnWriteArrayList<>();
        var process = taking(Paid.class).onEvent(Noted.class, (_, key, _) -> handled.add(key));
        var runner = start(process);
        append("pay-7", "Paid");
        store.awaitIdle(PATIENCE);
        if (isImported) {
            runner.close();
            runner = start(process);
        }
        append("pay-8", "Paid");
        store.awaitIdle(PATIENCE);
        runner.close();
        client.trim("orders/events/8").tombstone().send();
        client.groups().delete("orders.handlers", false);
        if (isImported) {
            repeatMarksWithForeignOrdinals();
        }

        start(process);
        append("pay-9", "Paid");
        store.awaitIdle(PATIENCE);

        assertThat(handled).containsExactly("7", "8", "9");
    }

    /// After an import, only the references of the marks are valid.
    private void repeatMarksWithForeignOrdinals() {
        String stream = "orders/process/handled";
        Source marks = Source.stream(stream, "orders/events/");
        for (var mark : client.read(marks).linearizable().stream().toList()) {
            client.append(stream)
                    .partitionKey("orders/events/")
                    .event(mark.type(), mark.dataText().replaceAll("\"\\d{12,}\"", "\"1\""))
                    .send();
        }
    }

    @Test
    void aRoutedInputOfAReleaseThatIsGoneHoldsUpOnlyItsInstanceAndIsNotParked() {
        start(taking(Declined.class)).close();
        var newer = start(taking(Declined.class, Paid.class));
        client.groups().pause("orders.decisions");
        append("pay-7", "Paid", "Declined");
        append("pay-8", "Declined");
        client.group("orders.router").await(Position.START, PATIENCE);
        newer.close();
        var old = start(taking(Declined.class));
        client.groups().resume("orders.decisions");

        await().atMost(PATIENCE).until(() -> !old.load("8").notes().isEmpty());
        await().atMost(PATIENCE)
                .until(() -> client.groups().status("orders.decisions").failedAttempts() > 1);
        start(taking(Declined.class, Paid.class));

        assertThat(notes("7")).containsExactly("Paid", "Declined");
    }

    @Test
    void aNewPrefixCountsFromTheStartOfItsReleaseAndKeepsTheOrder() {
        var old = start(taking(Declined.class));
        append("pay-7", "Declined");
        append("bank-7", "Paid");
        var wider =
                start(
                        taking(Declined.class)
                                .streamPrefix("bank-")
                                .onInputByStream(Paid.class, "bank-", ProcessReleasesIT::note));

        append("bank-7", "Paid");
        append("pay-7", "Declined");
        assertThat(notes("7")).containsExactly("Declined", "Paid", "Declined");

        wider.close();
        append("pay-7", "Declined");
        client.group("orders.router").await(Position.START, PATIENCE);
        client.group("orders.decisions").await(Position.START, PATIENCE);
        assertThat(old.load("7").notes()).hasSize(4);
    }

    /// The member stands for a router of Ridgeline 0.5, which passes over the types that it lacks.
    @Test
    void aRouterThatHasNotRegisteredCannotDropAnInput() {
        try (GroupMember _ =
                client.group("orders.router")
                        .streamPrefix("orders/events/")
                        .streamPrefix("pay-")
                        .from(GroupStart.END)
                        .start(_ -> {})) {
            start(taking(Paid.class));
            append("pay-7", "Paid");

            assertThat(notes("7")).containsExactly("Paid");
        }
    }

    @Test
    void theGroupsOfAProcessThatHasNeverRegisteredGoOn() {
        client.group("orders.router").streamPrefix("orders/events/").streamPrefix("pay-").create();
        client.group("orders.decisions").shared().streamPrefix("orders/inbox/").create();
        client.group("orders.handlers").shared().streamPrefix("orders/events/").create();
        append("pay-7", "Paid");

        start(taking(Paid.class));

        assertThat(notes("7")).containsExactly("Paid");
        assertThat(client.groups().list()).hasSize(3);
    }

    @Test
    void aProcessContinuesFromItsHistoryWithoutItsGroups() {
        List<String> handled = new CopyOnWriteArrayList<>();
        append("pay-7", "Paid");
        start(taking(Declined.class)).close();
        append("pay-7", "Paid");
        var runner =
                start(
                        taking(Declined.class, Refunded.class)
                                .onEvent(Noted.class, (event, _, _) -> handled.add(event.text())));
        append("pay-7", "Declined");
        store.awaitIdle();
        client.groups().pause("orders.handlers");
        append("pay-7", "Refunded");
        await().atMost(PATIENCE).until(() -> runner.load("7").notes().size() == 2);
        runner.close();
        append("pay-7", "Declined");

        client.groups().list().forEach(group -> client.groups().delete(group.name(), false));
        start(
                taking(Payment.class)
                        .onEvent(Noted.class, (event, _, _) -> handled.add(event.text())));

        assertThat(notes("7")).containsExactly("Declined", "Refunded", "Declined");
        assertThat(handled).containsExactly("Declined", "Refunded", "Declined");
    }

    @Test
    void aRunningProcessCreatesItsDeletedGroupsAgain() {
        start(taking(Paid.class));
        List<GroupStatus> groups = client.groups().list();

        groups.forEach(group -> client.groups().delete(group.name(), false));
        append("pay-7", "Paid");

        await().atMost(PATIENCE).until(() -> client.groups().list().size() == groups.size());
        assertThat(notes("7")).containsExactly("Paid");
    }

    @Test
    void aStartWithoutAClusterMissesNothing() {
        append("pay-7", "Declined");
        try (RidgelineClient late = RidgelineClient.connect(store.servers());
                var runner = ProcessRunner.builder(late, taking(Payment.class).build()).build()) {
            store.crash(1);
            runner.start();
            store.restart(1);
            append("pay-7", "Paid");

            await().atMost(PATIENCE).until(() -> !runner.load("7").notes().isEmpty());
            assertThat(runner.load("7").notes()).containsExactly("Paid");
        }
    }

    @Test
    void aReleaseThatSeemsToRenameAnInputDoesNotStart() {
        start(taking(Paid.class));

        assertThatThrownBy(() -> start(taking(Settled.class)))
                .hasMessageContainingAll("takes Settled", "@EventType(\"Paid\")");
        assertThat(client.groupMembers()).hasSize(3);

        start(taking(Settled.class).withdraw("Paid"));
        append("pay-7", "Settled");
        assertThat(notes("7")).containsExactly("Settled");
    }

    @Test
    void theHandlerOfANewReleaseGetsItsEventsWhileTheOldOneRuns() {
        List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g", "h");
        List<String> handled = new CopyOnWriteArrayList<>();
        start(taking(Paid.class));
        start(taking(Paid.class).onEvent(Noted.class, (_, key, _) -> handled.add(key)));

        keys.forEach(key -> append("pay-" + key, "Paid"));
        store.awaitIdle(PATIENCE);

        assertThat(handled).containsExactlyInAnyOrderElementsOf(keys);
    }
}
