package io.ridgeline.runtime.node.quarkus;

import grpc.health.v1.HealthOuterClass.HealthCheckResponse.ServingStatus;
import io.quarkus.grpc.runtime.health.GrpcHealthStorage;
import io.quarkus.runtime.StartupEvent;
import io.ridgeline.runtime.node.service.NodeAssembly;
import io.ridgeline.runtime.node.service.NodeHealth;
import io.smallrye.health.api.Wellness;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.interceptor.Interceptor;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;
import org.eclipse.microprofile.health.Startup;

/// Hands the checks of [NodeHealth] to SmallRye Health, and to the health service of gRPC.
@Singleton
final class HealthBeans {
    private final NodeHealth health;

    HealthBeans(NodeAssembly assembly) {
        health = assembly.health();
    }

    /// Runs before the node recovers its data. Quarkus has marked all services as serving by then.
    void onStart(
            @Observes @Priority(Interceptor.Priority.APPLICATION) StartupEvent event,
            GrpcHealthStorage grpc) {
        health.reportTraffic(isWanted -> {
            ServingStatus status = isWanted ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
            grpc.getStatuses()
                    .forEach((service, old) -> {
                        if (old != status) {
                            grpc.setStatus(service, status);
                        }
                    });
        });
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

    /// Programs may expect this name. A node whose gRPC server does not listen does not start.
    @Produces
    @Singleton
    @Readiness
    HealthCheck grpcServer() {
        return () -> HealthCheckResponse.up("gRPC Server");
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
