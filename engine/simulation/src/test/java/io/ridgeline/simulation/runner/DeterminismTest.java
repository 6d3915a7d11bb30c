package io.ridgeline.simulation.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.PlanGenerator;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeterminismTest {
    @Test
    void theSameSeedRepeatsARunExactly() {
        for (long seed = 1; seed <= 25; seed++) {
            RunResult first = Simulation.run(PlanGenerator.plan(seed));
            RunResult second = Simulation.run(PlanGenerator.plan(seed));

            assertThat(second.hash()).as("seed %d", seed).isEqualTo(first.hash());
            assertThat(second.steps()).isEqualTo(first.steps());
            assertThat(second.coverage().counts()).isEqualTo(first.coverage().counts());
        }
    }

    @Test
    void theSameSeedRepeatsARunWithTheStoragePlugin() {
        for (long seed = 1; seed <= 3; seed++) {
            long first = Simulation.run(PlanGenerator.plan(seed, true)).hash();

            assertThat(Simulation.run(PlanGenerator.plan(seed, true)).hash()).isEqualTo(first);
        }
    }

    @Test
    void tracingDoesNotChangeARun() {
        RunResult silent = Simulation.run(PlanGenerator.plan(7));
        RunResult traced = Simulation.run(PlanGenerator.plan(7), Set.of(), true);

        assertThat(traced.hash()).isEqualTo(silent.hash());
        assertThat(traced.trace().lines()).isNotEmpty();
    }

    @Test
    void differentSeedsGiveDifferentRuns() {
        Set<Long> hashes = new HashSet<>();
        for (long seed = 1; seed <= 20; seed++) {
            hashes.add(Simulation.run(PlanGenerator.plan(seed)).hash());
        }

        assertThat(hashes).hasSize(20);
    }
}
