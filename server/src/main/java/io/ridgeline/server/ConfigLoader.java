package io.ridgeline.server;

import io.ridgeline.cli.server.ConfigOptions;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.server.command.Settings;
import io.ridgeline.spi.config.ConfigurationException;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/// Loads the configuration of a node from its file, environment variables and the command line.
final class ConfigLoader {
    private static final Path DEFAULT_FILE = Path.of("conf", "ridgeline.properties");

    /// The prefixes of Ridgeline's own keys, and of keys that Quarkus and its libraries check.
    private static final List<String> PREFIXES =
            List.of("ridgeline.", "quarkus.", "smallrye.", "mp.", "vertx.");

    private ConfigLoader() {}

    /// Loads and validates the configuration before anything is started, and makes Quarkus use the
    /// same sources.
    ///
    /// @throws ConfigurationException if the configuration is not valid
    static NodeConfiguration load(ConfigOptions options) {
        Settings.properties(options.settings).forEach(ConfigLoader::setProperty);
        SmallRyeConfigBuilder builder =
                new SmallRyeConfigBuilder().addDefaultInterceptors().addSystemSources();
        Path file = options.file == null ? DEFAULT_FILE : options.file.toPath();
        if (Files.isRegularFile(file)) {
            builder.withSources(checked(ConfigFile.read(file), file));
            ConfigFile.set(file);
        } else if (options.file != null) {
            throw new ConfigurationException("--config " + file + ": no such file");
        }
        NodeConfiguration configuration = NodeConfiguration.of(builder.build(), System.getenv());
        // Quarkus would read the key with its own parser for booleans.
        System.setProperty(
                "io.ridgeline.log-json", Boolean.toString(configuration.values().log().json()));
        return configuration;
    }

    private static void setProperty(String key, String value) {
        requireKnownPrefix(key, value, "command line");
        System.setProperty(key, value);
    }

    private static void requireKnownPrefix(String key, String value, String source) {
        if (PREFIXES.stream().noneMatch(key::startsWith)) {
            throw new ConfigurationException(
                    "unknown key %s = \"%s\" (%s); keys start with ridgeline."
                            .formatted(key, value, source));
        }
    }

    private static PropertiesConfigSource checked(PropertiesConfigSource source, Path file) {
        Map<String, String> properties = source.getProperties();
        SortedSet<String> keys = new TreeSet<>(properties.keySet());
        keys.forEach(
                key -> requireKnownPrefix(key, properties.getOrDefault(key, ""), file.toString()));
        return source;
    }
}
