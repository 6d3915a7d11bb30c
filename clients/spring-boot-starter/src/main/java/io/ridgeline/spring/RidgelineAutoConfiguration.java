package io.ridgeline.spring;

import io.ridgeline.adapter.ApplicationProcesses;
import io.ridgeline.adapter.ClientSettings;
import io.ridgeline.adapter.GroupMembers;
import io.ridgeline.adapter.local.LocalRidgeline;
import io.ridgeline.client.MetadataProvider;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.TypedClient;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/// Provides a [RidgelineClient] and a [TypedClient], unless the application has its own, and runs
/// the handlers of consumer groups and the processes. With `ridgeline.local.enabled`, it also
/// starts a node, which ends with the application context.
@AutoConfiguration
@EnableConfigurationProperties(RidgelineProperties.class)
public final class RidgelineAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean({LocalRidgeline.class, RidgelineConnectionDetails.class})
    @ConditionalOnProperty("ridgeline.local.enabled")
    LocalRidgeline localRidgeline(RidgelineProperties properties) {
        RidgelineProperties.Local local = properties.local();
        return LocalRidgeline.builder()
                .command(local.command())
                .folder(local.folder())
                .settings(local.settings())
                .start();
    }

    @Bean
    @ConditionalOnMissingBean
    RidgelineConnectionDetails ridgelineConnectionDetails(
            RidgelineProperties properties, Optional<LocalRidgeline> local) {
        return local.isPresent() ? local.get()::servers : new ConfiguredDetails(properties);
    }

    @Bean
    @ConditionalOnMissingBean
    RidgelineClient ridgelineClient(
            RidgelineProperties properties,
            RidgelineConnectionDetails details,
            ObjectProvider<RidgelineClientCustomizer> customizers) {
        RidgelineProperties.Tls tls = details.tls();
        RidgelineClient.Builder builder =
                new ClientSettings(
                                details.servers(),
                                properties.timeout(),
                                properties.readTimeout(),
                                details.token(),
                                new ClientSettings.Tls(
                                        tls.enabled(), tls.ca(), tls.certificate(), tls.key()))
                        .toBuilder();
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.build();
    }

    @Bean
    @ConditionalOnProperty("ridgeline.correlate")
    RidgelineClientCustomizer ridgelineCorrelation() {
        return RidgelineClient.Builder::correlate;
    }

    /// Runs first, so that the application's own customizers can replace the provider.
    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    RidgelineClientCustomizer ridgelineMetadata(
            ObjectProvider<MetadataProvider> providers, Environment environment) {
        return builder -> {
            providers.ifAvailable(builder::metadata);
            Binder.get(environment)
                    .bind("ridgeline.propagate", String[].class)
                    .ifBound(builder::propagate);
        };
    }

    /// Lazy, so that an application without typed events needs no Jackson.
    @Bean
    @Lazy
    @ConditionalOnMissingBean
    TypedClient ridgelineTypedClient(BeanFactory beans, ObjectProvider<EventTypes<?>> declared) {
        return TypedClient.of(
                beans.getBean(RidgelineClient.class),
                ApplicationMapping.of(beans),
                declared.stream().toList());
    }

    @Bean
    GroupMembers ridgelineGroupMembers() {
        return new GroupMembers();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static HandlerFinder ridgelineHandlerFinder(ConfigurableListableBeanFactory beans) {
        return new HandlerFinder(beans);
    }

    @Bean
    GroupLifecycle ridgelineGroupLifecycle(
            ConfigurableListableBeanFactory beans, HandlerFinder finder, GroupMembers members) {
        return new GroupLifecycle(beans, finder, members);
    }

    @Bean
    ApplicationProcesses ridgelineProcesses(BeanFactory beans) {
        return new ApplicationProcesses(
                () -> beans.getBean(RidgelineClient.class), () -> beans.getBean(TypedClient.class));
    }

    @Bean
    ProcessLifecycle ridgelineProcessLifecycle(
            ConfigurableListableBeanFactory beans, ApplicationProcesses processes) {
        return new ProcessLifecycle(beans, processes);
    }

    private record ConfiguredDetails(RidgelineProperties properties)
            implements RidgelineConnectionDetails {
        @Override
        public String servers() {
            return String.join(",", properties.servers());
        }

        @Override
        public @Nullable String token() {
            return properties.token();
        }

        @Override
        public RidgelineProperties.Tls tls() {
            return properties.tls();
        }
    }
}
