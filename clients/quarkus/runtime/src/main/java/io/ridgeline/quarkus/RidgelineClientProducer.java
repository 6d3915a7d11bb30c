package io.ridgeline.quarkus;

import io.quarkus.arc.All;
import io.quarkus.arc.DefaultBean;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.ridgeline.adapter.ClientSettings;
import io.ridgeline.client.MetadataProvider;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.JsonMapping;
import io.ridgeline.client.typed.TypedClient;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.List;

/// Provides the [RidgelineClient] and the [TypedClient], unless the application produces its own.
/// The first is created at the start, so that a wrong configuration shows at once.
@Singleton
public final class RidgelineClientProducer {
    @Produces
    @Singleton
    @DefaultBean
    RidgelineClient client(
            RidgelineClientConfig config,
            CorrelationConfig correlation,
            Instance<MetadataProvider> providers) {
        String servers =
                config.servers()
                        .orElseThrow(() ->
                                new ConfigurationException(
                                        "quarkus.ridgeline.servers is not set: expected HOST:PORT"));
        RidgelineClientConfig.Tls tls = config.tls();
        RidgelineClient.Builder builder =
                new ClientSettings(
                                servers,
                                config.timeout(),
                                config.readTimeout(),
                                config.token().orElse(null),
                                new ClientSettings.Tls(
                                        tls.enabled(),
                                        tls.ca().orElse(null),
                                        tls.certificate().orElse(null),
                                        tls.key().orElse(null)))
                        .toBuilder();
        if (!providers.isUnsatisfied()) {
            builder.metadata(providers.get());
        }
        correlation.propagate().orElse(List.of()).forEach(builder::propagate);
        return (correlation.correlate() ? builder.correlate() : builder).build();
    }

    @Produces
    @Singleton
    @DefaultBean
    TypedClient typedClient(
            RidgelineClient client, Instance<JsonMapping> json, @All List<EventTypes<?>> declared) {
        return TypedClient.of(
                client, json.isUnsatisfied() ? TypedClient.defaultMapping() : json.get(), declared);
    }

    void start(@Observes StartupEvent event, RidgelineClient client) {
        // The injection has created the client.
    }

    void close(@Disposes RidgelineClient client) {
        client.close();
    }
}
