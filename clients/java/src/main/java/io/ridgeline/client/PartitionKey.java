package io.ridgeline.client;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;

/// Queries the events of one partition key. These events have a single order, so a decision can
/// depend on a query across their streams. Thread-safe. Its methods block, and throw
/// [RidgelineException].
///
/// ```java
/// QueryResult seen = client.key("university").read(enrolment);
/// client.append("course-c1").partitionKey("university").event(subscribed)
///         .expectNone(enrolment, seen.position()).send();
/// ```
///
/// Results are held in memory. For large ones, or for another consistency, read [Source#key] with
/// [Read#matching].
public final class PartitionKey {
    private final EventCalls client;
    private final String key;
    private final Source source;

    PartitionKey(EventCalls client, String key) {
        this.client = client;
        this.key = key;
        this.source = Source.key(key);
    }

    /// {@return all events of the partition key that match a query}
    public QueryResult read(Query query) {
        return read(query, Position.START);
    }

    /// {@return the events of the partition key that follow a position and match a query}
    ///
    /// @param after usually the position of an earlier result
    public QueryResult read(Query query, Position after) {
        try (EventIterator found = client.read(source).matching(query).after(after).iterator()) {
            List<RecordedEvent> events = new ArrayList<>();
            found.forEachRemaining(events::add);
            return new QueryResult(events, found.position());
        }
    }

    /// {@return a runner for commands that decide on the events of this key that match a query}
    /// Each command reads the matches, decides, and appends unless there are new matches. This
    /// method does not block.
    ///
    /// @param <S> the type of the state, which must be immutable
    /// @param initial the state without events
    /// @param evolve returns the state after an event; it is not called for placeholders and the
    ///   metadata of streams
    public <S> Decisions<S> decisions(S initial, BiFunction<S, RecordedEvent, S> evolve) {
        return new Decisions<>(
                new QueryStates<>(client, key, initial, evolve, MissingEvents.none()),
                ConflictRetries.DEFAULT,
                CommandOptions.NONE);
    }

    /// {@return the first event, in the order of the key, that happened at or after a time} The
    /// server scans the key's events to find it; see [Read#since].
    public Optional<RecordedEvent> firstAt(Instant time) {
        return client.read(source).since(time).first();
    }

    /// {@return a new converter between the positions of this key and its offsets} Does not block.
    public KeyOffsets offsets() {
        return new KeyOffsets(client, source);
    }
}
