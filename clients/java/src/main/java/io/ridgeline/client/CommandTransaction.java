package io.ridgeline.client;

import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Runs commands on several aggregates, whose events and timers take effect together or not at all.
///
/// ```java
/// client.transaction(requestId, tx -> {
///     tx.execute(accounts, "account-ann", account -> List.of(account.withdraw(5)));
///     tx.execute(accounts, "account-bob", account -> List.of(account.deposit(5)));
/// });
/// ```
///
/// The transaction commits only if nothing that it has loaded has new events. Otherwise its body
/// runs again, for up to 20 attempts, so the body must have no side effects. Each call sees the
/// events of the earlier ones. Until the commit, those events have no position and no commit time.
///
/// It takes one commit if all streams share a partition key, and is an [AppendAcross] otherwise,
/// with its limits. Use it only in the body, and on the body's thread. Its methods block.
public final class CommandTransaction {
    private final TransactionAttempt attempt;

    /// The result of a transaction.
    ///
    /// @param events the events that it has stored, in the order of its calls
    /// @param position the position for [Group#await] and [Read#atLeast]; [Position#START] if it
    ///   has no events
    /// @param isRepeat whether an earlier transaction with the same id has taken effect. The events
    ///   are then those of that transaction, unless they are trimmed
    public record Result(List<RecordedEvent> events, Position position, boolean isRepeat) {
        /// Creates a result with an unmodifiable copy of the list.
        public Result {
            events = List.copyOf(events);
        }

        /// {@return the events that the transaction has stored in a stream}
        public List<RecordedEvent> eventsOf(String stream) {
            return events.stream().filter(event -> event.stream().equals(stream)).toList();
        }
    }

    CommandTransaction(TransactionAttempt attempt) {
        this.attempt = attempt;
    }

    /// {@return the state of an aggregate under its default partition key} The transaction commits
    /// only if the stream is unchanged.
    ///
    /// @param <S> the type of the state
    public <S> S load(Aggregates<S> aggregates, String stream) {
        return load(aggregates, stream, "");
    }

    /// {@return the state of an aggregate} The transaction commits only if the stream is unchanged.
    ///
    /// @param <S> the type of the state
    /// @param partitionKey the partition key of the stream; empty for the default
    public <S> S load(Aggregates<S> aggregates, String stream, String partitionKey) {
        return executeWithTimers(aggregates, stream, partitionKey, state -> EventsAndTimers.NONE);
    }

    /// {@return the state built from the events that match a query} The transaction commits only if
    /// the query has no new matches.
    ///
    /// @param <S> the type of the state
    public <S> S load(Decisions<S> decisions, Query query) {
        return attempt.load(decisions, query);
    }

    /// Decides on an aggregate under its default partition key, and adds the events.
    ///
    /// @param <S> the type of the state
    /// @return the state after the events
    public <S> S execute(
            Aggregates<S> aggregates, String stream, Function<S, List<EventData>> decide) {
        return execute(aggregates, stream, "", decide);
    }

    /// Decides on an aggregate, and adds the events.
    ///
    /// @param <S> the type of the state
    /// @param partitionKey the partition key of the stream; empty for the default
    /// @return the state after the events
    public <S> S execute(
            Aggregates<S> aggregates,
            String stream,
            String partitionKey,
            Function<S, List<EventData>> decide) {
        return executeWithTimers(
                aggregates,
                stream,
                partitionKey,
                state -> new EventsAndTimers(decide.apply(state), List.of()));
    }

    /// Decides on an aggregate under its default partition key, and adds the events and timers.
    ///
    /// @param <S> the type of the state
    /// @return the state after the events
    public <S> S executeWithTimers(
            Aggregates<S> aggregates, String stream, Function<S, EventsAndTimers> decide) {
        return executeWithTimers(aggregates, stream, "", decide);
    }

    /// Decides on an aggregate, and adds the events and timers. In a transaction over several
    /// partition keys, a key with timers must also get an event.
    ///
    /// @param <S> the type of the state
    /// @param partitionKey the partition key of the stream; empty for the default
    /// @return the state after the events
    public <S> S executeWithTimers(
            Aggregates<S> aggregates,
            String stream,
            String partitionKey,
            Function<S, EventsAndTimers> decide) {
        return attempt.execute(aggregates, aggregates.sourceOf(stream, partitionKey), decide);
    }

    /// Adds fields to the metadata of all events and timers of this transaction. See
    /// [Aggregates#withMetadata].
    public void metadata(Map<String, String> fields) {
        attempt.addMetadata(fields);
    }
}
