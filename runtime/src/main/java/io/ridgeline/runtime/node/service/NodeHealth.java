package io.ridgeline.runtime.node.service;

import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.runtime.monitoring.NodeMonitor;
import io.ridgeline.runtime.node.Node;
import io.smallrye.health.api.Wellness;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.stream.Collectors;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Liveness;
import org.eclipse.microprofile.health.Readiness;
import org.eclipse.microprofile.health.Startup;

/// The health checks of a node.
///
/// Orchestrators use startup (the data is recovered), readiness (see [Node#isReady]) and liveness
/// (false if only a restart helps). Wellness is for people and alerts: it lists the findings of the
/// [NodeMonitor], and is false if one is critical.
@Singleton
final class NodeHealth {

    private final Node node;

    NodeHealth(Node node) {
        this.node = node;
    }

    @Produces
    @Singleton
    @Startup
    HealthCheck started() {
        return () -> response("recovered", node.hasStarted());
    }

    @Produces
    @Singleton
    @Readiness
    HealthCheck ready() {
        return () -> response("coordinated", node.isReady());
    }

    @Produces
    @Singleton
    @Liveness
    HealthCheck live() {
        return () -> response("buckets", node.isAlive());
    }

    @Produces
    @Singleton
    @Wellness
    HealthCheck well(NodeMonitor monitor) {
        return () -> {
            List<HealthFinding> findings =
                    monitor.details().map(NodeDetails::getFindingsList).orElse(List.of());
            HealthCheckResponseBuilder response =
                    HealthCheckResponse.named("findings")
                            .status(findings.stream().noneMatch(HealthFinding::getCritical));
            findings.stream()
                    .collect(
                            Collectors.groupingBy(
                                    HealthFinding::getCode,
                                    Collectors.mapping(
                                            each ->
                                                    "%s: %s. %s"
                                                            .formatted(
                                                                    each.getNode(),
                                                                    each.getMessage(),
                                                                    each.getNextStep()),
                                            Collectors.joining(" "))))
                    .forEach(response::withData);
            return response.build();
        };
    }

    private static HealthCheckResponse response(String name, boolean up) {
        return HealthCheckResponse.named(name).status(up).build();
    }
}
