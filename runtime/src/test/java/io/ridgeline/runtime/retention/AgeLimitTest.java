package io.ridgeline.runtime.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.RecordedEvent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AgeLimitTest {
    private static final long SECOND = 1_000_000;
    private static final long MINUTE_MILLIS = 60_000;

    private static boolean isExpired(long commitSeconds, Optional<Long> firstCommitMicros) {
        return new AgeLimit(() -> firstCommitMicros, 10, 100 * SECOND)
                .isExpired(
                        RecordedEvent.newBuilder()
                                .setCommitMicros(commitSeconds * SECOND)
                                .setCreatedMicros(1)
                                .build());
    }

    @Test
    void onlyTheCommitTimeCounts() {
        assertThat(List.of(isExpired(90, Optional.empty()), isExpired(91, Optional.empty())))
                .containsExactly(true, false);
    }

    @Test
    void eventsFromBeforeCommitTimesCountFromTheFirstOne() {
        assertThat(
                        List.of(
                                isExpired(0, Optional.empty()),
                                isExpired(0, Optional.of(91 * SECOND)),
                                isExpired(0, Optional.of(90 * SECOND))))
                .containsExactly(false, false, true);
    }

    @Test
    void aClockThatJumpsAheadIsDistrustedUntilItIsCorrectedOrADayHasPassed() {
        WallClockGuard clock = new WallClockGuard();
        long year = TimeUnit.DAYS.toMillis(365);
        long day = TimeUnit.DAYS.toMillis(1);

        assertThat(clock.micros(0, 0)).hasValue(0);
        assertThat(clock.micros(MINUTE_MILLIS, 0)).isPresent();
        assertThat(clock.micros(year, 0)).isEmpty();
        assertThat(clock.micros(MINUTE_MILLIS, 0)).isPresent();
        assertThat(clock.micros(year, 0)).isEmpty();
        assertThat(clock.micros(year + day - 1, TimeUnit.MILLISECONDS.toNanos(day - 1))).isEmpty();
        assertThat(clock.micros(year + day, TimeUnit.MILLISECONDS.toNanos(day))).isPresent();
    }
}
