package io.ridgeline.client.testing;

import static java.time.Duration.ofDays;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedTimer;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ProcessFixtureTest {
    private static final TypedTimer<Event> REMINDER =
            TypedTimer.after("reminder", ofDays(12), new ReminderDue());
    private static final TypedTimer<Event> DEADLINE =
            TypedTimer.after("deadline", ofDays(30), new DeadlineDue());

    sealed interface Input {}

    record Billed() implements Input {}

    record Paid() implements Input {}

    sealed interface Refund {
        record Paid() implements Refund {}
    }

    sealed interface Event {}

    record ReminderDue() implements Event {}

    record DeadlineDue() implements Event {}

    record Reminded() implements Event {}

    record Closed(boolean isPaid) implements Event {}

    record Dunning(boolean hasEnded) implements ProcessState<Dunning, Event> {
        @Override
        public Dunning apply(Event event) {
            return new Dunning(event instanceof Closed);
        }
    }

    private static ProcessDefinition.Builder<Dunning, Event> withoutTimers() {
        return ProcessDefinition.builder("dunning", Event.class, new Dunning(false))
                .onInput(
                        Billed.class,
                        (_, _) -> "k",
                        (_, _) -> Changes.ofAll(List.of(), REMINDER, DEADLINE))
                .onInput(Paid.class, (_, _) -> "k", (_, _) -> Changes.of(new Closed(true)));
    }

    private final ProcessFixture<Dunning, Event> fresh =
            ProcessFixture.of(
                    withoutTimers()
                            .onTimer(
                                    ReminderDue.class,
                                    (_, _) -> Changes.of(new Reminded(), REMINDER))
                            .onTimer(DeadlineDue.class, (_, _) -> Changes.of(new Closed(false)))
                            .build());
    private final ProcessFixture<Dunning, Event> billed = fresh.given(new Billed());

    @Test
    void timersFireInOrderAndTheEndCancelsTheRest() {
        fresh.when(new Billed()).then().thenTimers(REMINDER, DEADLINE);
        billed.whenTimePasses(ofDays(12).minusNanos(1)).then().thenPending("reminder", "deadline");
        billed.givenTimePassed(ofDays(23)).whenTimePasses(ofDays(1)).then(new Reminded());
        billed.whenTimePasses(ofDays(365))
                .then(new Reminded(), new Reminded(), new Closed(false))
                .thenPending();
    }

    @Test
    void anInstanceThatHasEndedIgnoresInputs() {
        billed.given(new Paid()).when(new Paid()).then().thenPending();
    }

    @Test
    void aTimerThatSetsItselfAtOnceFailsTheTest() {
        TypedTimer<Event> atOnce = TypedTimer.after("reminder", Duration.ZERO, new ReminderDue());
        var endless =
                withoutTimers().onTimer(Event.class, (_, _) -> Changes.ofTimer(atOnce)).build();

        assertThatThrownBy(() ->
                        ProcessFixture.of(endless).given(new Billed()).whenTimePasses(ofDays(12)))
                .hasMessageContaining("have fired 100000 times");
    }

    @Test
    void theEventOfATimerNeedsAPendingTimerAndEndsIt() {
        billed.when(new ReminderDue()).then(new Reminded());
        assertThatThrownBy(() -> fresh.when(new DeadlineDue()))
                .hasMessageContaining("none of the pending timers [] has it");
    }

    @Test
    void anInputWithATwinInAnotherInterfaceMustBeSelectedByItsStream() {
        Supplier<ProcessDefinition.Builder<Dunning, Event>> billing =
                () ->
                        ProcessDefinition.builder("dunning", Event.class, new Dunning(false))
                                .onInputByStream(Billed.class, "bill-", (_, _) -> Changes.none());

        assertThatThrownBy(
                        billing.get()
                                        .onInput(
                                                Refund.Paid.class,
                                                (_, _) -> "k",
                                                (_, _) -> Changes.none())
                                ::build)
                .hasMessageContaining("both have the type Paid");
        assertThatThrownBy(
                        billing.get()
                                        .onInputByStream(
                                                Refund.Paid.class, "bill", (_, _) -> Changes.none())
                                ::build)
                .hasMessageContaining("both have the type Paid");
        assertThat(
                        billing.get()
                                .onInputByStream(
                                        Refund.Paid.class, "refund-", (_, _) -> Changes.none())
                                .build())
                .isNotNull();
    }

    @Test
    void mistakesInADefinitionAreNamed() {
        assertThat(
                        ProcessFixture.of(withoutTimers().build())
                                .when(new Billed())
                                .thenThrows(IllegalArgumentException.class))
                .hasMessageContaining("sets timer reminder, but has no decision for its event");
        assertThatThrownBy(() -> fresh.given("text"))
                .hasMessage("process dunning has no decision for java.lang.String");
        assertThatThrownBy(() ->
                        withoutTimers()
                                .onInput(Input.class, (_, _) -> "k", (_, _) -> Changes.none()))
                .hasMessageContaining("two decisions for the type Billed");
        assertThatThrownBy(() ->
                        withoutTimers()
                                .onInput(String.class, (_, _) -> "k", (_, _) -> Changes.none()))
                .hasMessageContaining("expected a sealed interface or a record of one");
        assertThatThrownBy(() -> ProcessDefinition.builder("a/b", Event.class, new Dunning(false)))
                .hasMessageContaining("expected 1 to 40 characters");
        assertThatThrownBy(ProcessDefinition.builder("a", Event.class, new Dunning(false))::build)
                .hasMessageContaining("has no input");
        assertThatThrownBy(
                        () -> Changes.of(new Reminded(), REMINDER, TypedTimer.cancel("reminder")))
                .hasMessageContaining("changes timer reminder twice");
    }
}
