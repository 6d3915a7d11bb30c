package io.ridgeline.client.testing;

import io.ridgeline.client.Query;
import io.ridgeline.client.typed.EventTypes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Tests a decision without a server: given these events, when this command, then those events. It
/// throws [AssertionError], so it suits any test framework. Immutable.
///
/// ```java
/// var carts = DecisionFixture.of(CartEvent.class, Cart.EMPTY, Cart::apply);
/// carts.given(new ItemAdded("tea")).when(Cart::checkOut).then(new CheckedOut());
/// carts.when(Cart::checkOut).thenThrows(IllegalStateException.class);
/// ```
///
/// @param <S> the type of the state
/// @param <E> the sealed interface of the events
public final class DecisionFixture<S, E> {
    private final EventTypes<E> types;
    private final S initial;
    private final BiFunction<S, E, S> evolve;
    private final List<E> given;

    private DecisionFixture(
            EventTypes<E> types, S initial, BiFunction<S, E, S> evolve, List<E> given) {
        this.types = types;
        this.initial = initial;
        this.evolve = evolve;
        this.given = given;
    }

    /// {@return a fixture without events}
    ///
    /// @param <S> the type of the state, which must be immutable
    /// @param <E> the sealed interface of the events
    /// @throws IllegalArgumentException if [EventTypes#of] refuses the interface
    public static <S, E> DecisionFixture<S, E> of(
            Class<E> sealed, S initial, BiFunction<S, E, S> evolve) {
        return new DecisionFixture<>(EventTypes.of(sealed), initial, evolve, List.of());
    }

    /// {@return a copy in which further events have happened}
    @SafeVarargs
    public final DecisionFixture<S, E> given(E... events) {
        List<E> more = new ArrayList<>(given);
        for (E event : events) {
            more.add(event);
        }
        return new DecisionFixture<>(types, initial, evolve, more);
    }

    /// {@return the outcome of a command on an aggregate, which sees all events}
    public DecisionOutcome<S, E> when(Function<S, ? extends List<? extends E>> decide) {
        return when(Query.all(), decide);
    }

    /// {@return the outcome of a decision by query, which sees only the matches} So the test also
    /// finds a missing tag, and a query that is too narrow.
    public DecisionOutcome<S, E> when(
            Query query, Function<S, ? extends List<? extends E>> decide) {
        S before = after(initial, given, query);
        List<E> decided;
        try {
            decided = List.copyOf(decide.apply(before));
        } catch (RuntimeException refusal) {
            return new DecisionOutcome<>(before, List.of(), refusal);
        }
        return new DecisionOutcome<>(after(before, decided, query), decided, null);
    }

    private S after(S before, List<E> events, Query query) {
        S state = before;
        for (E event : events) {
            if (query.matches(types.nameOf(event), types.tagsOf(event))) {
                state = evolve.apply(state, event);
            }
        }
        return state;
    }
}
