package io.ridgeline.runtime.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.ridgeline.runtime.provider.InstalledProvider;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.runtime.provider.ProviderRegistry;
import io.ridgeline.runtime.provider.SelectedProvider;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.Provider;
import io.ridgeline.spi.ProviderContext;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.ProviderConfig;
import io.smallrye.config.ConfigMappings;
import io.smallrye.config.ConfigValidationException;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfig;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.math.BigInteger;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The complete configuration of a node. All keys are known, all values are valid, and all selected
/// providers exist.
public final class NodeConfiguration {
    private static final String PREFIX = "ridgeline.";
    private static final String VARIABLE_PREFIX = "RIDGELINE_";
    private static final String COMMAND_LINE = "command line";

    /// Above the priority of all converters of Quarkus.
    private static final int CONVERTER_PRIORITY = 1_000;

    /// Variables that configure the start script or the command-line client.
    private static final List<String> OTHER_VARIABLES =
            List.of(
                    "RIDGELINE_HEAP",
                    "RIDGELINE_JAVA_OPTS",
                    "RIDGELINE_SERVER",
                    "RIDGELINE_TOKEN",
                    "RIDGELINE_BACKUP_KEY",
                    "RIDGELINE_CA",
                    "RIDGELINE_BUILD",
                    "RIDGELINE_CACHES",
                    "RIDGELINE_EXECUTABLE",
                    "RIDGELINE_CONFIG");

    private static final Pattern CONVERSION =
            Pattern.compile(
                    "config property (\\S+) with the config value \"(.*?)\" threw an Exception"
                            + " whilst being converted (.*)",
                    Pattern.DOTALL);
    private static final Pattern EMPTY =
            Pattern.compile("config property (\\S+) is defined as the empty String");

    private final SortedMap<String, String> defaults = new TreeMap<>();
    private final SortedMap<String, Given> given = new TreeMap<>();
    private final ProviderRegistry providers;
    private final RidgelineConfig values;

    private record Given(String value, String source) {}

    private NodeConfiguration(SmallRyeConfig config, Map<String, String> environment) {
        defaults.putAll(
                ConfigMappings.ConfigClass.configClass(RidgelineConfig.class).getProperties());
        readSources(config);
        providers = ProviderRegistry.load(Path.of(providersFolder(environment)));
        for (InstalledProvider provider : providers.all()) {
            for (ConfigKey key : provider.keys()) {
                defaults.put(
                        provider.kind().prefix(provider.id()) + "." + key.name(),
                        key.defaultValue());
            }
        }
        readEnvironment(environment);

        for (Map.Entry<String, Given> each : given.entrySet()) {
            if (!defaults.containsKey(each.getKey())) {
                throw unknown(each.getKey(), each.getValue());
            }
        }
        values = mapped();
        ConfigValidator.check(values);
        for (ProviderKind kind : ProviderKind.values()) {
            if (kind != ProviderKind.SCHEMA) {
                selectedProvider(kind);
            }
        }
    }

    /// Loads and validates the configuration.
    ///
    /// @param config the configuration file, system properties and other sources, except
    ///   environment variables
    /// @param environment the environment variables of the process
    /// @throws ConfigurationException with the key, the value, the alternatives and similar names
    public static NodeConfiguration of(SmallRyeConfig config, Map<String, String> environment) {
        return new NodeConfiguration(config, environment);
    }

    /// {@return the folder for external providers}
    ///
    /// It is needed early, because the providers add keys of their own.
    private String providersFolder(Map<String, String> environment) {
        Given chosen = given.get(PREFIX + "providers");
        String variable = environment.get(VARIABLE_PREFIX + "PROVIDERS");
        if (variable != null && (chosen == null || !chosen.source().equals(COMMAND_LINE))) {
            return variable;
        }
        return chosen == null ? "providers" : chosen.value();
    }

    private void readSources(SmallRyeConfig config) {
        for (String name : config.getPropertyNames()) {
            if (!name.startsWith(PREFIX)) {
                continue;
            }
            io.smallrye.config.ConfigValue found = config.getConfigValue(name);
            String source = found.getConfigSourceName();
            String value = found.getValue();
            // SmallRye guesses keys from the names of variables. readEnvironment knows the exact
            // ones.
            if (value == null
                    || source == null
                    || source.startsWith("EnvConfigSource")
                    || source.startsWith("DefaultValuesConfigSource")) {
                continue;
            }
            given.put(name, new Given(value, sourceName(source)));
        }
    }

