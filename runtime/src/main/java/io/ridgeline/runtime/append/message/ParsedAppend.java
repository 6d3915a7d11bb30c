package io.ridgeline.runtime.append.message;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.spi.event.Transaction;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An append request after parsing. Either the transaction or the refusal is set.
///
/// @param transaction the encoded transaction; null if the request is refused
/// @param isKeyGiven false if the request has left the partition key to its default
/// @param conditions all of them must hold
/// @param positionCluster the cluster that the positions of the conditions are from; null if none
///   is named
/// @param timeoutMillis the timeout of the client, or else the configured one
/// @param bytes the memory that the append uses while it is queued
/// @param trace its trace context
/// @param afterOrdinal the ordinal that the commit time must exceed; 0 for none
/// @param refusal the reason why the request is invalid; null if it is valid
/// @param mismatch the error that replaces a version conflict, if an event does not match its
///   schema
public record ParsedAppend(
        @Nullable Transaction transaction,
        boolean isKeyGiven,
        List<AppendCondition> conditions,
        @Nullable UUID positionCluster,
        long timeoutMillis,
        int bytes,
        TraceHeaders trace,
        long afterOrdinal,
        @Nullable Refusal refusal,
        @Nullable Refusal mismatch) {

    static ParsedAppend refused(Refusal refusal, int bytes) {
        return new ParsedAppend(
                null, true, List.of(), null, 0, bytes, TraceHeaders.NONE, 0, refusal, null);
    }

    /// {@return this append as a refused one; unchanged if it is refused already}
    public ParsedAppend refusedWith(Refusal reason) {
        return refusal == null ? refused(reason, bytes) : this;
    }

    /// {@return this append with another form of its transaction}
    public ParsedAppend with(Transaction other) {
        return new ParsedAppend(
                other,
                isKeyGiven,
                conditions,
                positionCluster,
                timeoutMillis,
                bytes,
                trace,
                afterOrdinal,
                refusal,
                mismatch);
    }

    /// {@return this append with a mismatch, and with a single condition that never holds}
    public ParsedAppend withMismatch(Refusal reason, AppendCondition impossible) {
        return new ParsedAppend(
                transaction,
                isKeyGiven,
                List.of(impossible),
                positionCluster,
                timeoutMillis,
                bytes,
                trace,
                afterOrdinal,
                null,
                reason);
    }
}
