package io.ridgeline.quarkus;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.micrometer.ClientMetrics;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;

/// Provides the [ClientMetrics], which the Micrometer extension binds. Not for applications.
@Singleton
public final class ClientMetricsProducer {
    @Produces
    @Singleton
    MeterBinder metrics(RidgelineClient client) {
        return new ClientMetrics(client);
    }
}
