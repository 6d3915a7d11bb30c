package io.ridgeline.simulation.retention;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.checker.Violation;
import org.junit.jupiter.api.Test;

/// More seeds: `-Dsimulation.retention=N`.
class RetentionSimulation {
    @Test
    void retentionDeletesWhatIsDueAndNothingElse() {
        int seeds = Integer.getInteger("simulation.retention", 2_000);
        long deleted = 0;
        for (int seed = 0; seed < seeds; seed++) {
            try {
                deleted += new RetentionRun(seed).run();
            } catch (Violation e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        assertThat(deleted).isGreaterThan(10L * seeds);
    }
}
