package io.ridgeline.spring;

import io.ridgeline.adapter.GroupHealth;
import io.ridgeline.adapter.GroupMembers;
import io.ridgeline.adapter.HealthReport;
import io.ridgeline.adapter.ProjectionHealth;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import java.util.Map;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;

/// Adds the health indicator `ridgeline`, which is up while a node answers and is ready, all
/// members of consumer groups are connected, and all projections can answer queries. The indicator
/// `ridgelineGroups` has the status `DEGRADED` while a group is stopped or has parked streams. By
/// default, Spring leaves such a status out of the application's own, which load balancers probe.
@AutoConfiguration(after = RidgelineAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnBean(RidgelineClient.class)
public final class RidgelineHealthAutoConfiguration {
    /// Kubernetes gives a probe one second by default.
    private static final Duration GROUPS_WAIT_MAX = Duration.ofMillis(500);

    /// A fallback, so that the injection of a single indicator by type gets the other one.
    @Bean
    @Fallback
    @ConditionalOnEnabledHealthIndicator("ridgeline-groups")
    @ConditionalOnProperty(name = "management.health.ridgeline.enabled", matchIfMissing = true)
    @ConditionalOnMissingBean(name = "ridgelineGroupsHealthIndicator")
    HealthIndicator ridgelineGroupsHealthIndicator(ObjectProvider<RidgelineClient> clients) {
        return new BoundedHealthIndicator(() -> healthOfGroups(clients), GROUPS_WAIT_MAX);
    }

    private static Health healthOfGroups(ObjectProvider<RidgelineClient> clients) {
        HealthReport report =
                clients.stream()
                        .map(GroupHealth::of)
                        .reduce(new HealthReport(true, Map.of()), HealthReport::and);
        return (report.up() ? Health.up() : Health.status("DEGRADED"))
                .withDetails(report.details())
                .build();
    }

    @Bean
    @ConditionalOnSingleCandidate(RidgelineClient.class)
    @ConditionalOnEnabledHealthIndicator("ridgeline")
    @ConditionalOnMissingBean(name = "ridgelineHealthIndicator")
    HealthIndicator ridgelineHealthIndicator(
            RidgelineClient client, ObjectProvider<GroupMembers> members) {
        return () -> {
            HealthReport report =
                    members.getIfAvailable(GroupMembers::new)
                            .addTo(HealthReport.of(client))
                            .and(ProjectionHealth.readiness(client));
            return (report.up() ? Health.up() : Health.down())
                    .withDetails(report.details())
                    .build();
        };
    }
}
