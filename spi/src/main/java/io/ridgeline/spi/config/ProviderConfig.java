package io.ridgeline.spi.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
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
    private static final String NUMBER = "(\\d+(?:\\.\\d+)?)";
    private static final Pattern DURATION_PART =
            Pattern.compile("\\G\\s*" + NUMBER + "\\s*([a-zA-Z]+)");
    private static final Pattern MEMORY_SIZE =
            Pattern.compile(NUMBER + "\\s*([kmgtpe]?)i?b?", Pattern.CASE_INSENSITIVE);
    private static final String DURATION_FORMS = "write a duration such as 250ms, 2s, 1h30m or 7d";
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

    /// {@return the value of a key as a duration, in the format of [#parseDuration]}
    public Duration duration(String name) {
        return parse(name, "a duration such as 250ms, 2s or 5m", ProviderConfig::parseDuration);
    }

    /// {@return the value of a key as a number of bytes, in the format of [#parseMemorySize]}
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
            case "true", "t", "yes", "y", "on", "enabled", "1" -> true;
            case "false", "f", "no", "n", "off", "disabled", "none", "0" -> false;
            default -> throw new IllegalArgumentException("write true or false");
        };
    }

    /// Parses a duration with its unit, such as `250ms`, `1.5s`, `2 min`, `1h30m`, `7 days`, or
    /// `PT2S` as in ISO 8601. The unit `M` is refused, since it may mean months.
    ///
    /// @throws IllegalArgumentException if the text is invalid
    public static Duration parseDuration(String text) {
        String parts = text.strip();
        try {
            if (parts.matches("(?i)[-+]?p.*")) {
                return Duration.parse(parts);
            }
            Duration length = sumOfParts(parts.replaceFirst("^[-+]", ""));
            return parts.startsWith("-") ? length.negated() : length;
        } catch (DateTimeParseException | ArithmeticException e) {
            throw new IllegalArgumentException(DURATION_FORMS, e);
        }
    }

    /// Parses a duration like [#parseDuration], but as Quarkus does, it takes a number without a
    /// unit for seconds, and `M` for minutes.
    ///
    /// @throws IllegalArgumentException if the text is invalid
    public static Duration parseDurationOrSeconds(String text) {
        // ISO 8601 has the same units after its PT.
        String parts = text.strip().toLowerCase(Locale.ROOT).replaceFirst("^pt(?=[0-9])", "");
        return parseDuration(parts.matches("[-+]?" + NUMBER) ? parts + "s" : parts);
    }

    private static Duration sumOfParts(String parts) {
        BigDecimal nanos = BigDecimal.ZERO;
        int end = 0;
        for (Matcher part = DURATION_PART.matcher(parts); part.find(); end = part.end()) {
            BigDecimal unit = BigDecimal.valueOf(unit(part.group(2)).getDuration().toNanos());
            nanos = nanos.add(new BigDecimal(part.group(1)).multiply(unit));
        }
        // In 1m30, the unit of the 30 would be a guess.
        if (end == 0 || end < parts.length()) {
            throw new IllegalArgumentException(DURATION_FORMS);
        }
        BigDecimal[] seconds = nanos.divideAndRemainder(BigDecimal.valueOf(1_000_000_000));
        return Duration.ofSeconds(seconds[0].longValueExact(), seconds[1].longValue());
    }

    private static ChronoUnit unit(String name) {
        return switch (name.equals("M") ? name : name.toLowerCase(Locale.ROOT)) {
            case "ns" -> ChronoUnit.NANOS;
            case "us" -> ChronoUnit.MICROS;
            case "ms" -> ChronoUnit.MILLIS;
            case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
            case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
            case "h", "hour", "hours" -> ChronoUnit.HOURS;
            case "d", "day", "days" -> ChronoUnit.DAYS;
            default -> throw new IllegalArgumentException(DURATION_FORMS);
        };
    }

    /// Parses a number of bytes, such as `4096`, `64K`, `16MB`, `16Mi`, `16 MiB` or `1.5G`. All
    /// units are powers of 1024.
    ///
    /// @throws IllegalArgumentException if the text is invalid
    /// @throws ArithmeticException if the size exceeds a `long`
    public static long parseMemorySize(String text) {
        Matcher matcher = MEMORY_SIZE.matcher(text.strip());
        // There are no parts of bytes, so 1.000 would be a thousand.
        if (!matcher.matches() || (matcher.group(2).isEmpty() && matcher.group(1).contains("."))) {
            throw new IllegalArgumentException("write a size such as 4096, 64K, 16M or 1.5G");
        }
        String unit = matcher.group(2).toLowerCase(Locale.ROOT);
        int power = unit.isEmpty() ? 0 : "kmgtpe".indexOf(unit) + 1;
        return new BigDecimal(matcher.group(1))
                .multiply(BigDecimal.valueOf(1L << (10 * power)))
                .toBigInteger()
                .longValueExact();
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
