package io.ridgeline.spring;

import io.ridgeline.adapter.GroupMembers;
import io.ridgeline.adapter.HealthReport;
import io.ridgeline.client.RidgelineClient;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;

/// Adds the health indicator `ridgeline`, which is up while a node answers and is ready, and all
/// members of consumer groups are connected.
@AutoConfiguration(after = RidgelineAutoConfiguration.class)
@ConditionalOnClass(HealthIndicator.class)
@ConditionalOnSingleCandidate(RidgelineClient.class)
public final class RidgelineHealthAutoConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("ridgeline")
    @ConditionalOnMissingBean(name = "ridgelineHealthIndicator")
    HealthIndicator ridgelineHealthIndicator(
            RidgelineClient client, ObjectProvider<GroupMembers> members) {
        return () -> {
            HealthReport report =
                    members.getIfAvailable(GroupMembers::new).addTo(HealthReport.of(client));
            return (report.up() ? Health.up() : Health.down())
                    .withDetails(report.details())
                    .build();
        };
    }
}
