package io.ridgeline.client.typed;

import io.ridgeline.client.DecisionResult;
import io.ridgeline.client.Decisions;
import io.ridgeline.client.Query;
import java.util.List;
import java.util.function.Function;

/// [Decisions] whose events are records, with [tags][EventTag] from their components. It has the
/// same guarantees and exceptions, and also throws [EventMappingException]. Immutable and
/// thread-safe.
///
/// @param <S> the type of the state, which must be immutable
/// @param <E> the sealed interface of the events
public final class TypedDecisions<S, E> {
    private final TypedEvents<E> events;
    private final Decisions<S> decisions;

    TypedDecisions(TypedEvents<E> events, Decisions<S> decisions) {
        this.events = events;
        this.decisions = decisions;
    }

    /// {@return the state after all matches of a query that were appended before the call}
    public S load(Query query) {
        return decisions.load(query);
    }

    /// Runs a command: reads the matches of a query, decides, and appends unless there are new
    /// ones. It applies the events that match before it sends them, so nothing is stored if that
    /// throws. See [Decisions#execute] for conflicts and exceptions.
    ///
    /// @param query selects all events that the decision depends on; see [EventTypes#query]
    /// @param stream the stream of the new events
    /// @param decide returns the events to append, possibly none, or throws an exception to refuse
    ///   the command. It may be called several times, so it must have no side effects
    /// @return the new state and events
    public TypedResult<S, E> execute(
            Query query, String stream, Function<S, ? extends List<? extends E>> decide) {
        return decoded(
                decisions.execute(query, stream, state -> events.encodeAll(decide.apply(state))));
    }

    /// Runs a command that returns timers beside its events. See [Decisions#executeWithTimers] for
    /// tags and repeats.
    ///
    /// @param stream the stream of the new events and of the timers
    /// @return the new state and events
    public TypedResult<S, E> executeWithTimers(
            Query query, String stream, Function<S, Changes<E>> decide) {
        return decoded(
                decisions.executeWithTimers(
                        query, stream, state -> events.encodeChanges(decide.apply(state))));
    }

    private TypedResult<S, E> decoded(DecisionResult<S> result) {
        return new TypedResult<>(
                result.state(), events.decodeAll(result.events()), result.append());
    }

    /// {@return a view whose events get ids that follow from that of a command} The command can
    /// then be repeated after an [io.ridgeline.client.IndeterminateException] or a restart, and
    /// takes effect once. A repeat succeeds with the latest state, even if its decision differs.
    ///
    /// @param id unique among the commands on a stream, such as a request's `Idempotency-Key`
    public TypedDecisions<S, E> withCommandId(String id) {
        return new TypedDecisions<>(events, decisions.withCommandId(id));
    }

    /// {@return a copy with another [limit of attempts][Decisions#withAttemptsMax]}
    public TypedDecisions<S, E> withAttemptsMax(int count) {
        return new TypedDecisions<>(events, decisions.withAttemptsMax(count));
    }
}
