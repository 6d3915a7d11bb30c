package io.ridgeline.cli.command;

import io.ridgeline.spi.config.ProviderConfig;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads durations as in a node's configuration, where `10` and `10s` are ten seconds, and as other
/// tools write them: `1.5s`, `1m30s`, `2 min` or `PT10S`.
public final class DurationConverter implements ITypeConverter<Duration> {
    /// That is 100 years, the limit of delays. Much longer ones would overflow the nanoseconds of a
    /// deadline.
    private static final Duration LONGEST = Duration.ofDays(36_525);

    /// Creates a converter.
    public DurationConverter() {}

    @Override
    public Duration convert(String text) {
        Duration duration;
        try {
            duration = ProviderConfig.parseDurationOrSeconds(text);
        } catch (IllegalArgumentException _) {
            throw refusal(text);
        }
        if (duration.compareTo(Duration.ofMillis(1)) < 0) {
            throw refusal(text);
        } else if (duration.compareTo(LONGEST) > 0) {
            throw new TypeConversionException("'" + text + "' is more than 100 years");
        }
        return duration.truncatedTo(ChronoUnit.MILLIS);
    }

    private static TypeConversionException refusal(String text) {
        return new TypeConversionException(
                "'" + text + "' is not a time above 0, as in 10, 500ms, 10s or 2m");
    }
}
