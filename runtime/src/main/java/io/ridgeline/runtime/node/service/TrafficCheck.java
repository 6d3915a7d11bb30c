package io.ridgeline.runtime.node.service;

import io.ridgeline.runtime.node.Node;
import io.smallrye.health.api.HealthGroup;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;

/// The check for load balancers. It is false unless the node is ready, and while callers should
/// avoid it.
///
/// It is not among those of [NodeHealth], because SmallRye cannot list a group that has a producer.
@Singleton
@HealthGroup("traffic")
final class TrafficCheck implements HealthCheck {
    private final Node node;

    TrafficCheck(Node node) {
        this.node = node;
    }

    @Override
    public HealthCheckResponse call() {
        return HealthCheckResponse.named("preferred")
                .status(node.isReady() && !node.features().health().isAvoided())
                .build();
    }
}
