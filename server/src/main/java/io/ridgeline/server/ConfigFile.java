package io.ridgeline.server;

import io.ridgeline.spi.config.ConfigFiles;
import io.ridgeline.spi.config.ConfigurationException;
import io.smallrye.config.PropertiesConfigSource;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.eclipse.microprofile.config.spi.ConfigSource;
import org.eclipse.microprofile.config.spi.ConfigSourceProvider;

/// Provides the configuration file to Quarkus, with a priority below environment variables and the
/// command line.
///
/// The key that Quarkus has for this purpose gives the file the priority of the source that sets
/// the key, which would be the command line.
public final class ConfigFile implements ConfigSourceProvider {
    private static final String PROPERTY = "io.ridgeline.config-file";
    private static final int ORDINAL = 200;

    /// Called by [java.util.ServiceLoader].
    public ConfigFile() {}

    /// Sets the file that Quarkus reads when it starts.
    static void set(Path file) {
        System.setProperty(PROPERTY, file.toString());
    }

    /// {@return the contents of a file as a configuration source}
    ///
    /// @throws ConfigurationException if it is not a properties file in UTF-8 or UTF-16
    static PropertiesConfigSource read(Path file) {
        try {
            // PropertiesConfigSource(URL) would silently replace characters that are not valid
            // UTF-8.
            Properties properties = new Properties();
            properties.load(new StringReader(ConfigFiles.readText(file)));
            Map<String, String> values = new HashMap<>();
            properties
                    .stringPropertyNames()
                    .forEach(key -> values.put(key, properties.getProperty(key)));
            return new PropertiesConfigSource(values, file.toUri().toString(), ORDINAL);
        } catch (CharacterCodingException e) {
            throw new ConfigurationException(
                    file + " is not valid UTF-8; save it in that encoding", e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    file + " is not a properties file: " + e.getMessage(), e);
        }
    }

    @Override
    public Iterable<ConfigSource> getConfigSources(ClassLoader loader) {
        String file = System.getProperty(PROPERTY);
        return file == null ? List.of() : List.of(read(Path.of(file)));
    }
}
