package io.ridgeline.client;

import io.ridgeline.client.QueryStates.Seen;
import io.ridgeline.client.internal.TypedFold;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Runs commands whose rules span several streams of a partition key. A command builds a state from
/// the events that match a query, decides, and appends unless the query has new matches. After a
/// conflict, it reads the new matches, and decides again.
///
/// ```java
/// Decisions<Seats> seats = client.key("university").decisions(Seats.NONE, Seats::apply);
/// seats.execute(Query.tags("course", "c1"), "course-c1", it -> List.of(it.subscribe("s7")));
/// ```
///
/// Each command reads all matches, and fails if trimmed or erased events may have matched. The
/// commands of one client take turns if an item of their queries has the same tags, so they do not
/// conflict with each other. In its turn, a command reads only the matches that are new. Immutable
/// and thread-safe. Its commands and loads block.
///
/// @param <S> the type of the state, which must be immutable
public final class Decisions<S> {
    private final EventCalls client;
    private final String partitionKey;
    private final QueryStates<S> states;
    private final ConflictRetries retries;
    private final CommandOptions command;

    Decisions(QueryStates<S> states, ConflictRetries retries, CommandOptions command) {
        this.client = states.client();
        this.partitionKey = states.partitionKey();
        this.states = states;
        this.retries = retries;
        this.command = command;
    }

    /// {@return a copy that builds states from the remaining events, even if trimmed ones may have
    /// matched the query} By default, that fails with a [MissingEventsException].
    public Decisions<S> allowTrimmed() {
        return new Decisions<>(states.accepting(MissingEvents::allowingTrimmed), retries, command);
    }

    /// {@return a copy that builds states from the remaining events, even if erased or skipped ones
    /// may have matched the query} By default, that fails with a [MissingEventsException], unless
    /// their streams are wholly erased.
    public Decisions<S> allowErased() {
        return new Decisions<>(
                states.accepting(missing -> missing.handlingErased((state, placeholder) -> state)),
                retries,
                command);
    }

    /// {@return a copy that sets how many times a command tries to append before it fails with a
    /// [QueryConflictException]} The default is 20, with random pauses of up to 0.1 s between
    /// attempts.
    ///
    /// @param count at least 1
    public Decisions<S> withAttemptsMax(int count) {
        return new Decisions<>(states, new ConflictRetries(count), command);
    }

    /// {@return a copy that makes one command idempotent} The copy derives the ids of new events
    /// from the id of the command. The command can then be repeated after an
    /// [IndeterminateException] or a restart, and takes effect once. A repeat returns the events of
    /// the first attempt and the latest state, even if its decision differs. By default, commands
    /// have no id.
    ///
    /// @param id unique among the commands on a stream, such as a request's `Idempotency-Key`
    /// @throws IllegalArgumentException if the id is blank
    public Decisions<S> withCommandId(String id) {
        return new Decisions<>(states, retries, command.withId(id));
    }

    /// {@return a copy whose commands add fields to the metadata of their events and timers} They
    /// replace the fields with the same names from the [MetadataProvider] or the cause.
    ///
    /// @throws IllegalArgumentException if a name begins with `$`, or is `traceparent` or
    ///   `tracestate`
    public Decisions<S> withMetadata(Map<String, String> fields) {
        return new Decisions<>(states, retries, command.withMetadata(fields));
    }

    QueryStates<S> states() {
        return states;
    }

    /// {@return the state built from all events that match a query} Blocks, and includes all events
    /// that anyone had successfully appended before the call.
    ///
    /// @throws RidgelineException if the read fails
    public S load(Query query) {
        check(query, "");
        return states.load(query, true).state();
    }

    /// @param stream the stream that the command appends to; empty for a load
    void check(Query query, String stream) {
        if (states.evolve() instanceof TypedFold<S> typed) {
            typed.checkQuery(query, stream);
        }
    }

    /// Runs a command: builds the state from the events that match a query, decides, and appends
    /// unless the query has new matches. Blocks, and decides again after a conflict. If the
    /// decision throws an exception or returns no events, that counts only after a linearizable
    /// read has found no new matches.
    ///
    /// @param query selects all events that the decision depends on
    /// @param stream the stream of the new events
    /// @param decide returns the events to append, possibly none, or throws an exception to refuse
    ///   the command, which this method passes on. It may be called several times, so it must have
    ///   no side effects
    /// @return the new state and events
    /// @throws QueryConflictException if other writers were faster at each attempt
    /// @throws IndeterminateException if the events may have been appended. The command is safe to
    ///   repeat if it has an [id][#withCommandId], or recognizes its effect in the state
    /// @throws RidgelineException if it failed for another reason
    public DecisionResult<S> execute(
            Query query, String stream, Function<S, List<EventData>> decide) {
        return runInTurn(
                query,
                stream,
                state -> new EventsAndTimers(decide.apply(state), List.of()),
                command.start(client, false));
    }

