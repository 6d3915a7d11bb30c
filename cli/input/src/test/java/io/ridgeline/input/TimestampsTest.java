package io.ridgeline.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimestampsTest {
    private static final Timestamps PLAIN = new Timestamps(null, null);
    private static final Timestamps BERLIN = new Timestamps(ZoneId.of("Europe/Berlin"), null);

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    2011-10-11T13:45:40Z                        | 2011-10-11T13:45:40Z
                    2011-10-11 13:45:40+02:00                   | 2011-10-11T11:45:40Z
                    2011-10-11T13:45:40.123456+0100             | 2011-10-11T12:45:40.123456Z
                    2011-10-11 13:45:40,5 UTC                   | 2011-10-11T13:45:40.500Z
                    2011-10-11t13:45z                           | 2011-10-11T13:45:00Z
                    2011-10-11 13:45:40 -07                     | 2011-10-11T20:45:40Z
                    2011-10-11T13:45:40+02:00[Europe/Berlin]    | 2011-10-11T11:45:40Z
                    2011-10-11T13:45:40[Europe/Berlin]          | 2011-10-11T11:45:40Z
                    2011-10-11Z                                 | 2011-10-11T00:00:00Z
                    -0001-01-01T00:00:00Z                       | -0001-01-01T00:00:00Z
                    +12345-01-01T00:00:00Z                      | +12345-01-01T00:00:00Z
                    0                                           | 1970-01-01T00:00:00Z
                    -1                                          | 1969-12-31T23:59:59Z
                    1544712660                                  | 2018-12-13T14:51:00Z
                    1544712660.300                              | 2018-12-13T14:51:00.300Z
                    1544712660300                               | 2018-12-13T14:51:00.300Z
                    1544712660300123                            | 2018-12-13T14:51:00.300123Z
                    1544712660300123456                         | 2018-12-13T14:51:00.300123456Z
                    """)
    void areReadInTheirCommonForms(String text, Instant expected) {
        assertThat(PLAIN.parse(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    1980-01-01T00:00:00    | --zone
                    1980-01-01             | --zone
                    86400000000            | --time-unit
                    20111011               | --time-unit
                    202403041345           | may be a date
                    20240304134540         | --time-unit
                    20240304134540123      | --time-unit
                    638451567400000000     | ticks for .NET
                    133540335400000000     | filetime for Windows
                    10/11/2011 13:45       | write it as
                    Tue Oct 11 13:45:40    | write it as
                    2011-02-30T00:00:00Z   | there is no time
                    2011-10-11T25:00:00Z   | there is no time
                    2011-10-11T13:45[Mars] | there is no time zone
                    """)
    void areRefusedWithTheWayOutIfTheyAreNotClear(String text, String wayOut) {
        assertThatThrownBy(() -> PLAIN.parse(text))
                .isInstanceOf(DateTimeException.class)
                .hasMessageContaining(wayOut);
    }

    @Test
    void withoutAZoneAreInTheGivenOne() {
        assertThat(BERLIN.parse("1980-07-01 12:00:00")).isEqualTo("1980-07-01T10:00:00Z");
        assertThat(BERLIN.parse("1980-07-01 12:00:00Z")).isEqualTo("1980-07-01T12:00:00Z");
        assertThatThrownBy(() -> BERLIN.parse("2024-03-31 02:30:00"))
                .hasMessageContaining("no time");
        assertThatThrownBy(() -> BERLIN.parse("2024-10-27 02:30:00"))
                .hasMessageContaining("two times");
    }

    @ParameterizedTest
    @CsvSource({
        "ticks, 638451567400000001, 2024-03-04T13:45:40.000000100Z",
        "filetime, 133540335400000000, 2024-03-04T13:45:40Z",
        "ns, 638451567400000000, 1990-03-26T11:39:27.400Z",
        "ms, 202403041345, 1976-05-31T15:04:01.345Z"
    })
    void aUnitSettlesAnAmbiguousNumber(String unit, String text, Instant expected) {
        assertThat(new Timestamps(null, Timestamps.unit(unit)).parse(text)).isEqualTo(expected);
    }

    @Test
    void haveTheGivenUnit() {
        Timestamps millis = new Timestamps(null, Timestamps.unit("ms"));
        assertThat(millis.parse("86400000")).isEqualTo("1970-01-02T00:00:00Z");
        assertThat(millis.parse("-1")).isEqualTo("1969-12-31T23:59:59.999Z");
    }
}
