package io.ridgeline.client.testing;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The events or the refusal of a command in a [DecisionFixture]. Each check throws an
/// [AssertionError] unless it holds.
///
/// @param <S> the type of the state
/// @param <E> the sealed interface of the events
public final class DecisionOutcome<S, E> {
    private final S state;
    private final List<E> events;
    private final @Nullable RuntimeException refusal;

    DecisionOutcome(S state, List<E> events, @Nullable RuntimeException refusal) {
        this.state = state;
        this.events = events;
        this.refusal = refusal;
    }

    /// Checks that the command has decided on exactly these events, in this order.
    ///
    /// @param expected none if it should succeed without an event
    /// @return this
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

    /// Checks that the command has succeeded, and left this state.
    ///
    /// @return this
    public DecisionOutcome<S, E> thenState(S expected) {
        if (refusal != null) {
            throw failure("the state " + expected);
        } else if (!state.equals(expected)) {
            throw new AssertionError("expected the state " + expected + ", but it is " + state);
        }
        return this;
    }

    /// Checks that the command was refused with an exception of some class.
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
