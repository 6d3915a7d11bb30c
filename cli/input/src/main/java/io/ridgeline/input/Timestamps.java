package io.ridgeline.input;

import io.ridgeline.client.EventData;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses timestamps as logs, databases and exports write them: ISO 8601 with common variations,
/// and numbers since 1970. Refuses ambiguous ones, and names the option that helps.
///
/// @param zone the time zone of timestamps without one; null to refuse them
/// @param unit the unit of numbers; null to detect it by their size
public record Timestamps(@Nullable ZoneId zone, @Nullable Unit unit) {
    private static final Pattern TEXT =
            Pattern.compile(
                    "([+-]?[0-9]{4,9})-([0-9]{2})-([0-9]{2})"
                            + "(?:[T ]([0-9]{2}):([0-9]{2})(?::([0-9]{2})(?:[.,]([0-9]+))?)?)?"
                            + " ?(Z|UTC|GMT|[+-][0-9]{2}(?::?[0-9]{2}(?::?[0-9]{2})?)?)?"
                            // Go adds the abbreviation of the zone to its offset.
                            + "(?:(?<=[+-][0-9]{4}) [A-Z]{3,5})?"
                            + "(?:\\[([^\\]]+)])?",
                    Pattern.CASE_INSENSITIVE);
    private static final Pattern NUMBER = Pattern.compile("[+-]?[0-9]{1,19}([.][0-9]*)?");

    /// A date without separators, alone or with hours and minutes. With seconds, too, it is outside
    /// the range of every unit.
    private static final Pattern COMPACT_DATE =
            Pattern.compile(
                    "(19|20)[0-9]{2}(0[1-9]|1[0-2])(0[1-9]|[12][0-9]|3[01])"
                            + "(([01][0-9]|2[0-3])[0-5][0-9])?");

    /// The ticks from 1970 to 2100.
    private static final BigDecimal TICKS_SPAN = new BigDecimal("41024448000000000");

    private static final int NANO_DIGITS = 9;
    private static final int LEAP_SECOND = 60;
    private static final BigInteger NANOS = BigInteger.valueOf(1_000_000_000L);

    /// The unit of numeric timestamps. By default, it is the one that gives a time between 1973 and
    /// 2286; seconds also cover earlier times. A number that fits two units is refused.
    public enum Unit {
        /// Seconds.
        S(9, 0, 10),
        /// Milliseconds.
        MS(6, 11, 13),
        /// Microseconds.
        US(3, 14, 16),
        /// Nanoseconds.
        NS(0, 17, 19),
        /// Ticks of .NET: 100 nanoseconds, counted from the year 1. Never detected.
        TICKS(621_355_968_000_000_000L),
        /// File times of Windows: 100 nanoseconds, counted from 1601. Never detected.
        FILETIME(116_444_736_000_000_000L);

        private final int nanosExponent;
        private final BigDecimal from;
        private final BigDecimal to;

        /// The number that stands for the beginning of 1970.
        private final BigDecimal epoch;

        Unit(int nanosExponent, int fromExponent, int toExponent) {
            this.nanosExponent = nanosExponent;
            this.from = fromExponent == 0 ? BigDecimal.ZERO : BigDecimal.TEN.pow(fromExponent);
            this.to = BigDecimal.TEN.pow(toExponent);
            this.epoch = BigDecimal.ZERO;
        }

        Unit(long epochTicks) {
            this.nanosExponent = 2;
            this.epoch = BigDecimal.valueOf(epochTicks);
            this.from = epoch;
            this.to = epoch.add(TICKS_SPAN);
        }

        private boolean isLikely(BigDecimal number) {
            return number.abs().compareTo(from) >= 0 && number.abs().compareTo(to) < 0;
        }
    }

    /// {@return the time}
    ///
    /// @throws DateTimeException if the text is invalid; the message says how to fix it
    public Instant parse(String text) {
        try {
            Instant time = read(text.strip());
            // Checks the range.
            var _ = EventData.json("", "").withCreated(time);
            return time;
        } catch (ArithmeticException e) {
            throw new DateTimeException(
                    "beyond what can be stored, 290,000 years before or after 1970", e);
        }
    }

    /// {@return the time in a request to a node} A request has no options for a zone or a unit, so
    /// the error names none.
    ///
    /// @throws DateTimeException if the text is not a time, or is ambiguous
    public static Instant parseUnambiguous(String text) {
        try {
            return new Timestamps(null, null).parse(text);
        } catch (DateTimeException e) {
            throw new DateTimeException(
                    "'%s' is not a time with a zone, such as 2024-05-31T13:45:40Z or 2024-05-31T15:45:40+02:00"
                            .formatted(text),
                    e);
        }
    }

    /// {@return whether a text is a date, or a date and a time, without a zone or an offset}
    public static boolean lacksZone(String text) {
        Matcher parts = TEXT.matcher(text);
        return parts.matches() && parts.group(8) == null && parts.group(9) == null;
    }

