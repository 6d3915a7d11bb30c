package io.ridgeline.embedded;

import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.spi.config.ConfigurationException;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.util.List;
import java.util.Map;

/// Reads the configuration of an embedded node. The variables and system properties of the JVM
/// belong to the application, and have no effect on it.
final class EmbeddedSettings {
    /// The prefixes of the keys that Quarkus implements.
    private static final List<String> SERVER_ONLY =
            List.of("ridgeline.tls.", "ridgeline.tracing.", "ridgeline.log.json");

    private EmbeddedSettings() {}

    /// {@return whether only the server supports a key}
    static boolean needsServer(String key) {
        return !key.startsWith("ridgeline.") || SERVER_ONLY.stream().anyMatch(key::startsWith);
    }

    /// @throws ConfigurationException if a setting is wrong, or needs the server
    static NodeConfiguration configuration(Map<String, String> settings) {
        settings.keySet()
                .forEach(key -> {
                    if (needsServer(key)) {
                        throw new ConfigurationException(
                                key
                                        + ": an embedded node takes only keys that start with ridgeline.,"
                                        + " and has no TLS, tracing or JSON log; test these"
                                        + " with the server, for example through LocalRidgeline");
                    }
                });
        return NodeConfiguration.of(
                new SmallRyeConfigBuilder()
                        .withSources(new PropertiesConfigSource(settings, "settings", 100))
                        .build(),
                Map.of());
    }
}
