package io.ridgeline.runtime.node.quarkus;

import io.ridgeline.runtime.node.service.NodeAssembly;
import io.ridgeline.runtime.node.service.NodeHealth;
import io.smallrye.health.api.HealthGroup;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;

/// The check for load balancers. It is not among the [HealthBeans], because SmallRye cannot list a
/// group that has a producer.
@Singleton
@HealthGroup("traffic")
final class TrafficCheck implements HealthCheck {
    private final NodeHealth health;

    TrafficCheck(NodeAssembly assembly) {
        health = assembly.health();
    }

    @Override
    public HealthCheckResponse call() {
        return health.traffic();
    }
}
