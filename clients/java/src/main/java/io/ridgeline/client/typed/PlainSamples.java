package io.ridgeline.client.typed;

import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The values that [Samples] gives to components of the JDK's types.
final class PlainSamples {
    /// Day and month can be swapped, and the date in UTC is another.
    private static final ZonedDateTime TIME =
            ZonedDateTime.parse("2025-03-04T00:30+01:00[Europe/Paris]");

    private PlainSamples() {}

    /// {@return a value of a type; null if it has none for it} Strings and numbers follow from the
    /// name of the component, so that swapped ones are noticed.
    ///
    /// @param isModest whether numbers are small, and they and times have few digits
    static @Nullable Object of(Class<?> type, String name, boolean isModest) {
        int number = isModest ? 1 : 2 + Math.floorMod(name.hashCode(), 97);
        int wide = isModest ? number : 100_000_001 + 2 * number;
        long large = isModest ? number : 10_000_000_000_000_001L + 2L * number;
        double fraction = isModest ? number : number + 0.123456789;
        ZonedDateTime time = isModest ? TIME : TIME.plusNanos(15_123_456_789L);
        List<Object> candidates =
                List.of(
                        name,
                        wide,
                        large,
                        fraction,
                        number + (isModest ? 0f : 0.5f),
                        (short) (isModest ? number : 1_000 + number),
                        (byte) number,
                        true,
                        'x',
                        new BigDecimal(number + (isModest ? ".00" : ".123456789012345678")),
                        BigInteger.valueOf(number).shiftLeft(isModest ? 0 : Long.SIZE),
                        OptionalInt.of(wide),
                        OptionalLong.of(large),
                        OptionalDouble.of(fraction),
                        UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)),
                        time,
                        time.toInstant(),
                        time.toOffsetDateTime(),
                        time.toOffsetDateTime().toOffsetTime(),
                        time.toLocalDateTime(),
                        time.toLocalDate(),
                        time.toLocalTime(),
                        time.getZone(),
                        time.getOffset(),
                        Year.from(time),
                        YearMonth.from(time),
                        MonthDay.from(time),
                        Date.from(time.toInstant()),
                        Duration.ofSeconds(number),
                        Period.ofDays(number),
                        URI.create("https://example.org/"),
                        Currency.getInstance("EUR"),
                        Locale.GERMANY);
        Class<?> boxed = MethodType.methodType(type).wrap().returnType();
        return candidates.stream().filter(boxed::isInstance).findFirst().orElse(null);
    }
}
