package io.ridgeline.spi.config;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The configuration of a provider. Keys that are not configured have their default values. Any
/// thread may read it.
///
/// The methods that return a typed value throw [ConfigurationException] if the configured text is
/// invalid, and [IllegalArgumentException] if the provider has not declared the key.
public final class ProviderConfig {
    private static final Pattern SIMPLE_DURATION = Pattern.compile("(\\d+)\\s*(ns|us|ms|s|m|h|d)");
    private static final Pattern MEMORY_SIZE = Pattern.compile("(\\d+)\\s*([kKmMgGtT]?)(i?[bB])?");
    private static final Pattern FLAG = Pattern.compile("([\"']?)(\\w+)\\1\\s*(#.*)?");

    private final String prefix;
    private final Map<String, String> values = new TreeMap<>();

    /// Creates a configuration.
    ///
    /// @param prefix the prefix of all keys, such as `ridgeline.storage.file`
    /// @param keys the declared keys
    /// @param given the configured values by the name of their key
    /// @throws ConfigurationException if a value has an undeclared key
    public ProviderConfig(String prefix, List<ConfigKey> keys, Map<String, String> given) {
        this.prefix = prefix;
        for (ConfigKey key : keys) {
            values.put(key.name(), given.getOrDefault(key.name(), key.defaultValue()));
        }
        for (String name : given.keySet()) {
            if (!values.containsKey(name)) {
                throw new ConfigurationException(
                        "unknown key " + prefix + "." + name + "; known: " + values.keySet());
            }
        }
    }

    /// {@return the value of a key as text; empty if it has none}
    public String text(String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("key " + name + " was not declared by its provider");
        }
        return value;
    }

    /// {@return the value of a key as a whole number}
    ///
    /// @param min the lowest accepted number
    /// @param max the highest accepted number
    public long number(String name, long min, long max) {
        return parse(
                name,
                "a whole number from " + min + " to " + max,
                text -> {
                    long value = Long.parseLong(text.trim());
                    if (value < min || value > max) {
                        throw new IllegalArgumentException("out of range");
                    }
                    return value;
                });
    }

    /// {@return the value of a key as a boolean, in the format of [#parseFlag]}
    public boolean flag(String name) {
        return parse(name, "true or false", ProviderConfig::parseFlag);
    }

    /// {@return the value of a key as a duration, written `250ms`, `2s`, `5m`, or `PT2S` as in ISO
    /// 8601}
    public Duration duration(String name) {
        return parse(name, "a duration such as 250ms, 2s or 5m", ProviderConfig::parseDuration);
    }

    /// {@return the value of a key as a number of bytes, written `4096`, `64K`, `16M` or `1G`
    /// (powers of 1024)}
    public long memorySize(String name) {
        return parse(name, "a size such as 64K, 16M or 1G", ProviderConfig::parseMemorySize);
    }

    /// Parses `true` or `false` in any case, or a synonym such as `yes`, `off` or `1`. Quotes
    /// around the word and a comment after it, which begins with `#`, are ignored.
    ///
    /// @throws IllegalArgumentException if the text is invalid
    public static boolean parseFlag(String text) {
        Matcher matcher = FLAG.matcher(text.strip());
        return switch (matcher.matches() ? matcher.group(2).toLowerCase(Locale.ROOT) : "") {
            // Includes all words that MicroProfile Config and SmallRye take for true.
            case "true", "t", "yes", "y", "on", "enabled", "1", "ja", "j", "si", "sim", "oui" ->
                    true;
            case "false", "f", "no", "n", "off", "disabled", "none", "0", "nein", "non" -> false;
            default -> throw new IllegalArgumentException("write true or false");
        };
    }

    /// Parses a duration in the format of [#duration].
    ///
    /// @throws IllegalArgumentException if the text is invalid
    public static Duration parseDuration(String text) {
        Matcher matcher = SIMPLE_DURATION.matcher(text.trim());
        if (!matcher.matches()) {
            try {
                return Duration.parse(text.trim());
            } catch (DateTimeParseException e) {
                throw new IllegalArgumentException("not a duration: " + text, e);
            }
        }
        long amount = Long.parseLong(matcher.group(1));
        return switch (matcher.group(2)) {
            case "ns" -> Duration.ofNanos(amount);
            case "us" -> Duration.ofNanos(Math.multiplyExact(amount, 1_000));
            case "ms" -> Duration.ofMillis(amount);
            case "s" -> Duration.ofSeconds(amount);
            case "m" -> Duration.ofMinutes(amount);
            case "h" -> Duration.ofHours(amount);
            default -> Duration.ofDays(amount);
        };
    }

    /// Parses a number of bytes in the format of [#memorySize].
    ///
    /// @throws IllegalArgumentException if the text is invalid
    public static long parseMemorySize(String text) {
        Matcher matcher = MEMORY_SIZE.matcher(text.trim());
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not a size: " + text);
        }
        int shift =
                switch (matcher.group(2).toLowerCase(Locale.ROOT)) {
                    case "k" -> 10;
                    case "m" -> 20;
                    case "g" -> 30;
                    case "t" -> 40;
                    default -> 0;
                };
        return Math.multiplyExact(Long.parseLong(matcher.group(1)), 1L << shift);
    }

    private <T> T parse(String name, String expected, Function<String, T> parser) {
        String value = text(name);
        try {
            return parser.apply(value);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new ConfigurationException(prefix + "." + name, value, expected, e);
        }
    }
}
