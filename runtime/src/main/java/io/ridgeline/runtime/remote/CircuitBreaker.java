package io.ridgeline.runtime.remote;

import io.ridgeline.runtime.config.RidgelineConfig.FaultTolerance;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.smallrye.faulttolerance.api.CircuitBreakerState;
import io.smallrye.faulttolerance.api.Guard;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// The circuit breaker for requests of one partition to another node. Thread-safe; requests run on
/// the calling thread.
///
/// Closed, it lets requests through and watches their outcomes. If too many are not answered, it
/// opens and refuses requests at once. After a delay it is half-open: it lets a few requests
/// through, whose outcomes decide whether it closes. Any response counts as an answer, even a
/// refusal.
final class CircuitBreaker {
    /// The number of test requests that must be answered to close the circuit.
    private static final int PROBES = 1;

    /// Another node may take over the partition while the circuit breaker is open. Clients should
    /// therefore try again sooner than after the whole delay.
    private static final long RETRY_AFTER_MILLIS_MAX = 200;

    private final CircuitLog log;
    private final PartitionId partition;
    private final long delayNanos;
    private final Guard guard;
    private volatile CircuitBreakerState state = CircuitBreakerState.CLOSED;
    private volatile long openedNanos;

    CircuitBreaker(NodeId node, PartitionId partition, FaultTolerance settings, CircuitLog log) {
        this.log = log;
        this.partition = partition;
        delayNanos = settings.circuit().delay().toNanos();
        guard =
                Guards.direct()
                        .withDescription("node " + node + ", partition " + partition)
                        .withCircuitBreaker()
                        .failOn(NoAnswerException.class)
                        .requestVolumeThreshold(settings.circuit().requests())
                        .failureRatio(settings.circuit().failureRatio())
                        .delay(settings.circuit().delay().toMillis(), ChronoUnit.MILLIS)
                        .successThreshold(PROBES)
                        .onStateChange(this::onStateChange)
                        .done()
                        .build();
    }

    /// Sends a request, or fails with
    /// [org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException].
    ///
    /// @param request called before this method returns if the circuit breaker allows it
    @SuppressWarnings("unchecked")
    <T> CompletionStage<T> call(Supplier<CompletionStage<T>> request) {
        return guard.get(request::get, CompletionStage.class);
    }

    CircuitBreakerState state() {
        return state;
    }

    /// {@return the time after which a refused client should try again}
    long retryAfterMillis() {
        long left = openedNanos + delayNanos - System.nanoTime();
        long millis = TimeUnit.NANOSECONDS.toMillis(left);
        return Math.clamp(millis, 1, RETRY_AFTER_MILLIS_MAX);
    }

    private void onStateChange(CircuitBreakerState next) {
        if (next == CircuitBreakerState.OPEN) {
            openedNanos = System.nanoTime();
        }
        CircuitBreakerState before = state;
        state = next;
        // Logs only the first opening and the closing, and not each failed test in between.
        if (next == CircuitBreakerState.OPEN && before == CircuitBreakerState.CLOSED) {
            log.onOpened(partition);
        } else if (next == CircuitBreakerState.CLOSED) {
            log.onClosed(partition);
        }
    }
}
