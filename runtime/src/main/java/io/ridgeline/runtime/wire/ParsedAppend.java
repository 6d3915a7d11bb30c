package io.ridgeline.runtime.wire;

import io.ridgeline.engine.AppendCondition;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.spi.event.Transaction;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An append request after parsing. Either the transaction or the refusal is set.
///
/// @param transaction the encoded transaction; null if the request is refused
/// @param conditions all of them must hold
/// @param positionCluster the cluster that the positions of the conditions are from; null if none
///   is named
/// @param timeoutMillis the timeout of the client, or else the configured one
/// @param bytes the memory that the append uses while it is queued
/// @param traceparent the trace context; empty if there is none
/// @param refusal the reason why the request is invalid; null if it is valid
public record ParsedAppend(
        @Nullable Transaction transaction,
        List<AppendCondition> conditions,
        @Nullable UUID positionCluster,
        long timeoutMillis,
        int bytes,
        String traceparent,
        @Nullable Refusal refusal) {

    static ParsedAppend refused(Refusal refusal, int bytes) {
        return new ParsedAppend(null, List.of(), null, 0, bytes, "", refusal);
    }
}
