package io.ridgeline.client.typed;

import io.ridgeline.client.DecisionResult;
import io.ridgeline.client.Decisions;
import io.ridgeline.client.Query;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Runs commands whose rules span several streams of a partition key, with events that are records.
/// A command builds a state from the events that match a query, decides, and appends unless the
/// query has new matches. Events get their [tags][EventTag] from their components. Immutable and
/// thread-safe.
///
/// See [Decisions] for the guarantees and the exceptions. Its methods also throw
/// [EventMappingException].
///
/// @param <S> the type of the state, which must be immutable
/// @param <E> the sealed interface of the events
public final class TypedDecisions<S, E> {
    private final EventConverter<E> events;
    private final Decisions<S> decisions;

    TypedDecisions(EventConverter<E> events, Decisions<S> decisions) {
        this.events = events;
        this.decisions = decisions;
    }

    /// {@return the state built from all events that match a query} Blocks, and includes all events
    /// that were appended before the call.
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

    /// Runs a command that decides on the events that match a query, appends new events to a
    /// stream, and sets or cancels the timers of that stream. See [Decisions#executeWithTimers] for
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
                result.state(),
                events.decodeAll(result.events()),
                result.append(),
                result.isRepeat());
    }

    /// {@return a copy that builds states from the remaining events, even if trimmed ones may have
    /// matched the query} By default, that fails with a
    /// [io.ridgeline.client.MissingEventsException].
    public TypedDecisions<S, E> allowTrimmed() {
        return new TypedDecisions<>(events, decisions.allowTrimmed());
    }

    /// {@return a copy that builds states from the remaining events, even if erased or skipped ones
    /// may have matched the query} By default, that fails with a
    /// [io.ridgeline.client.MissingEventsException], unless their streams are wholly erased.
    public TypedDecisions<S, E> allowErased() {
        return new TypedDecisions<>(events, decisions.allowErased());
    }

    /// {@return a copy that makes one command idempotent} The copy derives the ids of new events
    /// from the id of the command. The command can then be repeated after an
    /// [io.ridgeline.client.IndeterminateException] or a restart, and takes effect once. A repeat
    /// returns the events of the first attempt and the latest state, even if its decision differs.
    /// By default, commands have no id.
    ///
    /// @param id unique among the commands on a stream, such as a request's `Idempotency-Key`
    public TypedDecisions<S, E> withCommandId(String id) {
        return new TypedDecisions<>(events, decisions.withCommandId(id));
    }

    /// {@return a copy whose commands add fields to the metadata of their events and timers} They
    /// replace the fields with the same names from the [io.ridgeline.client.MetadataProvider] or
    /// the cause.
    ///
    /// @throws IllegalArgumentException if a name begins with `$`, or is `traceparent` or
    ///   `tracestate`
    public TypedDecisions<S, E> withMetadata(Map<String, String> fields) {
        return new TypedDecisions<>(events, decisions.withMetadata(fields));
    }

    Decisions<S> plain() {
        return decisions;
    }

    /// {@return a copy that sets how many times a command tries to append before it fails with a
    /// [io.ridgeline.client.QueryConflictException]} The default is 20, with random pauses of up to
    /// 0.1 s between attempts.
    ///
    /// @param count at least 1
    public TypedDecisions<S, E> withAttemptsMax(int count) {
        return new TypedDecisions<>(events, decisions.withAttemptsMax(count));
    }
}
