package io.ridgeline.axon5;

import io.ridgeline.adapter.Appends;
import io.ridgeline.client.Append;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.Position;
import io.ridgeline.client.QueryConflictException;
import io.ridgeline.client.RidgelineException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.axonframework.eventsourcing.eventstore.AppendEventsTransactionRejectedException;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.EventStorageEngine;
import org.axonframework.eventsourcing.eventstore.GlobalIndexConsistencyMarker;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.jspecify.annotations.Nullable;

/// An append that is sent when its unit of work commits. The methods without a [ProcessingContext]
/// are those of Axon 5.1. The result type is `Object`, since the compiler cannot generate a bridge
/// method for that version.
final class Transaction implements EventStorageEngine.AppendTransaction<Object> {
    private final Append append;
    private final KeyOffsets offsets;
    private final AtomicBoolean finished = new AtomicBoolean();

    Transaction(Append append, KeyOffsets offsets) {
        this.append = append;
        this.offsets = offsets;
    }

    public CompletableFuture<Object> commit() {
        if (finished.getAndSet(true)) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("already committed or rolled back"));
        }
        if (append.events().isEmpty()) {
            return CompletableFuture.completedFuture(ConsistencyMarker.ORIGIN);
        }
        try {
            return CompletableFuture.completedFuture(markerAfter(Appends.send(append).position()));
        } catch (RidgelineException e) {
            // In both cases, the remedy is to source again and to decide anew.
            boolean isRejected =
                    e instanceof QueryConflictException
                            || (e.code() == ErrorCode.CONDITION_TOO_WIDE
                                    && e.outcome() == Outcome.NOTHING_HAPPENED);
            return CompletableFuture.failedFuture(
                    isRejected ? new AppendEventsTransactionRejectedException(e.getMessage()) : e);
        }
    }

    private ConsistencyMarker markerAfter(Position committed) {
        try {
            return new GlobalIndexConsistencyMarker(offsets.after(committed));
        } catch (RidgelineException e) {
            // The events are stored, so the commit must succeed. This marker hides no conflict.
            return ConsistencyMarker.ORIGIN;
        }
    }

    @Override
    public CompletableFuture<Object> commit(@Nullable ProcessingContext context) {
        return commit();
    }

    public void rollback() {
        finished.set(true);
    }

    @Override
    public void rollback(@Nullable ProcessingContext context) {
        rollback();
    }

    public CompletableFuture<ConsistencyMarker> afterCommit(Object marker) {
        return CompletableFuture.completedFuture((ConsistencyMarker) marker);
    }

    @Override
    public CompletableFuture<ConsistencyMarker> afterCommit(
            Object marker, @Nullable ProcessingContext context) {
        return afterCommit(marker);
    }
}
