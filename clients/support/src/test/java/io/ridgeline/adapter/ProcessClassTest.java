package io.ridgeline.adapter;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.adapter.process.OnEvent;
import io.ridgeline.adapter.process.OnInput;
import io.ridgeline.adapter.process.OnTimer;
import io.ridgeline.adapter.process.ProcessManager;
import io.ridgeline.adapter.process.testing.ProcessManagers;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.testing.ProcessFixture;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedTimer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProcessClassTest {
    sealed interface Input {}

    record Placed(String order, double total) implements Input {}

    sealed interface Event {}

    record Due() implements Event {}

    record Expired() implements Event {}

    record State(boolean hasEnded) implements ProcessState<State, Event> {
        State() {
            this(false);
        }

        @Override
        public State apply(Event event) {
            return new State(true);
        }
    }

    record NoInitial(boolean hasEnded) implements ProcessState<NoInitial, Event> {
        @Override
        public NoInitial apply(Event event) {
            return this;
        }
    }

    @ProcessManager(name = "p", state = State.class, streamPrefixes = "order-")
    static class Empty {}

    static class Valid extends Empty {
        @OnInput(key = "order")
        Changes<Event> on(State state, Placed input) {
            return Changes.ofTimer(TypedTimer.after("t", Duration.ofDays(30), new Due()));
        }

        @OnTimer
        Changes<Event> on(State state, Due timer) {
            return Changes.of(new Expired());
        }
    }

    static class NoKey extends Empty {
        @OnInput
        Changes<Event> on(State state, Placed input) {
            return Changes.none();
        }
    }

    static class OddKey extends Empty {
        @OnInput(key = "total")
        Changes<Event> on(State state, Input input) {
            return Changes.none();
        }
    }

    static class OtherStreams extends Empty {
        @OnInput(keyAfter = "cart-")
        Changes<Event> on(State state, Input input) {
            return Changes.none();
        }
    }

    static class ReturnsList extends Empty {
        @OnTimer
        List<Event> on(State state, Due timer) {
            return List.of();
        }
    }

    static class ForeignTimer extends Empty {
        @OnTimer
        Changes<Event> on(State state, Placed timer) {
            return Changes.none();
        }
    }

    static class ForeignEvent extends Valid {
        @OnEvent
        void on(Placed event) {}
    }

    @ProcessManager(name = "p", state = NoInitial.class)
    static class WithoutInitialState {}

    @ProcessManager(name = "p", state = State.class, streamPrefixes = "${prefix}")
    static class Placeholder {}

    @ProcessManager(
            name = "p",
            state = State.class,
            streamPrefixes = "*/order-",
            withdrawn = "Gone")
    static class AllTenants {
        @OnInput(keyAfter = "acme/order-")
        Changes<Event> on(State state, Placed input) {
            return Changes.none();
        }

        @OnEvent
        void on(Expired event, Delivery delivery, String key) {}
    }

    @ProcessManager(name = "p", state = State.class, backoffMillis = 60_000)
    static class LongBackoff {}

    @Test
    void aHandlerMayTakeItsDeliveryAndAPrefixMaySelectAllTenants() {
        ProcessFixture.of(ProcessManagers.definitionOf(new AllTenants(), State.class))
                .when(new Placed("7", 1))
                .then();
        assertThatThrownBy(() -> new ProcessClass(LongBackoff.class))
                .hasMessageContaining("has backoffMillis 60000 and backoffMaxMillis 30000");
    }

    @ProcessManager(
            name = "p",
            state = State.class,
            streamPrefixes = "order-",
            withdrawnPrefixes = "order-*")
    static class Contradictory {
        @OnInput(keyAfter = "order-")
        Changes<Event> on(State state, Placed input) {
            return Changes.none();
        }
    }

    @Test
    void aPrefixCannotBeBothTakenAndWithdrawn() {
        assertThatThrownBy(() -> ProcessManagers.definitionOf(new Contradictory(), State.class))
                .hasMessageContaining("both takes and withdraws the prefix order-");
    }

    @Test
    void aFixtureTestsAnAnnotatedClassWithoutAnApplication() {
        ProcessFixture.of(ProcessManagers.definitionOf(new Valid(), State.class))
                .given(new Placed("7", 1))
                .whenTimePasses(Duration.ofDays(30))
                .then(new Expired());
    }

    @Test
    void eachMistakeIsNamed() {
        Map.of(
                        String.class, "has no @ProcessManager",
                        Empty.class, "has no input",
                        NoKey.class, "needs either key or keyAfter",
                        OddKey.class, "has the key total, but",
                        OtherStreams.class, "selects only the streams [order-]",
                        ReturnsList.class, "must return Changes",
                        ForeignTimer.class, "expected a State, and a record of Event",
                        ForeignEvent.class, "takes [Placed], expected a record of Event",
                        WithoutInitialState.class, "needs a constructor without parameters",
                        Placeholder.class, "has the placeholder ${prefix}")
                .forEach((type, message) ->
                        assertThatThrownBy(() -> new ProcessClass(type))
                                .isInstanceOf(IllegalArgumentException.class)
                                .hasMessageContaining(message));
    }
}
