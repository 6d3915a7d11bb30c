package io.ridgeline.engine.retention;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RetentionClockTest {
    private static final long DAY = 86_400_000_000L;
    private static final long START = 20_000 * DAY;

    private RetentionClock clock = new RetentionClock(new RetentionClock.State(START, 0, 0));

    private RetentionClock.Reading alone(long wallDays, long runningDays, long confirmed) {
        return clock.read(List.of(START + wallDays * DAY), 1, runningDays * DAY, confirmed);
    }

    @Test
    void nothingExpiresWithoutAMajority() {
        assertThat(
                        List.of(
                                clock.read(List.of(START), 3, 0, 0),
                                clock.read(List.of(START, START + DAY), 3, 0, 0)))
                .containsOnly(RetentionClock.Reading.UNKNOWN);
        assertThat(RetentionClock.Reading.UNKNOWN.isExpired(1, 1)).isFalse();
    }

    @Test
    void aLongDowntimeIsDoubtedAlsoIfAMajorityAgrees() {
        assertThat(clock.read(List.of(0L, START + 9 * DAY, START + 9 * DAY), 3, 0, 0))
                .isEqualTo(new RetentionClock.Reading(START + 9 * DAY, 9 * DAY, 0));
    }

    @Test
    void aMajorityWithoutADoubtEndsTheDoubtOfANodeThatWasAway() {
        long now = START + 9 * DAY;
        List<Long> walls = List.of(now, now, now);
        for (List<Long> tooFew : List.of(List.of(now), List.of(now, 0L), List.of(START, START))) {
            assertThat(clock.read(walls, 3, 0, RetentionClock.witnessed(tooFew, 3)).lead())
                    .isEqualTo(9 * DAY);
        }
        assertThat(clock.read(walls, 3, 0, RetentionClock.witnessed(List.of(now, now), 3)).lead())
                .isZero();
    }

    @Test
    void aShortDowntimeIsBelieved() {
        assertThat(clock.read(List.of(0L, START + DAY, START + DAY), 3, 0, 0).lead()).isZero();
    }

    @Test
    void afterAJumpEventsOnBothSidesOfItAgeByTheRunningTime() {
        alone(0, 0, 0);
        alone(100, 0, 0);
        for (long commit : List.of(START, START + 100 * DAY)) {
            assertThat(alone(101, 1, 0).isExpired(commit, 2 * 86_400)).isFalse();
        }
        assertThat(alone(102, 2, 0).isExpired(START + 100 * DAY, 2 * 86_400)).isTrue();
    }

    @Test
    void theDoubtOutlastsARestartAndOnlyALaterConfirmationEndsIt() {
        assertThat(alone(5, 0, 0).lead()).isEqualTo(5 * DAY);
        clock = new RetentionClock(clock.state());
        assertThat(alone(5, 0, START).lead()).isEqualTo(5 * DAY);
        assertThat(alone(5, 0, START + 5 * DAY).lead()).isZero();
    }

    @Test
    void aCorrectionEndsTheDoubt() {
        alone(100, 0, 0);
        assertThat(alone(1, 1, 0).lead()).isZero();
    }
}
