package io.ridgeline.quarkus;

import io.ridgeline.adapter.GroupHealth;
import io.ridgeline.adapter.HealthReport;
import io.ridgeline.client.RidgelineClient;
import io.smallrye.health.api.HealthGroup;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;

/// The check `Ridgeline groups`, which is down while a consumer group is stopped or has parked
/// streams. It is only in the health group `ridgeline`, so no probe of the application includes it.
@HealthGroup("ridgeline")
@Singleton
public final class RidgelineGroupsHealthCheck implements HealthCheck {
    private final RidgelineClient client;

    RidgelineGroupsHealthCheck(RidgelineClient client) {
        this.client = client;
    }

    @Override
    public HealthCheckResponse call() {
        HealthReport report = GroupHealth.of(client);
        HealthCheckResponseBuilder response =
                HealthCheckResponse.named("Ridgeline groups").status(report.up());
        report.details().forEach(response::withData);
        return response.build();
    }
}
