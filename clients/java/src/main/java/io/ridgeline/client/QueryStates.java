package io.ridgeline.client;

import io.ridgeline.api.forms.ReservedNames;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/// Builds states from the events of a partition key that match a query. Its methods block.
record QueryStates<S>(
        EventCalls client,
        String partitionKey,
        S initial,
        BiFunction<S, RecordedEvent, S> evolve,
        MissingEvents<S> missing) {
    /// The state after a number of matches, which are all up to a position.
    record Seen<T>(T state, long matches, Position position) {}

    QueryStates<S> accepting(UnaryOperator<MissingEvents<S>> change) {
        return new QueryStates<>(client, partitionKey, initial, evolve, change.apply(missing));
    }

    /// {@return the state after all matches}
    Seen<S> load(Query query, boolean linearizable) {
        return catchUp(query, new Seen<>(initial, 0, Position.START), linearizable);
    }

    /// {@return the state after the matches that follow a known state}
    Seen<S> catchUp(Query query, Seen<S> seen, boolean linearizable) {
        Read read =
                missing.restrict(client.read(Source.key(partitionKey)))
                        .matching(query)
                        .after(seen.position);
        S state = seen.state;
        long matches = seen.matches;
        try (EventIterator events = (linearizable ? read : read.forCommand()).iterator()) {
            for (; events.hasNext(); matches++) {
                RecordedEvent event = events.next();
                state = isApplied(event.type()) ? evolve.apply(state, event) : state;
            }
            return new Seen<>(state, matches, events.position());
        }
    }

    static boolean isApplied(String type) {
        return !type.startsWith(ReservedNames.PREFIX);
    }
}
