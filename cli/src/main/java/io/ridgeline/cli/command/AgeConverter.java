package io.ridgeline.cli.command;

import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads an age at which data is deleted. In other durations, `30` is seconds and `6m` minutes.
/// Here they would more likely mean days and months, so they are refused.
public final class AgeConverter implements ITypeConverter<Duration> {
    /// Creates a converter.
    public AgeConverter() {}

    @Override
    public Duration convert(String text) {
        if (!text.strip().matches("[0-9.]+ ?(ms|s|sec|min|h|d)")) {
            throw new TypeConversionException(
                    "'"
                            + text
                            + "' is not a number with one of the units d, h, min and s, as in 90d");
        }
        return new DurationConverter().convert(text);
    }
}
