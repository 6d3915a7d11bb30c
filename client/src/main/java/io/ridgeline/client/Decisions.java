package io.ridgeline.client;

import io.ridgeline.api.forms.ReservedNames;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Runs commands whose rules span several streams of a partition key: builds a state from the
/// matches of a query, decides, and appends unless the query has new matches. After a conflict it
/// reads these, and decides again.
///
/// ```java
/// Decisions<Seats> seats = client.key("university").decisions(Seats.NONE, Seats::apply);
/// seats.execute(Query.tags("course", "c1"), "course-c1", it -> List.of(it.subscribe("s7")));
/// ```
///
/// Each command reads all matches; trimmed and erased events do not count. Immutable and
/// thread-safe. Its commands and loads block.
///
/// @param <S> the type of the state, which must be immutable
public final class Decisions<S> {
    private final RidgelineClient client;
    private final String partitionKey;
    private final S initial;
    private final BiFunction<S, RecordedEvent, S> evolve;
    private final ConflictRetries retries;

    /// The state after a number of matches, which are all up to a position.
    private record Seen<T>(T state, long matches, Position position) {}

    Decisions(
            RidgelineClient client,
            String partitionKey,
            S initial,
            BiFunction<S, RecordedEvent, S> evolve,
            ConflictRetries retries) {
        this.client = client;
        this.partitionKey = partitionKey;
        this.initial = initial;
        this.evolve = evolve;
        this.retries = retries;
    }

    /// {@return a copy with another limit for the attempts of a command that meets conflicts} The
    /// default is 20, with random pauses of up to 0.1 s.
    ///
    /// @param count at least 1
    public Decisions<S> withAttemptsMax(int count) {
        return new Decisions<>(client, partitionKey, initial, evolve, new ConflictRetries(count));
    }

    /// {@return the state after all matches that anyone had successfully appended before the call}
    ///
    /// @throws RidgelineException if the read fails
    public S load(Query query) {
        return read(query, new Seen<>(initial, 0, Position.START), true).state;
    }

    /// Runs a command. A refusal, or a decision on no events, counts only after a linearizable read
    /// has found no new matches.
    ///
    /// @param query selects all events that the decision depends on
    /// @param stream the stream of the new events
    /// @param decide returns the events to append, possibly none, or throws an exception to refuse
    ///   the command, which this method passes on. It may be called several times, so it must have
    ///   no side effects
    /// @return the new state and events
    /// @throws QueryConflictException if other writers were faster at each attempt
    /// @throws IndeterminateException if the events may have been appended. The command is safe to
    ///   repeat if it takes the ids of its events from its request ([EventData#withId]), or
    ///   recognizes its effect in the state
    /// @throws RidgelineException if it failed for another reason
    public DecisionResult<S> execute(
            Query query, String stream, Function<S, List<EventData>> decide) {
        Seen<S> seen = read(query, new Seen<>(initial, 0, Position.START), false);
        boolean isLatest = false;
        for (int attempt = 1; ; isLatest = true) {
            List<EventData> events = List.of();
            RuntimeException refusal = null;
            try {
                events = decide.apply(seen.state);
            } catch (RuntimeException e) {
                refusal = e;
            }
            if (events.isEmpty()) {
                Seen<S> latest = isLatest ? seen : read(query, seen, true);
                if (latest.matches > seen.matches) {
                    seen = latest;
                    continue;
                } else if (refusal != null) {
                    throw refusal;
                }
                return new DecisionResult<>(seen.state, List.of(), Optional.empty());
            }
            try {
                return append(query, stream, seen, events);
            } catch (QueryConflictException e) {
                if (e.outcome() == Outcome.UNKNOWN) {
                    throw e;
                }
                retries.after(e, attempt++);
                seen = read(query, seen, true);
            }
        }
    }

    private DecisionResult<S> append(
            Query query, String stream, Seen<S> seen, List<EventData> events) {
        Append append =
                client.append(stream).partitionKey(partitionKey).expectNone(query, seen.position);
        AppendedEvents.addTimed(events, append);
        AppendResult result = append.send();
        List<RecordedEvent> recorded =
                AppendedEvents.of(
                        (Source.OneStream) Source.stream(stream, partitionKey),
                        append.events(),
                        result);
        if (result.isDuplicate()) {
            // The state may already include these events, or lack others before them.
            return new DecisionResult<>(
                    read(query, seen, false).state, recorded, Optional.of(result));
        }
        S state = seen.state;
        for (RecordedEvent event : recorded) {
            if (query.matches(event.type(), event.tags())) {
                state = apply(state, event);
            }
        }
        return new DecisionResult<>(state, recorded, Optional.of(result));
    }

    private Seen<S> read(Query query, Seen<S> seen, boolean linearizable) {
        Read read = client.read(Source.key(partitionKey)).matching(query).after(seen.position);
        S state = seen.state;
        long matches = seen.matches;
        try (EventIterator events = (linearizable ? read.linearizable() : read).iterator()) {
            for (; events.hasNext(); matches++) {
                state = apply(state, events.next());
            }
            return new Seen<>(state, matches, events.position());
        }
    }

    private S apply(S state, RecordedEvent event) {
        return event.type().startsWith(ReservedNames.PREFIX) ? state : evolve.apply(state, event);
    }
}
