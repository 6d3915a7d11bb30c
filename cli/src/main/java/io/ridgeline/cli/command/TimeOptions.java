package io.ridgeline.cli.command;

import io.ridgeline.cli.output.Terminal;
import io.ridgeline.input.Timestamps;
import io.ridgeline.spi.event.Ordinals;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of every command that reads times.
public final class TimeOptions {
    /// A year or another short number, which is hardly meant as seconds since 1970.
    private static final Pattern SHORT_NUMBER = Pattern.compile("[1-9][0-9]{0,7}");

    private static final Pattern LONG_NUMBER = Pattern.compile("1?[0-9]{18}");

    @Spec(Spec.Target.MIXEE)
    CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "The time zone of timestamps without one: UTC, +02:00 or Europe/Berlin.")
    @Nullable String zone;

    @Option(
            names = "--time-unit",
            paramLabel = "s|ms|us|ns|ticks|filetime",
            description = "The unit of numeric timestamps (default: detected by size, since 1970).")
    @Nullable String unit;

    /// The value of an option, whose meaning depends on these options.
    public record Value(String text) {}

    /// {@return the reader for the times in a file, which need not come from this machine}
    public Timestamps ofFiles() {
        return timestamps(null);
    }

    /// {@return the time in an option} Without a zone, it is in that of this machine, and the user
    /// is told.
    public Instant resolve(String option, Value value, Terminal terminal) {
        String text = value.text().strip();
        if (unit == null && SHORT_NUMBER.matcher(text).matches()) {
            throw wrong(
                    "%s: '%s' is not a time; write a date as 2026-12-24, or add --time-unit for a number since 1970"
                            .formatted(option, text));
        }
        if (isOrdinal(text)) {
            terminal.warn(
                    "ORDINAL_AS_TIME",
                    "%s %s looks like an ordinal, but is taken as nanoseconds since 1970; --time-unit ns confirms that"
                            .formatted(option, text));
        }
        try {
            ZoneId local = ZoneId.systemDefault();
            Instant time = timestamps(local).parse(text);
            if (zone == null && Timestamps.lacksZone(text)) {
                terminal.warn(
                        "LOCAL_TIME",
                        "%s %s is taken as %s, in the time zone of this machine (%s); --zone chooses another"
                                .formatted(option, text, time, local));
            }
            return time;
        } catch (DateTimeException e) {
            throw wrong(option + ": " + e.getMessage());
        }
    }

    /// {@return whether a text is the ordinal of a past event} As nanoseconds, it would be a time
    /// before any commit time.
    boolean isOrdinal(String text) {
        if (unit != null || !LONG_NUMBER.matcher(text).matches()) {
            return false;
        }
        long number = Long.parseLong(text);
        return Ordinals.isTimed(number)
                && Ordinals.toMicros(number) / 1_000
                        <= Instant.now().plus(Duration.ofDays(1)).toEpochMilli()
                && number / 1_000 < Ordinals.toMicros(Ordinals.TIME_MIN);
    }

    private Timestamps timestamps(@Nullable ZoneId otherwise) {
        ZoneId region;
        try {
            region = zone == null ? otherwise : ZoneId.of(zone);
        } catch (DateTimeException _) {
            throw wrong(
                    "--zone must be a time zone such as UTC, +02:00 or Europe/Berlin: '"
                            + zone
                            + "'");
        }
        try {
            return new Timestamps(region, unit == null ? null : Timestamps.unit(unit));
        } catch (IllegalArgumentException _) {
            throw wrong("--time-unit must be s, ms, us, ns, ticks or filetime: '" + unit + "'");
        }
    }

    private ParameterException wrong(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
