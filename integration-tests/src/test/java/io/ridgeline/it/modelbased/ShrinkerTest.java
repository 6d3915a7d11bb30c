package io.ridgeline.it.modelbased;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    private final List<Integer> steps = IntStream.range(0, 61).boxed().toList();

    @Test
    void leavesOnlyTheStepsThatTheFailureNeeds() {
        assertThat(
                        Shrinker.shrink(
                                steps, some -> some.containsAll(List.of(3, 4, 29, 60)), () -> true))
                .containsExactly(3, 4, 29, 60);
    }

    @Test
    void returnsAFailingListWhenTheTimeIsOver() {
        AtomicInteger trials = new AtomicInteger();

        assertThat(
                        Shrinker.shrink(
                                steps,
                                some -> some.contains(60),
                                () -> trials.incrementAndGet() <= 2))
                .isEqualTo(steps.subList(31, 61));
    }
}
