package io.ridgeline.spring;

import io.ridgeline.adapter.ApplicationModels;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.Transactions;
import io.ridgeline.client.typed.TypedClient;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.context.annotation.Bean;
import org.springframework.util.ClassUtils;

/// Provides the [io.ridgeline.adapter.projection.ReadModels], and runs the projections. The
/// application's readiness state refuses traffic until they have caught up.
@AutoConfiguration(
        after = RidgelineAutoConfiguration.class,
        beforeName =
                "org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration")
public final class RidgelineProjectionAutoConfiguration {
    private static final String JDBC = "org.springframework.jdbc.datasource.DataSourceUtils";

    @Bean
    ApplicationModels ridgelineReadModels(BeanFactory beans) {
        return new ApplicationModels(
                () -> beans.getBean(RidgelineClient.class),
                () -> beans.getBean(TypedClient.class),
                () -> transactions(beans));
    }

    private static Transactions transactions(BeanFactory beans) {
        Transactions own = beans.getBeanProvider(Transactions.class).getIfAvailable();
        if (own != null) {
            return own;
        } else if (!ClassUtils.isPresent(
                JDBC, RidgelineProjectionAutoConfiguration.class.getClassLoader())) {
            throw new IllegalStateException(
                    "projections need a database; add the dependency spring-boot-starter-jdbc or spring-boot-starter-data-jpa, and a driver");
        }
        return SpringTransactions.of(beans);
    }

    @Bean
    ProjectionLifecycle ridgelineProjectionLifecycle(
            ConfigurableListableBeanFactory beans, ApplicationModels models) {
        return new ProjectionLifecycle(beans, models);
    }

    @Bean
    @ConditionalOnClass(name = JDBC)
    @ConditionalOnMissingBean(ApplicationAvailability.class)
    ApplicationAvailabilityBean applicationAvailability(ApplicationModels models) {
        return new ProjectionAvailability(models);
    }
}
