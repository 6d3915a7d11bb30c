package io.ridgeline.runtime.remote;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.remote.RemoteNode.Kind;
import io.ridgeline.runtime.remote.RemoteNode.Outcome;
import io.ridgeline.spi.PartitionId;
import io.smallrye.faulttolerance.api.CircuitBreakerState;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// An append that is forwarded to another node. The engine sends it and receives the answer; this
/// class applies the circuit breaker and the limit for unanswered appends.
public final class ForwardedAppend {
    private static final long RETRY_AFTER_MILLIS = 50;

    private final RemoteNode target;
    private final PartitionId partition;
    private final CircuitBreaker circuit;

    /// Whether the outcome counts for the circuit breaker. It does not if the client allows less
    /// time than is configured: an impatient client must not open the circuit for all others.
    private final boolean countsForCircuit;

    private final CompletableFuture<AppendResult> answer = new CompletableFuture<>();

    ForwardedAppend(RemoteNode target, PartitionId partition, boolean countsForCircuit) {
        this.target = target;
        this.partition = partition;
        this.countsForCircuit = countsForCircuit;
        circuit = target.circuit(partition);
    }

    /// Asks for permission to forward the append. If it is granted, [#onResult] must be called.
    ///
    /// @return the reason for a refusal; null if the append may be forwarded
    public @Nullable Refusal admit(Addresses addresses) {
        if (!target.tryAcquireAppend()) {
            target.recordOutcome(Kind.APPEND, Outcome.OVERLOADED);
            return Refusal.overloaded("ridgeline.fault-tolerance.appends", RETRY_AFTER_MILLIS)
                    .in(partition);
        }
        // The answer cannot exist yet, so a completed stage means that the circuit breaker refused.
        boolean isAdmitted =
                countsForCircuit
                        ? !circuit.call(() -> answer).toCompletableFuture().isDone()
                        : circuit.state() != CircuitBreakerState.OPEN;
        if (isAdmitted) {
            return null;
        }
        target.releaseAppend();
        target.recordOutcome(Kind.APPEND, Outcome.CIRCUIT_OPEN);
        return PartitionRefusals.circuitOpen(
                partition, target.node(), circuit.retryAfterMillis(), addresses);
    }

    /// Reports the answer of the engine.
    public void onResult(AppendResult result) {
        target.releaseAppend();
        boolean answered = isAnswer(result);
        target.recordOutcome(Kind.APPEND, answered ? Outcome.ANSWERED : Outcome.FAILED);
        if (answered) {
            answer.complete(result);
        } else {
            answer.completeExceptionally(new NoAnswerException(target.node()));
        }
    }

    private boolean isAnswer(AppendResult result) {
        if (result instanceof AppendResult.Indeterminate unknown) {
            return unknown.cause() != Cause.TIMEOUT && unknown.cause() != Cause.CONNECTION_LOST;
        }
        // The engine itself gives this result if it cannot reach the node. No node says it of
        // itself.
        return !(result instanceof AppendResult.NotCoordinator not
                && target.node().equals(not.coordinator()));
    }
}
