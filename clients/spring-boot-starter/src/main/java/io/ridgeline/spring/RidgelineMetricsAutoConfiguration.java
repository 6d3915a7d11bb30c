package io.ridgeline.spring;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.micrometer.ClientMetrics;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;

/// Provides the [ClientMetrics], which Spring Boot binds to its registry.
@AutoConfiguration(after = RidgelineAutoConfiguration.class)
@ConditionalOnClass(MeterBinder.class)
@ConditionalOnSingleCandidate(RidgelineClient.class)
public final class RidgelineMetricsAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    ClientMetrics ridgelineClientMetrics(RidgelineClient client) {
        return new ClientMetrics(client);
    }
}
