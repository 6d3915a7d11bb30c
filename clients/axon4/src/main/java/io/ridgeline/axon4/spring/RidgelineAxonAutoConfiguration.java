package io.ridgeline.axon4.spring;

import io.ridgeline.axon4.RidgelineEventStorageEngine;
import io.ridgeline.axon4.RidgelineEventStore;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.spring.RidgelineAutoConfiguration;
import org.axonframework.config.Configuration;
import org.axonframework.eventhandling.EventBus;
import org.axonframework.eventhandling.EventBusSpanFactory;
import org.axonframework.eventsourcing.eventstore.EventStorageEngine;
import org.axonframework.eventsourcing.eventstore.EventStore;
import org.axonframework.serialization.Serializer;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/// Replaces the event store that Axon would configure, unless the application defines its own or
/// `ridgeline.axon.enabled` is false. Tokens and sagas stay where they are.
@AutoConfiguration(
        after = RidgelineAutoConfiguration.class,
        beforeName = {
            "org.axonframework.springboot.autoconfig.AxonAutoConfiguration",
            "org.axonframework.springboot.autoconfig.AxonServerBusAutoConfiguration",
            "org.axonframework.springboot.autoconfig.JdbcAutoConfiguration",
            "org.axonframework.springboot.autoconfig.JpaEventStoreAutoConfiguration"
        })
@ConditionalOnClass(name = "org.axonframework.springboot.autoconfig.AxonAutoConfiguration")
@ConditionalOnProperty(name = "ridgeline.axon.enabled", matchIfMissing = true)
public final class RidgelineAxonAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(EventStorageEngine.class)
    RidgelineEventStorageEngine ridgelineEventStorageEngine(
            RidgelineClient client,
            Environment environment,
            Configuration axon,
            Serializer snapshotSerializer,
            @Qualifier("eventSerializer") Serializer eventSerializer) {
        RidgelineEventStorageEngine.Builder engine = RidgelineEventStorageEngine.builder(client);
        if (environment.getProperty("ridgeline.axon.allow-trimmed", Boolean.class, false)) {
            engine.allowTrimmed();
        }
        if (environment.getProperty("ridgeline.axon.allow-erased", Boolean.class, false)) {
            engine.allowErased();
        }
        if (environment.getProperty("ridgeline.axon.refuse-placeholders", Boolean.class, false)) {
            engine.refusePlaceholders();
        }
        return engine.context(
                        environment.getProperty(
                                "ridgeline.axon.context",
                                RidgelineEventStorageEngine.DEFAULT_CONTEXT))
                .eventSerializer(eventSerializer)
                .snapshotSerializer(snapshotSerializer)
                .upcasterChain(axon.upcasterChain())
                .snapshotFilter(axon.snapshotFilter())
                .build();
    }

    /// Has the names of Axon's own bean, which the settings of processors refer to.
    @Bean({"eventBus", "eventStore"})
    @ConditionalOnBean(RidgelineEventStorageEngine.class)
    @ConditionalOnMissingBean(EventBus.class)
    RidgelineEventStore eventStore(RidgelineEventStorageEngine engine, Configuration axon) {
        return new RidgelineEventStore(
                engine,
                axon.messageMonitor(EventStore.class, "eventStore"),
                axon.getComponent(EventBusSpanFactory.class));
    }
}
