package io.ridgeline.quarkus;

import io.quarkus.arc.DefaultBean;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.runtime.configuration.ConfigurationException;
import io.ridgeline.adapter.ClientSettings;
import io.ridgeline.client.RidgelineClient;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/// Provides the [RidgelineClient], unless the application produces its own. It is created at the
/// start, so that a wrong configuration shows at once.
@Singleton
public final class RidgelineClientProducer {
    @Produces
    @Singleton
    @DefaultBean
    RidgelineClient client(RidgelineClientConfig config) {
        String servers =
                config.servers()
                        .orElseThrow(() ->
                                new ConfigurationException(
                                        "quarkus.ridgeline.servers is not set: expected HOST:PORT"));
        RidgelineClientConfig.Tls tls = config.tls();
        return new ClientSettings(
                        servers,
                        config.timeout(),
                        config.readTimeout(),
                        config.token().orElse(null),
                        new ClientSettings.Tls(
                                tls.enabled(),
                                tls.ca().orElse(null),
                                tls.certificate().orElse(null),
                                tls.key().orElse(null)))
                .toBuilder().build();
    }

    void start(@Observes StartupEvent event, RidgelineClient client) {
        // The injection has created the client.
    }

    void close(@Disposes RidgelineClient client) {
        client.close();
    }
}