    private static String sourceName(String source) {
        if (source.startsWith("SysPropConfigSource")) {
            return COMMAND_LINE;
        }
        int start = source.indexOf("source=");
        return start < 0 ? source : source.substring(start + 7).replaceAll("]$", "");
    }

    private void readEnvironment(Map<String, String> environment) {
        SortedMap<String, String> keys = new TreeMap<>();
        for (String key : defaults.keySet()) {
            keys.put(environmentVariable(key), key);
        }
        for (Map.Entry<String, String> each : new TreeMap<>(environment).entrySet()) {
            String name = each.getKey();
            if (!name.startsWith(VARIABLE_PREFIX)
                    || OTHER_VARIABLES.contains(name)
                    || KubernetesServiceLinks.isServiceLink(name, each.getValue())) {
                continue;
            }
            String key = keys.get(name);
            if (key == null) {
                throw new ConfigurationException(
                        "unknown variable %s = \"%s\"%s; the name of a variable is the key in capitals with _, such as %s"
                                .formatted(
                                        name,
                                        ConfigSetting.masked(name, each.getValue()),
                                        suggestion(SimilarNames.closest(name, keys.keySet())),
                                        environmentVariable(PREFIX + "data")));
            }
            Given other = given.get(key);
            if (other == null || !other.source().equals(COMMAND_LINE)) {
                given.put(key, new Given(each.getValue(), name));
            }
        }
    }

    /// {@return the environment variable that sets a key}
    public static String environmentVariable(String key) {
        return key.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
    }

    private ConfigurationException unknown(String key, Given value) {
        String parent = key.substring(0, key.lastIndexOf('.') + 1);
        List<String> siblings =
                defaults.keySet().stream()
                        .filter(each -> each.startsWith(parent))
                        .map(each -> each.substring(parent.length()))
                        .filter(each -> each.indexOf('.') < 0)
                        .toList();
        String exists =
                siblings.isEmpty()
                        ? "no key starts with " + parent
                        : "keys that start with " + parent + ": " + String.join(", ", siblings);
        return new ConfigurationException(
                "unknown key %s = \"%s\" (%s)%s; %s"
                        .formatted(
                                key,
                                ConfigSetting.masked(key, value.value()),
                                value.source(),
                                suggestion(SimilarNames.closest(key, defaults.keySet())),
                                exists));
    }

    private static String suggestion(Optional<String> nearest) {
        return nearest.map(name -> "; did you mean " + name + "?").orElse("");
    }

    private RidgelineConfig mapped() {
        Map<String, String> own = new TreeMap<>();
        given.forEach((key, value) -> own.put(key, value.value()));
        try {
            return new SmallRyeConfigBuilder()
                    .addDiscoveredConverters()
                    // The default converter takes every unknown word for false.
                    .withConverter(Boolean.class, CONVERTER_PRIORITY, ProviderConfig::parseFlag)
                    // These accept the same forms as providers and commands.
                    .withConverter(
                            Duration.class,
                            CONVERTER_PRIORITY,
                            text ->
                                    text.isBlank()
                                            ? null
                                            : ProviderConfig.parseDurationOrSeconds(text))
                    .withConverter(
                            MemorySize.class,
                            CONVERTER_PRIORITY,
                            text -> text.isBlank() ? null : memorySize(text))
                    .withMapping(RidgelineConfig.class)
                    .withValidateUnknown(false)
                    .withSources(new PropertiesConfigSource(own, "given", 100))
                    .build()
                    .getConfigMapping(RidgelineConfig.class);
        } catch (ConfigValidationException e) {
            throw invalid(e.getProblem(0).getMessage(), e);
        }
    }

    private static MemorySize memorySize(String text) {
        try {
            return new MemorySize(BigInteger.valueOf(ProviderConfig.parseMemorySize(text)));
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException("write a smaller size", e);
        }
    }

    private static ConfigurationException invalid(String problem, ConfigValidationException e) {
        Matcher empty = EMPTY.matcher(problem);
        if (empty.find()) {
            return new ConfigurationException(
                    empty.group(1), "", "a value; for the default, leave the key out", e);
        }
        Matcher matcher = CONVERSION.matcher(problem);
        return matcher.find()
                ? new ConfigurationException(
                        matcher.group(1),
                        matcher.group(2),
                        "another format (" + matcher.group(3).strip() + ")",
                        e)
                : new ConfigurationException(problem, e);
    }

