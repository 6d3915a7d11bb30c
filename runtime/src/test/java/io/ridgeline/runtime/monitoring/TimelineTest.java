package io.ridgeline.runtime.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TimelineTest {
    private static final long SECOND = 1_000_000_000;

    private final Timeline timeline = new Timeline();

    @Test
    void agesOfAWholeDayAreCloseLowerBounds() {
        long day = 86_400;
        for (long second = 0; second <= day; second++) {
            timeline.add(second, second * SECOND);
        }
        for (long age = 0; age <= day; age++) {
            assertThat(timeline.ageSeconds(day - age, day * SECOND))
                    .isBetween(0.7 * age, 1.0 * age);
        }
    }

    @Test
    void aTruncationKeepsTheAgeOfTheRemainingValues() {
        timeline.add(10, 0);
        timeline.add(5, SECOND);
        timeline.add(10, 2 * SECOND);
        assertThat(Stream.of(5, 6, 11).map(value -> timeline.ageSeconds(value, 3 * SECOND)))
                .containsExactly(3.0, 1.0, 0.0);
    }
}
