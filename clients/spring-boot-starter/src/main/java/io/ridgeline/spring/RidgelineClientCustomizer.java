package io.ridgeline.spring;

import io.ridgeline.client.RidgelineClient;

/// A bean that changes the client beyond its properties, for example to supply tokens that expire.
@FunctionalInterface
public interface RidgelineClientCustomizer {
    /// Changes the builder, which already has the configured settings.
    void customize(RidgelineClient.Builder builder);
}
