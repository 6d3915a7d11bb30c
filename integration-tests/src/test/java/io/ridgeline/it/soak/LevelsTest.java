package io.ridgeline.it.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.it.soak.Levels.Sample;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LevelsTest {
    private static List<String> check(int samples, IntFunction<Sample> sample) {
        Levels levels = new Levels();
        IntStream.range(0, samples).mapToObj(sample).forEach(levels::add);
        return levels.check();
    }

    @Test
    void aWarmUpAndSingleSpikesAreNotGrowth() {
        assertThat(
                        check(
                                40,
                                i ->
                                        new Sample(
                                                Math.min(30 + 3 * i, 60),
                                                400,
                                                50,
                                                200,
                                                i == 38 ? 90 : 4,
                                                9)))
                .containsExactly(
                        "heap in MiB: 60.0, then 60.0",
                        "resident memory in MiB: 400.0, then 400.0",
                        "threads: 50.0, then 50.0",
                        "open files: 200.0, then 200.0",
                        "median latency in ms: 4.0, then 4.0");
    }

    @Test
    void aSteadyLeakFails() {
        assertThatThrownBy(() -> check(40, i -> new Sample(60, 400, 50 + i / 2, 200, 4, 9)))
                .hasMessageContaining("but was: [\"threads: 55.0, then 65.0\"]");
    }

    @Test
    void aShortRunSaysThatItProvesNothing() {
        assertThat(check(3, _ -> new Sample(60, 400, 50, 200, 4, 9)))
                .containsExactly("growth is not checked: that needs 16 samples, and there are 3");
    }
}
