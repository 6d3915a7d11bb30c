package io.ridgeline.runtime.provider;

import io.ridgeline.runtime.provider.ProviderException.Kind;
import io.ridgeline.spi.Provider;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.ServiceLoader;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// All providers that are available to a node, by kind and id.
public final class ProviderRegistry {
    /// The class path resource into which the build writes the version of each bundled provider.
    /// Their jars are merged into one, so they have no manifests of their own.
    public static final String VERSIONS = "io/ridgeline/runtime/provider/versions.properties";

    private static final String BUNDLED = "bundled";

    private final Map<ProviderKind, SortedMap<String, InstalledProvider>> installed =
            new EnumMap<>(ProviderKind.class);

    private ProviderRegistry() {}

    /// {@return the providers on the class path of a class loader}
    ///
    /// @throws ProviderException as for [#load]
    public static ProviderRegistry bundled(ClassLoader loader) {
        ProviderRegistry registry = new ProviderRegistry();
        Properties versions = versions(loader);
        registry.addAll(
                loader, BUNDLED, type -> versions.getProperty(type.getName(), ""), "the server");
        return registry;
    }

    private static Properties versions(ClassLoader loader) {
        Properties versions = new Properties();
        try (InputStream in = loader.getResourceAsStream(VERSIONS)) {
            // Only a complete server has them.
            if (in != null) {
                versions.load(in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + VERSIONS, e);
        }
        return versions;
    }

    /// {@return the bundled providers, and those in the subfolders of a folder if it exists}
    ///
    /// @throws ProviderException if any of them cannot be loaded, was built for another major
    ///   version of the SPI, or has an id that is already in use
    public static ProviderRegistry load(Path folder) {
        ProviderRegistry registry = bundled(Thread.currentThread().getContextClassLoader());
        for (PluginFolder plugin : PluginFolder.in(folder)) {
            int before = registry.all().size();
            registry.addAll(
                    plugin.classLoader(),
                    plugin.origin(),
                    ProviderRegistry::versionInManifest,
                    plugin.toString());
            if (registry.all().size() == before) {
                throw new ProviderException(
                        Kind.INVALID,
                        plugin
                                + " contains no provider: none of its jars names one in META-INF/services");
            }
        }
        return registry;
    }

    private static String versionInManifest(Class<?> type) {
        return Objects.requireNonNullElse(type.getPackage().getImplementationVersion(), "");
    }

    /// @param plugin the plugin, for error messages
    private void addAll(
            ClassLoader loader, String origin, Function<Class<?>, String> version, String plugin) {
        for (ProviderKind kind : ProviderKind.values()) {
            try {
                for (Provider provider : ServiceLoader.load(kind.contract(), loader)) {
                    add(
                            InstalledProvider.of(
                                    kind,
                                    provider,
                                    version.apply(provider.getClass()),
                                    origin,
                                    loader));
                }
            } catch (ProviderException e) {
                throw e;
            } catch (RuntimeException | Error e) {
                throw ProviderException.of(plugin, e);
            }
        }
    }

    private void add(InstalledProvider added) {
        InstalledProvider other =
                installed
                        .computeIfAbsent(added.kind(), _ -> new TreeMap<>())
                        .putIfAbsent(added.id(), added);
        if (other != null) {
            throw new ProviderException(
                    Kind.CONFLICT,
                    "two %s plugins have the id %s: %s (%s) and %s (%s); remove one of them"
                            .formatted(
                                    added.kind().key(),
                                    added.id(),
                                    other.provider().getClass().getName(),
                                    other.origin(),
                                    added.provider().getClass().getName(),
                                    added.origin()));
        }
    }

    /// {@return all providers, sorted by kind and id}
    public List<InstalledProvider> all() {
        return installed.values().stream().flatMap(ofKind -> ofKind.values().stream()).toList();
    }

    /// {@return the providers of a kind, by id}
    public SortedMap<String, InstalledProvider> of(ProviderKind kind) {
        return Collections.unmodifiableSortedMap(installed.getOrDefault(kind, new TreeMap<>()));
    }
}