    /// {@return the values of all keys that do not belong to a provider}
    public RidgelineConfig values() {
        return values;
    }

    /// {@return the warnings about [SuspectValues]}
    public List<String> warnings() {
        List<String> all = new ArrayList<>();
        given.forEach((key, own) ->
                SuspectValues.warning(key, own.value(), own.source()).ifPresent(all::add));
        return all;
    }

    /// {@return whether a key has a value other than by default}
    public boolean isSet(String key) {
        return given.containsKey(key);
    }

    /// {@return the configuration file from which a key has its value}
    public Optional<Path> fileThatSets(String key) {
        return Optional.ofNullable(given.get(key))
                .map(Given::source)
                .filter(source -> source.startsWith("file:"))
                .map(source -> Path.of(URI.create(source)));
    }

    /// Requires that a [suspect][SuspectValues] name of the data folder is that of an existing one.
    ///
    /// @throws ConfigurationException otherwise, since the node would start without its data
    public void requireIntendedDataFolder() {
        String key = PREFIX + "data";
        Given data = given.get(key);
        if (data != null && !Files.isDirectory(dataFolder())) {
            Optional<String> problem = SuspectValues.warning(key, data.value(), data.source());
            if (problem.isPresent()) {
                throw new ConfigurationException(
                        problem.get()
                                + "; to use exactly the folder '"
                                + data.value()
                                + "', create it first");
            }
        }
    }

    /// {@return the name of the node}
    public NodeId node() {
        return new NodeId(values.node());
    }

    /// {@return the data folder of the node}
    public Path dataFolder() {
        return Path.of(values.data());
    }

    /// {@return all keys with their values and sources, sorted by key}
    public List<ConfigSetting> settings() {
        List<ConfigSetting> all = new ArrayList<>();
        defaults.forEach((key, value) -> {
            Given own = given.get(key);
            all.add(
                    own == null
                            ? ConfigSetting.of(key, value == null ? "" : value, "default")
                            : ConfigSetting.of(key, own.value(), own.source()));
        });
        return all;
    }

    /// {@return all providers that can be selected, sorted by kind and id}
    public List<InstalledProvider> installedProviders() {
        return providers.all();
    }

    /// {@return whether a provider is selected}
    public boolean isSelected(InstalledProvider provider) {
        return provider.kind() == ProviderKind.SCHEMA
                || selectedId(provider.kind()).equals(provider.id());
    }

    /// {@return the selected provider of a kind}
    ///
    /// @param type the SPI interface of the kind
    public <P extends Provider> SelectedProvider<P> provider(ProviderKind kind, Class<P> type) {
        return provider(selectedProvider(kind), type);
    }

    /// {@return an installed provider with its configuration}
    ///
    /// @param type the SPI interface of its kind
    public <P extends Provider> SelectedProvider<P> provider(
            InstalledProvider installed, Class<P> type) {
        return new SelectedProvider<>(
                installed, type, providerContext(installed), values.timings().pluginStart());
    }

    private InstalledProvider selectedProvider(ProviderKind kind) {
        String id = selectedId(kind);
        SortedMap<String, InstalledProvider> installed = providers.of(kind);
        InstalledProvider selected = installed.get(id);
        if (selected == null) {
            Set<String> ids = installed.keySet();
            throw new ConfigurationException(
                    kind.typeKey(),
                    id,
                    "one of " + String.join(", ", ids) + suggestion(SimilarNames.closest(id, ids)));
        }
        return selected;
    }

    private String selectedId(ProviderKind kind) {
        return switch (kind) {
            case STORAGE -> values.storage().type();
            case TRANSPORT -> values.transport().type();
            case TOPOLOGY -> values.topology().type();
            case QUORUM -> values.quorum().type();
            case SCHEMA -> throw new IllegalArgumentException("all schema formats are active");
        };
    }

    private ProviderContext providerContext(InstalledProvider provider) {
        String prefix = provider.kind().prefix(provider.id());
        SortedMap<String, String> own = new TreeMap<>();
        for (ConfigKey key : provider.keys()) {
            Given value = given.get(prefix + "." + key.name());
            if (value != null) {
                own.put(key.name(), value.value());
            }
        }
        return new ProviderContext(
                node(), dataFolder(), new ProviderConfig(prefix, provider.keys(), own));
    }
}
