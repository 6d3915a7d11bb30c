package io.ridgeline.runtime.remote;

import io.ridgeline.runtime.config.RidgelineConfig.FaultTolerance;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.smallrye.faulttolerance.api.CircuitBreakerState;
import io.smallrye.faulttolerance.api.Guard;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.eclipse.microprofile.faulttolerance.exceptions.BulkheadException;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;
import org.jspecify.annotations.Nullable;

/// The fault tolerance for requests to another node: a circuit breaker for each partition, and
/// limits for unanswered requests. Thread-safe.
public final class RemoteNode {
    private final NodeId node;
    private final FaultTolerance settings;
    private final CircuitLog log;
    private final Map<PartitionId, CircuitBreaker> circuits = new ConcurrentHashMap<>();
    private final Map<Ended, LongAdder> counts = new ConcurrentHashMap<>();

    /// The library's bulkhead lets at least one request wait. The next append of the same call
    /// would then overtake it.
    private final Semaphore appends;

    private final Guard readIndexes;

    /// A kind of request.
    public enum Kind {
        /// A forwarded append.
        APPEND,
        /// A request for the bound of a linearizable read.
        BOUND
    }

    /// The outcome of a request.
    public enum Outcome {
        /// The node answered, possibly with a refusal.
        ANSWERED,
        /// The node did not answer in time, or is not connected.
        FAILED,
        /// The request was not sent, because the circuit breaker is open.
        CIRCUIT_OPEN,
        /// The request was not sent, because too many others are unanswered.
        OVERLOADED
    }

    private record Ended(Kind kind, Outcome outcome) {}

    RemoteNode(NodeId node, FaultTolerance settings) {
        this.node = node;
        this.settings = settings;
        log = new CircuitLog(node);
        appends = new Semaphore(settings.appends());
        readIndexes =
                Guards.direct()
                        .withDescription("read indexes at node " + node)
                        .withBulkhead()
                        .limit(settings.bounds())
                        .queueSize(settings.bounds())
                        .done()
                        .build();
    }

    /// {@return the name of the node}
    public NodeId node() {
        return node;
    }

    /// {@return the number of requests of a kind with an outcome}
    public long count(Kind kind, Outcome outcome) {
        return counter(kind, outcome).sum();
    }

    /// {@return the number of forwarded appends that the node has not answered}
    public int pendingAppends() {
        return settings.appends() - appends.availablePermits();
    }

    /// {@return the number of circuit breakers in a state}
    public long circuits(CircuitBreakerState state) {
        return circuits.values().stream().filter(each -> each.state() == state).count();
    }

    CircuitBreaker circuit(PartitionId partition) {
        CircuitBreaker known = circuits.get(partition);
        return known != null
                ? known
                : circuits.computeIfAbsent(
                        partition, id -> new CircuitBreaker(node, id, settings, log));
    }

    /// {@return the time after which a client should try again whose request the circuit breaker
    /// refused}
    public long retryAfterMillis(PartitionId partition) {
        return circuit(partition).retryAfterMillis();
    }

    boolean tryAcquireAppend() {
        return appends.tryAcquire();
    }

    void releaseAppend() {
        appends.release();
    }

    /// Requests the read index of a partition that this node coordinates. The engine limits the
    /// time for the answer.
    ///
    /// The stage fails with [NoAnswerException], [CircuitBreakerOpenException] or
    /// [BulkheadException].
    @SuppressWarnings("unchecked")
    public <T> CompletionStage<T> requestReadIndex(
            PartitionId partition, Supplier<CompletionStage<T>> request) {
        CircuitBreaker circuit = circuit(partition);
        CompletionStage<T> answer =
                readIndexes.get(() -> circuit.call(request), CompletionStage.class);
        CompletionStage<T> _ =
                answer.whenComplete((_, failure) -> recordOutcome(Kind.BOUND, outcome(failure)));
        return answer;
    }

    private static Outcome outcome(@Nullable Throwable failure) {
        return switch (failure) {
            case null -> Outcome.ANSWERED;
            case CircuitBreakerOpenException _ -> Outcome.CIRCUIT_OPEN;
            case BulkheadException _ -> Outcome.OVERLOADED;
            default -> Outcome.FAILED;
        };
    }

    void recordOutcome(Kind kind, Outcome outcome) {
        counter(kind, outcome).increment();
    }

    private LongAdder counter(Kind kind, Outcome outcome) {
        return counts.computeIfAbsent(new Ended(kind, outcome), _ -> new LongAdder());
    }
}
