package io.ridgeline.api.forms;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IsoTimesTest {
    @ParameterizedTest
    @ValueSource(
            longs = {
                -70_000_000_001L,
                -1,
                0,
                1,
                951_782_400,
                1_798_106_399,
                1_798_106_400,
                253_402_300_799L,
                253_402_300_801L,
                31_556_889_864_403_199L
            })
    void aTimeHasTheTextThatTheJdkGivesIt(long seconds) {
        for (int nanos : new int[] {0, 1, 1_000, 10_000, 1_000_000, 100_000_000, 999_999_999}) {
            Instant time = Instant.ofEpochSecond(seconds, nanos);
            assertThat(IsoTimes.format(time)).isEqualTo(time.toString());
        }
    }
}