    /// Runs a command that decides on the events that match a query, appends new events to a
    /// stream, and sets or cancels the timers of that stream. Blocks. See [#execute] for conflicts
    /// and exceptions.
    ///
    /// The event of a timer counts for a query only if it matches, so give the timer the query's
    /// tags. A repeat of a command with an [id][#withCommandId] changes no timer, even if the
    /// command has no events.
    ///
    /// @return the new state and events
    public DecisionResult<S> executeWithTimers(
            Query query, String stream, Function<S, EventsAndTimers> decide) {
        return runInTurn(query, stream, decide, command.start(client, true));
    }

    private DecisionResult<S> runInTurn(
            Query query,
            String stream,
            Function<S, EventsAndTimers> decide,
            CommandOptions options) {
        Source.OneStream target = (Source.OneStream) Source.stream(stream, partitionKey);
        check(query, stream);
        try (TurnLocks<String>.Ticket turn = client.decisionTurns().join(turnKeysOf(query))) {
            // The long read needs no turn.
            Seen<S> seen = states.load(query, false);
            // Turns only save attempts, so a decision that hangs must not stop the others.
            turn.await(client.connection().timeout());
            return run(
                    query,
                    target,
                    turn.followsAnother() ? states.catchUp(query, seen, false) : seen,
                    decide,
                    options);
        }
    }

    /// Queries whose items differ can still match the same event. They conflict, and decide again.
    private List<String> turnKeysOf(Query query) {
        return query.items().stream()
                .map(item ->
                        partitionKey + "\n" + (item.tags().isEmpty() ? item.types() : item.tags()))
                .distinct()
                .sorted()
                .toList();
    }

    private DecisionResult<S> run(
            Query query,
            Source.OneStream target,
            Seen<S> first,
            Function<S, EventsAndTimers> decide,
            CommandOptions options) {
        Seen<S> seen = first;
        boolean isLatest = false;
        for (int attempt = 1; ; isLatest = true) {
            Decision<S> decision =
                    new Decision<>(
                            seen.state(),
                            decide,
                            states.evolve(),
                            event ->
                                    QueryStates.isApplied(event.type())
                                            && query.matches(event.type(), event.tags()),
                            options);
            if (decision.isEmpty()) {
                Seen<S> latest = isLatest ? seen : states.catchUp(query, seen, true);
                if (latest.matches() == seen.matches()) {
                    return decision.firstAttempt(client, target)
                            .map(stored -> repeatOf(stored, query))
                            .orElseGet(() ->
                                    new DecisionResult<>(
                                            latest.state(), List.of(), Optional.empty(), false));
                }
                seen = latest;
                continue;
            }
            Append append =
                    client.append(target.stream())
                            .partitionKey(partitionKey)
                            .expectNone(query, seen.position());
            decision.addTo(append, target.stream());
            AppendResult result;
            try {
                result = append.send();
            } catch (EventIdConflictException e) {
                if (options.id() == null) {
                    throw e;
                }
                // An earlier attempt has taken effect with other events.
                return repeatOf(options.storedEvents(client, target), query);
            } catch (QueryConflictException e) {
                if (e.outcome() == Outcome.UNKNOWN) {
                    throw e;
                }
                retries.after(e, attempt++);
                seen = states.catchUp(query, seen, true);
                continue;
            }
            boolean isRepeat = result.isDuplicate() && options.id() != null;
            List<RecordedEvent> recorded =
                    isRepeat ? options.storedEvents(client, target) : AppendedEvents.of(result);
            // For a duplicate, the state may already include the events, or lack others.
            S state =
                    result.isDuplicate()
                            ? states.catchUp(query, seen, true).state()
                            : decision.stateAfter(recorded);
            return new DecisionResult<>(state, recorded, Optional.of(result), isRepeat);
        }
    }

    private DecisionResult<S> repeatOf(List<RecordedEvent> stored, Query query) {
        return new DecisionResult<>(
                load(query), stored, AppendResult.ofRepeat(client.connection(), stored), true);
    }
}
