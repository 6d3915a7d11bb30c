package io.ridgeline.cli.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryScheduleTest {
    private final RetrySchedule usual = new RetrySchedule(Duration.ofMillis(100));

    @Test
    void eightAttemptsTakeAboutADay() {
        assertThat(
                        IntStream.range(1, 8)
                                .mapToObj(attempt -> usual.after(attempt, null))
                                .reduce(Duration.ZERO, Duration::plus))
                .isBetween(Duration.ofHours(24), Duration.ofHours(25));
        assertThat(usual.after(1_000_000, null)).isEqualTo(usual.after(7, null));
    }

    @Test
    void retryAfterOnlyLengthensAPause() {
        assertThat(usual.after(1, Duration.ofMinutes(2))).isEqualTo(Duration.ofMinutes(2));
        assertThat(usual.after(4, Duration.ofMinutes(2))).isEqualTo(Duration.ofHours(1));
    }

    @Test
    void aGroupKeepsItsOwnBackoff() {
        RetrySchedule own = new RetrySchedule(Duration.ofSeconds(1));
        assertThat(own.after(3, null)).isEqualTo(Duration.ofSeconds(4));
        assertThat(own.after(99, null)).isEqualTo(Duration.ofSeconds(30));
    }
}
