package io.ridgeline.runtime.monitoring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.ridgeline.runtime.remote.RemoteNode;
import io.smallrye.faulttolerance.api.CircuitBreakerState;
import java.util.Locale;

/// Registers metrics for the requests to another node. They are per node and not per partition, to
/// keep their number small; the log names the partitions.
final class RemoteNodeMeters {
    private RemoteNodeMeters() {}

    static void register(RemoteNode target, MeterRegistry registry) {
        Tags node = Tags.of("node", target.node().name());
        for (RemoteNode.Kind kind : RemoteNode.Kind.values()) {
            for (RemoteNode.Outcome outcome : RemoteNode.Outcome.values()) {
                FunctionCounter.builder(
                                "ridgeline.remote.requests",
                                target,
                                each -> each.count(kind, outcome))
                        .description("Requests sent on to another node, and how they ended")
                        .tags(node.and("kind", lower(kind), "outcome", lower(outcome)))
                        .register(registry);
            }
        }
        Gauge.builder("ridgeline.remote.pending", target, RemoteNode::pendingAppends)
                .description("Appends that another node was sent and has not answered")
                .tags(node)
                .strongReference(true)
                .register(registry);
        for (CircuitBreakerState state : CircuitBreakerState.values()) {
            Gauge.builder("ridgeline.remote.circuits", target, each -> each.circuits(state))
                    .description("Circuit breakers to another node, one a partition, by state")
                    .tags(node.and("state", lower(state)))
                    .strongReference(true)
                    .register(registry);
        }
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
