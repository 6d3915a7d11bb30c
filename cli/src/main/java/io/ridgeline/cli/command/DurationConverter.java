package io.ridgeline.cli.command;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads durations as in a node's configuration, where `10` and `10s` are ten seconds, and as other
/// tools write them: `1.5s`, `1m30s`, `2 min` or `PT10S`.
public final class DurationConverter implements ITypeConverter<Duration> {
    private static final Pattern PART =
            Pattern.compile("\\G\\s*(\\d{1,9}(?:\\.\\d{1,9})?) ?(ms|sec|s|min|m|h|d|$)");

    /// Longer ones would overflow the nanoseconds of a deadline.
    private static final Duration LONGEST = Duration.ofDays(36_500);

    /// Creates a converter.
    public DurationConverter() {}

    @Override
    public Duration convert(String text) {
        // ISO 8601 has the same units after its PT.
        String parts = text.strip().toLowerCase(Locale.ROOT).replaceFirst("^pt", "");
        Matcher part = PART.matcher(parts);
        double millis = 0;
        int end = 0;
        // In 1m30, the unit of the 30 would be a guess.
        while (part.find() && (end == 0 || !part.group(2).isEmpty())) {
            millis += Double.parseDouble(part.group(1)) * unit(part.group(2)).toMillis();
            end = part.end();
        }
        if (end < parts.length() || millis < 1) {
            throw new TypeConversionException(
                    "'" + text + "' is not a time above 0, as in 10, 500ms, 10s or 2m");
        }
        return Duration.ofMillis(Math.min(Math.round(millis), LONGEST.toMillis()));
    }

    private static Duration unit(String name) {
        return switch (name) {
            case "ms" -> Duration.ofMillis(1);
            case "m", "min" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            case "d" -> Duration.ofDays(1);
            default -> Duration.ofSeconds(1);
        };
    }
}
