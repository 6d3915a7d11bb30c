package io.ridgeline.client.testing;

import io.ridgeline.client.typed.TypedTimer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The outcome of a command in a [DecisionFixture] or a [ProcessFixture]: its events and timers, or
/// the exception with which it was refused. Each check throws an [AssertionError] unless it holds.
///
/// @param <S> the type of the state
/// @param <E> the sealed interface of the events
public final class DecisionOutcome<S, E> {
    private final S state;
    private final List<E> events;
    private final List<TypedTimer<? extends E>> timers;
    private final List<String> pending;
    private final @Nullable RuntimeException refusal;

    private DecisionOutcome(
            S state,
            List<E> events,
            List<TypedTimer<? extends E>> timers,
            List<String> pending,
            @Nullable RuntimeException refusal) {
        this.state = state;
        this.events = events;
        this.timers = timers;
        this.pending = pending;
        this.refusal = refusal;
    }

    /// @param pending the sorted names of the timers that are pending afterwards
    static <S, E> DecisionOutcome<S, E> of(
            S state, List<E> events, List<TypedTimer<? extends E>> timers, List<String> pending) {
        return new DecisionOutcome<>(state, events, timers, pending, null);
    }

    static <S, E> DecisionOutcome<S, E> refused(S state, RuntimeException refusal) {
        return new DecisionOutcome<>(state, List.of(), List.of(), List.of(), refusal);
    }

    /// Checks that the command has decided on exactly these events, in this order.
    ///
    /// @param expected none if it should succeed without an event
    /// @return this outcome, for further checks
    @SafeVarargs
    public final DecisionOutcome<S, E> then(E... expected) {
        List<E> wanted = new ArrayList<>();
        for (E event : expected) {
            wanted.add(event);
        }
        if (refusal != null || !events.equals(wanted)) {
            throw failure("the events " + wanted);
        }
        return this;
    }

    /// Checks that the command has returned exactly these timers and cancellations, in this order.
    ///
    /// @return this outcome, for further checks
    @SafeVarargs
    public final DecisionOutcome<S, E> thenTimers(TypedTimer<? extends E>... expected) {
        List<TypedTimer<? extends E>> wanted = new ArrayList<>();
        for (TypedTimer<? extends E> timer : expected) {
            wanted.add(timer);
        }
        return require("the timers", wanted, timers);
    }

    /// Checks that exactly the timers with these names are pending afterwards.
    ///
    /// @return this outcome, for further checks
    public DecisionOutcome<S, E> thenPending(String... names) {
        return require("the pending timers", Arrays.stream(names).sorted().toList(), pending);
    }

    private DecisionOutcome<S, E> require(String subject, List<?> expected, List<?> actual) {
        if (refusal != null) {
            throw failure(subject + " " + expected);
        } else if (!actual.equals(expected)) {
            throw new AssertionError(
                    "expected %s %s, but they are %s".formatted(subject, expected, actual));
        }
        return this;
    }

    /// Checks that the command has succeeded, and left this state.
    ///
    /// @return this outcome, for further checks
    public DecisionOutcome<S, E> thenState(S expected) {
        if (refusal != null) {
            throw failure("the state " + expected);
        } else if (!state.equals(expected)) {
            throw new AssertionError("expected the state " + expected + ", but it is " + state);
        }
        return this;
    }

    /// Checks that the command was refused with an exception of the given class.
    ///
    /// @param <X> the class
    /// @return the exception, for further checks
    public <X extends RuntimeException> X thenThrows(Class<X> expected) {
        if (refusal == null || !expected.isInstance(refusal)) {
            throw failure(expected.getName());
        }
        return expected.cast(refusal);
    }

    private AssertionError failure(String expected) {
        String actual = refusal == null ? "decided on " + events : "threw " + refusal;
        return new AssertionError("expected " + expected + ", but the command " + actual, refusal);
    }
}
