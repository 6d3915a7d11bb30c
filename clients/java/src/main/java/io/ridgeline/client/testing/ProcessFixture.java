package io.ridgeline.client.testing;

import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventMappingException;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.JsonMapping;
import io.ridgeline.client.typed.TypedTimer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Tests one instance of a process without a server, and without waiting: given these inputs, when
/// this input arrives or this time passes, then those events. It calls neither the functions for
/// keys nor the handlers. As in production, inputs and events pass through their JSON, and one that
/// cannot be stored is an [EventMappingException]. Immutable.
///
/// ```java
/// var placed = ProcessFixture.of(checkout).given(new Placed("7"));
/// placed.whenTimePasses(Duration.ofDays(30)).then(new Expired());
/// placed.given(new Paid("7")).whenTimePasses(Duration.ofDays(30)).then();
/// ```
///
/// @param <S> the type of the instance's state
/// @param <E> the sealed interface of its own events
public final class ProcessFixture<S extends ProcessState<S, E>, E> {
    /// Ends the test of a timer that sets itself again without a delay.
    private static final int FIRINGS_MAX = 100_000;

    /// The default limit of a transaction, less the record that ends each decision.
    private static final int CHANGES_MAX = 999;

    private final ProcessDefinition<S, E> process;
    private final S state;
    private final VirtualTimers<E> timers;
    private final VirtualStore store;

    private ProcessFixture(
            ProcessDefinition<S, E> process, S state, VirtualTimers<E> timers, VirtualStore store) {
        this.process = process;
        this.state = state;
        this.timers = timers;
        this.store = store;
    }

    /// {@return a fixture before the first input, whose clock is fixed at the current time}
    ///
    /// @param <S> the type of the instance's state
    /// @param <E> the sealed interface of its own events
    public static <S extends ProcessState<S, E>, E> ProcessFixture<S, E> of(
            ProcessDefinition<S, E> process) {
        return new ProcessFixture<>(
                process, process.initial(), VirtualTimers.none(), VirtualStore.DEFAULT);
    }

    /// {@return a copy that converts inputs and events with the given JSON mapping, such as the
    /// application's own} Without one, a fixture uses the [default
    /// mapping][io.ridgeline.client.typed.TypedClient#defaultMapping].
    public ProcessFixture<S, E> withMapping(JsonMapping mapping) {
        return new ProcessFixture<>(process, state, timers, new VirtualStore(mapping));
    }

    /// {@return a copy whose clock is set to the given time} Setting the clock fires no timer.
    public ProcessFixture<S, E> at(Instant now) {
        return new ProcessFixture<>(process, state, timers.at(now), store);
    }

    /// {@return a copy in which the instance has decided on the given inputs, in their order}
    public ProcessFixture<S, E> given(Object... inputs) {
        Run run = new Run();
        for (Object input : inputs) {
            run.receive(input);
        }
        return run.fixture();
    }

    /// {@return a copy in which time has passed, and the instance has decided on the timers that
    /// were due}
    public ProcessFixture<S, E> givenTimePassed(Duration time) {
        Run run = new Run();
        run.pass(time);
        return run.fixture();
    }

    /// {@return the outcome of the instance's decision on an input} It has no events if the
    /// instance has ended.
    public DecisionOutcome<S, E> when(Object input) {
        return outcomeOf(run -> run.receive(input));
    }

    /// {@return the outcome of all decisions on the timers that become due within the given time}
    /// These include the timers that these decisions set.
    public DecisionOutcome<S, E> whenTimePasses(Duration time) {
        return outcomeOf(run -> run.pass(time));
    }

    private DecisionOutcome<S, E> outcomeOf(Consumer<Run> step) {
        Run run = new Run();
        try {
            step.accept(run);
        } catch (EventMappingException e) {
            throw e;
        } catch (RuntimeException refusal) {
            return DecisionOutcome.refused(state, refusal);
        }
        return DecisionOutcome.of(run.current, run.events, run.changes, run.clock.names());
    }

    /// Some decisions, and all that they have returned.
    private final class Run {
        private final List<E> events = new ArrayList<>();
        private final List<TypedTimer<? extends E>> changes = new ArrayList<>();
        private S current = state;
        private VirtualTimers<E> clock = timers;

        /// On a node, the event of a timer comes only from a pending timer, and ends it.
        void receive(Object input) {
            if (process.isTimer(input) && !current.hasEnded()) {
                clock = clock.firedEarly(input);
            }
            decide(input);
        }

        void decide(Object input) {
            if (current.hasEnded()) {
                return;
            }
            Changes<E> decided =
                    process.decide(
                            current,
                            EventTypes.hasFamily(input.getClass()) ? store.readBack(input) : input);
            for (E event :
                    Changes.readBack(decided, EventTypes.of(process.events()), store.json())) {
                current = current.apply(event);
            }
            int pendingBefore = clock.pending().size();
            events.addAll(decided.events());
            changes.addAll(decided.timers());
            clock = current.hasEnded() ? clock.cleared() : clock.changed(decided.timers());
            process.requireRoom(clock.pending().size());
            int timers = current.hasEnded() ? pendingBefore : decided.timers().size();
            if (decided.events().size() + timers > CHANGES_MAX) {
                throw new IllegalStateException(
                        "a decision has %d events and changes %d timers, expected at most %d together"
                                .formatted(decided.events().size(), timers, CHANGES_MAX));
            }
        }

        void pass(Duration time) {
            Instant end = clock.after(time);
            for (int firings = 0; clock.dueBy(end).isPresent(); firings++) {
                if (firings == FIRINGS_MAX) {
                    throw new AssertionError(
                            "the timers %s have fired %d times, and go on"
                                    .formatted(clock.names(), firings));
                }
                E event = clock.dueBy(end).orElseThrow().event();
                clock = clock.fired();
                decide(event);
            }
            clock = clock.at(end);
        }

        ProcessFixture<S, E> fixture() {
            return new ProcessFixture<>(process, current, clock, store);
        }
    }
}
