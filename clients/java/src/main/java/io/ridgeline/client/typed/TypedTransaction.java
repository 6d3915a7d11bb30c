package io.ridgeline.client.typed;

import io.ridgeline.client.CommandTransaction;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Runs commands on several aggregates whose events are records. Their events and timers take
/// effect together or not at all.
///
/// ```java
/// typed.transaction(requestId, tx -> {
///     tx.execute(customers, from, customer -> customer.send(5));
///     tx.execute(customers, to, customer -> customer.receive(5));
/// });
/// ```
///
/// See [CommandTransaction] for the guarantees. Its methods also throw [EventMappingException].
public final class TypedTransaction {
    private final CommandTransaction transaction;

    /// The result of a transaction.
    public static final class Result {
        private final CommandTransaction.Result result;

        Result(CommandTransaction.Result result) {
            this.result = result;
        }

        /// {@return the events that the transaction has stored in a stream} For a repeat, they are
        /// those of its first attempt.
        ///
        /// @param <E> the sealed interface of the events
        public <E> List<E> eventsOf(TypedAggregates<?, E> aggregates, String stream) {
            return aggregates.events().decodeAll(result.eventsOf(stream));
        }

        /// {@return the position of the events, for [io.ridgeline.client.Group#await]} Without
        /// events, it is [Position#START].
        public Position position() {
            return result.position();
        }

        /// {@return whether an earlier transaction with the same id has taken effect}
        public boolean isRepeat() {
            return result.isRepeat();
        }
    }

    TypedTransaction(CommandTransaction transaction) {
        this.transaction = transaction;
    }

    /// {@return the state of an aggregate under its default partition key} The transaction commits
    /// only if the stream is unchanged.
    ///
    /// @param <S> the type of the state
    public <S> S load(TypedAggregates<S, ?> aggregates, String stream) {
        return load(aggregates, stream, "");
    }

    /// {@return the state of an aggregate} The transaction commits only if the stream is unchanged.
    ///
    /// @param <S> the type of the state
    /// @param partitionKey the partition key of the stream; empty for the default
    public <S> S load(TypedAggregates<S, ?> aggregates, String stream, String partitionKey) {
        return transaction.load(aggregates.plain(), stream, partitionKey);
    }

    /// {@return the state built from the events that match a query} The transaction commits only if
    /// the query has no new matches.
    ///
    /// @param <S> the type of the state
    public <S> S load(TypedDecisions<S, ?> decisions, Query query) {
        return transaction.load(decisions.plain(), query);
    }

    /// Decides on an aggregate under its default partition key, and adds the events.
    ///
    /// @param <S> the type of the state
    /// @param <E> the sealed interface of the events
    /// @return the state after the events
    public <S, E> S execute(
            TypedAggregates<S, E> aggregates,
            String stream,
            Function<S, ? extends List<? extends E>> decide) {
        return execute(aggregates, stream, "", decide);
    }

    /// Decides on an aggregate, and adds the events.
    ///
    /// @param <S> the type of the state
    /// @param <E> the sealed interface of the events
    /// @param partitionKey the partition key of the stream; empty for the default
    /// @return the state after the events
    public <S, E> S execute(
            TypedAggregates<S, E> aggregates,
            String stream,
            String partitionKey,
            Function<S, ? extends List<? extends E>> decide) {
        return transaction.execute(
                aggregates.plain(),
                stream,
                partitionKey,
                state -> aggregates.events().encodeAll(decide.apply(state)));
    }

    /// Decides on an aggregate under its default partition key, and adds the events and timers.
    ///
    /// @param <S> the type of the state
    /// @param <E> the sealed interface of the events
    /// @return the state after the events
    public <S, E> S executeWithTimers(
            TypedAggregates<S, E> aggregates, String stream, Function<S, Changes<E>> decide) {
        return executeWithTimers(aggregates, stream, "", decide);
    }

    /// Decides on an aggregate, and adds the events and timers. In a transaction over several
    /// partition keys, a key with timers must also get an event.
    ///
    /// @param <S> the type of the state
    /// @param <E> the sealed interface of the events
    /// @param partitionKey the partition key of the stream; empty for the default
    /// @return the state after the events
    public <S, E> S executeWithTimers(
            TypedAggregates<S, E> aggregates,
            String stream,
            String partitionKey,
            Function<S, Changes<E>> decide) {
        return transaction.executeWithTimers(
                aggregates.plain(),
                stream,
                partitionKey,
                state -> aggregates.events().encodeChanges(decide.apply(state)));
    }

    /// Adds fields to the metadata of all events and timers of this transaction. See
    /// [TypedAggregates#withMetadata].
    public void metadata(Map<String, String> fields) {
        transaction.metadata(fields);
    }
}