    private Instant read(String text) {
        Matcher matcher = TEXT.matcher(text);
        if (matcher.matches()) {
            return number(matcher.group(6)) == LEAP_SECOND
                    ? ofLeapSecond(text, matcher)
                    : ofText(text, matcher);
        } else if (NUMBER.matcher(text).matches()) {
            return ofNumber(text);
        }
        throw new DateTimeException(
                "'%s' is not a time: write it as 2024-05-31T13:45:40Z, with an offset as in"
                                .formatted(text)
                        + " 2024-05-31T13:45:40+02:00, or as a number of seconds since 1970");
    }

    /// RFC 3339 allows the second 60 at the end of a day in UTC. Time since 1970 does not count it,
    /// so it becomes the last microsecond before it, which keeps the order.
    private Instant ofLeapSecond(String text, Matcher parts) {
        Instant before = ofText(text, parts).truncatedTo(ChronoUnit.SECONDS);
        if (!LocalTime.ofInstant(before, ZoneOffset.UTC).equals(LocalTime.of(23, 59, 59))) {
            throw new DateTimeException(
                    "there is no time '%s': a leap second is at 23:59:60 UTC".formatted(text));
        }
        return before.plusSeconds(1).minus(1, ChronoUnit.MICROS);
    }

    private Instant ofText(String text, Matcher parts) {
        LocalDateTime local;
        try {
            local =
                    LocalDateTime.of(
                            Integer.parseInt(parts.group(1)),
                            number(parts.group(2)),
                            number(parts.group(3)),
                            number(parts.group(4)),
                            number(parts.group(5)),
                            number(parts.group(6)) == LEAP_SECOND
                                    ? LEAP_SECOND - 1
                                    : number(parts.group(6)),
                            nanos(parts.group(7)));
            String offset = parts.group(8);
            if (offset != null) {
                boolean isUtc = Character.isLetter(offset.charAt(0));
                return local.toInstant(isUtc ? ZoneOffset.UTC : ZoneOffset.of(offset));
            }
        } catch (DateTimeException e) {
            throw new DateTimeException("there is no time '" + text + "'", e);
        }
        return inZone(text, local, zoneOf(text, parts.group(9)));
    }

    private ZoneId zoneOf(String text, @Nullable String named) {
        if (named != null) {
            try {
                return ZoneId.of(named);
            } catch (DateTimeException e) {
                throw new DateTimeException("there is no time zone '" + named + "'", e);
            }
        } else if (zone == null) {
            throw new DateTimeException(
                    ("'%s' has no time zone: give the one that it is in with --zone, such as"
                                    + " --zone UTC, --zone +02:00 or --zone Europe/Berlin")
                            .formatted(text));
        }
        return zone;
    }

    private static Instant inZone(String text, LocalDateTime local, ZoneId zone) {
        List<ZoneOffset> offsets = zone.getRules().getValidOffsets(local);
        if (offsets.size() != 1) {
            throw new DateTimeException(
                    "'%s' is %s in %s, where the clocks change: add its offset, as in %s+02:00"
                            .formatted(
                                    text,
                                    offsets.isEmpty() ? "no time" : "two times",
                                    zone,
                                    local));
        }
        return local.toInstant(offsets.getFirst());
    }

    private static int number(@Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private static int nanos(@Nullable String fraction) {
        return fraction == null
                ? 0
                : Integer.parseInt((fraction + "0".repeat(NANO_DIGITS)).substring(0, NANO_DIGITS));
    }

    private Instant ofNumber(String text) {
        BigDecimal number = new BigDecimal(text);
        Unit chosen = unit == null ? detect(text, number) : unit;
        BigInteger[] parts =
                number.subtract(chosen.epoch)
                        .scaleByPowerOfTen(chosen.nanosExponent)
                        .setScale(0, RoundingMode.FLOOR)
                        .toBigInteger()
                        .divideAndRemainder(NANOS);
        return Instant.ofEpochSecond(parts[0].longValueExact(), parts[1].longValueExact());
    }

    private static Unit detect(String text, BigDecimal number) {
        if (COMPACT_DATE.matcher(text).matches()) {
            throw new DateTimeException(
                    ("%s may be a date: write that as 2024-05-31T13:45Z, or give the unit of the"
                                    + " number with --time-unit, as s, ms, us or ns since 1970")
                            .formatted(text));
        }
        List<Unit> likely = Stream.of(Unit.values()).filter(each -> each.isLikely(number)).toList();
        if (likely.size() != 1) {
            throw new DateTimeException(
                    ("the unit of %s is not clear: give it with --time-unit, as s, ms, us or ns since"
                                    + " 1970, as ticks for .NET, or as filetime for Windows")
                            .formatted(text));
        }
        return likely.getFirst();
    }

    /// {@return a unit by its name}
    ///
    /// @throws IllegalArgumentException for an unknown name
    public static Unit unit(String name) {
        return Unit.valueOf(name.toUpperCase(Locale.ROOT));
    }
}
