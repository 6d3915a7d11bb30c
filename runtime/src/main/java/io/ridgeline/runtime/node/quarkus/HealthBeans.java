package io.ridgeline.runtime.node.quarkus;

import io.ridgeline.runtime.node.service.NodeAssembly;
import io.ridgeline.runtime.node.service.NodeHealth;
import io.smallrye.health.api.Wellness;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;
import org.eclipse.microprofile.health.Startup;

/// Hands the checks of [NodeHealth] to SmallRye Health.
@Singleton
final class HealthBeans {
    private final NodeHealth health;

    HealthBeans(NodeAssembly assembly) {
        health = assembly.health();
    }

    @Produces
    @Singleton
    @Startup
    HealthCheck started() {
        return health::started;
    }

    @Produces
    @Singleton
    @Readiness
    HealthCheck ready() {
        return health::ready;
    }

    @Produces
    @Singleton
    @Liveness
    HealthCheck live() {
        return health::live;
    }

    @Produces
    @Singleton
    @Wellness
    HealthCheck well() {
        return health::well;
    }
}
