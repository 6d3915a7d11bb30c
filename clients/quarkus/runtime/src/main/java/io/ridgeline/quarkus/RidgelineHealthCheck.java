package io.ridgeline.quarkus;

import io.ridgeline.adapter.HealthReport;
import io.ridgeline.adapter.ProjectionHealth;
import io.ridgeline.client.RidgelineClient;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.eclipse.microprofile.health.Readiness;

/// The readiness check `Ridgeline`, which is up while a node answers and is ready, all members of
/// consumer groups are connected, and all projections can answer queries.
@Readiness
@Singleton
public final class RidgelineHealthCheck implements HealthCheck {
    private final RidgelineClient client;
    private final GroupLifecycle groups;

    RidgelineHealthCheck(RidgelineClient client, GroupLifecycle groups) {
        this.groups = groups;
        this.client = client;
    }

    @Override
    public HealthCheckResponse call() {
        HealthReport report =
                groups.addTo(HealthReport.of(client)).and(ProjectionHealth.readiness(client));
        HealthCheckResponseBuilder response =
                HealthCheckResponse.named("Ridgeline").status(report.up());
        report.details().forEach(response::withData);
        return response.build();
    }
}
