package io.ridgeline.client.testing;

import io.ridgeline.client.Query;
import io.ridgeline.client.Tag;
import io.ridgeline.client.internal.StateDescription;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.JsonMapping;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Tests a decision without a server: given these events, when this command, then those events. It
/// throws [AssertionError], so it suits any test framework. As in production, states are built from
/// the JSON of the events, and an event that cannot be stored is an
/// [io.ridgeline.client.typed.EventMappingException]. Immutable.
///
/// ```java
/// var carts = DecisionFixture.of(CartEvent.class, Cart.EMPTY, Cart::apply);
/// carts.given(new ItemAdded("tea")).when(Cart::checkOut).then(new CheckedOut());
/// carts.when(Cart::checkOut).thenThrows(IllegalStateException.class);
/// orders.givenCommand(Order::place).whenTimePasses(Duration.ofDays(30)).then(new PaymentDue());
/// ```
///
/// @param <S> the type of the state
/// @param <E> the sealed interface of the events
public final class DecisionFixture<S, E> {
    private final EventTypes<E> types;
    private final S initial;
    private final BiFunction<S, E, S> evolve;
    private final List<Happened<E>> given;
    private final VirtualTimers<E> timers;
    private final VirtualStore store;

    /// Null unless the states must survive their JSON.
    private final @Nullable Class<S> snapshots;

    private record Happened<T>(T event, List<Tag> tags) {}

    private DecisionFixture(
            EventTypes<E> types,
            S initial,
            BiFunction<S, E, S> evolve,
            List<Happened<E>> given,
            VirtualTimers<E> timers,
            VirtualStore store,
            @Nullable Class<S> snapshots) {
        this.types = types;
        this.initial = initial;
        this.evolve = evolve;
        this.given = given;
        this.timers = timers;
        this.store = store;
        this.snapshots = snapshots;
    }

    /// {@return a fixture without events, whose clock is fixed at the current time}
    ///
    /// @param <S> the type of the state, which must be immutable
    /// @param <E> the sealed interface of the events
    /// @throws IllegalArgumentException if [EventTypes#of] refuses the interface
    public static <S, E> DecisionFixture<S, E> of(
            Class<E> sealed, S initial, BiFunction<S, E, S> evolve) {
        return new DecisionFixture<>(
                EventTypes.of(sealed),
                initial,
                evolve,
                List.of(),
                VirtualTimers.none(),
                VirtualStore.DEFAULT,
                null);
    }

    /// {@return a copy that converts events with the given JSON mapping, such as the application's
    /// own} Without one, a fixture uses the [default
    /// mapping][io.ridgeline.client.typed.TypedClient#defaultMapping].
    public DecisionFixture<S, E> withMapping(JsonMapping mapping) {
        return new DecisionFixture<>(
                types, initial, evolve, given, timers, new VirtualStore(mapping), snapshots);
    }

    /// {@return a copy that also checks that each state survives its JSON, as snapshots and folds
    /// require} One that does not is an [IllegalStateException].
    ///
    /// @param state the class of the state
    public DecisionFixture<S, E> withSnapshots(Class<S> state) {
        return new DecisionFixture<>(types, initial, evolve, given, timers, store, state);
    }

    /// {@return a copy whose clock is set to the given time} Setting the clock fires no timer.
    public DecisionFixture<S, E> at(Instant now) {
        return with(List.of(), timers.at(now));
    }

    /// {@return a copy in which the given events have happened after the earlier ones}
    @SafeVarargs
    public final DecisionFixture<S, E> given(E... events) {
        List<E> more = new ArrayList<>();
        for (E event : events) {
            more.add(event);
        }
        return with(stored(Changes.ofAll(more)), timers);
    }

    /// {@return a copy in which a command has run, with the events and the timers that it has
    /// returned} The command decides on the state after all earlier events.
    public DecisionFixture<S, E> givenCommand(Function<S, Changes<E>> decide) {
        Changes<E> decided = decide.apply(state(Query.all()));
        return with(stored(decided), timers.changed(decided.timers()));
    }

    /// {@return a copy in which time has passed, with the events of the timers that were due}
    ///
    /// @throws IllegalArgumentException if the time is negative
    public DecisionFixture<S, E> givenTimePassed(Duration time) {
        Instant end = timers.after(time);
        List<Happened<E>> fired = new ArrayList<>();
        VirtualTimers<E> left = timers;
        for (; left.dueBy(end).isPresent(); left = left.fired()) {
            VirtualTimers.Pending<E> next = left.dueBy(end).orElseThrow();
            List<Tag> tags = new ArrayList<>(next.timer().tags());
            tags.addAll(types.tagsOf(next.event()));
            fired.add(new Happened<>(next.event(), tags));
        }
        return with(fired, left.at(end));
    }

    /// {@return the outcome of a command on an aggregate} The command decides on the state after
    /// all given events.
    public DecisionOutcome<S, E> when(Function<S, ? extends List<? extends E>> decide) {
        return when(Query.all(), decide);
    }

    /// {@return the outcome of a command that decides only on the given events that match a query}
    /// The test therefore also finds a missing tag, and a query that is too narrow.
    public DecisionOutcome<S, E> when(
            Query query, Function<S, ? extends List<? extends E>> decide) {
        return whenWithTimers(query, state -> Changes.ofAll(decide.apply(state)));
    }

    /// {@return the outcome of a command that returns events and timers} The command decides on the
    /// state after all given events.
    public DecisionOutcome<S, E> whenWithTimers(Function<S, Changes<E>> decide) {
        return whenWithTimers(Query.all(), decide);
    }

    /// {@return the outcome of a command that returns events and timers} The command decides only
    /// on the given events that match the query.
    public DecisionOutcome<S, E> whenWithTimers(Query query, Function<S, Changes<E>> decide) {
        S before = state(query);
        Changes<E> decided;
        try {
            decided = decide.apply(before);
        } catch (RuntimeException refusal) {
            return DecisionOutcome.refused(before, refusal);
        }
        return DecisionOutcome.of(
                after(before, stored(decided), query),
                decided.events(),
                decided.timers(),
                timers.changed(decided.timers()).names());
    }

    /// {@return the outcome of letting time pass, which has the events of the timers that become
    /// due}
    ///
    /// @throws IllegalArgumentException if the time is negative
    public DecisionOutcome<S, E> whenTimePasses(Duration time) {
        DecisionFixture<S, E> later = givenTimePassed(time);
        return DecisionOutcome.of(
                later.state(Query.all()),
                later.given.stream().skip(given.size()).map(Happened::event).toList(),
                List.of(),
                later.timers.names());
    }

    private DecisionFixture<S, E> with(List<Happened<E>> more, VirtualTimers<E> changed) {
        List<Happened<E>> all = new ArrayList<>(given);
        all.addAll(more);
        return new DecisionFixture<>(types, initial, evolve, all, changed, store, snapshots);
    }

    private List<Happened<E>> stored(Changes<E> changes) {
        List<E> read = Changes.readBack(changes, types, store.json());
        return IntStream.range(0, read.size())
                .mapToObj(i -> new Happened<>(read.get(i), types.tagsOf(changes.events().get(i))))
                .toList();
    }

    private S state(Query query) {
        return after(initial, given, query);
    }

    private S after(S before, List<Happened<E>> events, Query query) {
        S state = before;
        for (Happened<E> each : events) {
            if (query.matches(types.nameOf(each.event()), each.tags())) {
                state = evolve.apply(state, each.event());
                if (snapshots != null) {
                    StateDescription.requireSame(
                            state, store.json().read(store.json().write(state), snapshots));
                }
            }
        }
        return state;
    }
}
