package io.ridgeline.cli.webhook;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReceiverBackoffTest {
    private long nowNanos = Long.MAX_VALUE - 1_000;
    private final ReceiverBackoff backoff = new ReceiverBackoff(() -> nowNanos);

    private long remainingMillis() {
        return backoff.remainingNanos() / 1_000_000;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    120                           | 120000 | 120000
                    Thu, 24 Dec 2026 10:00:07 GMT |   7000 |   7000
                    0                             |    100 |    100
                    86400                         | 900000 | 900000
                    99999999999999999999999       | 900000 | 900000
                    Fri, 31 Dec 9999 23:59:59 GMT | 900000 | 900000
                    Thu, 24 Dec 2026 09:00:00 GMT |     75 |    100
                    -5                            |     75 |    100
                    soon                          |     75 |    100
                    """)
    void retryAfterIsHonouredWithinLimits(String header, long least, long most) {
        backoff.pause(Answer.parseRetryAfter(header, Instant.parse("2026-12-24T10:00:00Z")));

        assertThat(remainingMillis()).isBetween(least, most);
    }

    @Test
    void pausesDoubleOnceForAllThreadsAndBeginAnewAfterAnAnswer() {
        for (long step = 100; step < 1_000_000; step *= 2) {
            backoff.pause(null);
            backoff.pause(null);
            long expected = Math.min(step, 30_000);
            assertThat(remainingMillis()).isBetween(expected * 3 / 4, expected);
            nowNanos += backoff.remainingNanos();
        }
        backoff.reset();
        backoff.pause(null);

        assertThat(remainingMillis()).isBetween(75L, 100L);
    }

    @Test
    void anotherRequestDoesNotShortenAPause() throws InterruptedException {
        backoff.pause(Duration.ofMinutes(1));
        backoff.reset();
        backoff.pause(null);

        assertThat(remainingMillis()).isEqualTo(60_000);
        assertThat(backoff.await(Duration.ZERO)).isFalse();
    }

    @Test
    void aWarningIsDueOnceAMinute() {
        assertThat(backoff.pause(null)).isTrue();
        assertThat(backoff.reset()).isTrue();
        assertThat(backoff.pause(null)).isFalse();
        assertThat(backoff.reset()).isFalse();
        nowNanos += Duration.ofMinutes(1).toNanos();
        assertThat(backoff.pause(null)).isTrue();
    }
}
