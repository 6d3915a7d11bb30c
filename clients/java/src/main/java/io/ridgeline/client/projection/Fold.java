package io.ridgeline.client.projection;

import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A read model with one state for each stream, which needs no SQL. Thread-safe.
///
/// If some events of a stream are erased or skipped, it deletes the state, [reports
/// that][#lostStreams], and passes over the stream's later events, unless it [allows
/// that][ProjectionBuilder#allowErased]. It does the same after an erasure in a trimmed stream. A
/// wholly erased stream begins again with the initial state.
///
/// The states are JSON in the table `states`, with the columns `stream`, `partition_key`, `version`
/// and `state`.
///
/// @param <S> the type of the state
public final class Fold<S> extends ReadModel {
    private final FoldHandler<S, ?> handler;

    Fold(
            RidgelineClient client,
            Transactions transactions,
            Definition definition,
            FoldHandler<S, ?> handler) {
        super(client, transactions, definition);
        this.handler = handler;
    }

    /// {@return the state of a stream whose partition key is its name; empty if it has none}
    public Optional<S> get(String stream) {
        return get(stream, "");
    }

    /// {@return the state of a stream; empty if it has none}
    ///
    /// @param partitionKey the partition key of the stream; empty if it is the stream's name
    public Optional<S> get(String stream, String partitionKey) {
        StreamId id = new StreamId(stream, partitionKey.isEmpty() ? stream : partitionKey);
        return query(
                        "SELECT state FROM states WHERE id = ?",
                        row -> handler.decode(row.getString(1)),
                        id.digest())
                .stream()
                .findFirst();
    }

    /// {@return the streams that have no state, because some of their events are missing}
    public List<Source.OneStream> lostStreams() {
        return read(FoldHandler::lostStreams);
    }

    @Override
    public synchronized Fold<S> start() {
        super.start();
        return this;
    }

    @Override
    public Fold<S> after(Position write) {
        super.after(write);
        return this;
    }

    @Override
    public Fold<S> after(Position write, Duration timeout) {
        super.after(write, timeout);
        return this;
    }
}
