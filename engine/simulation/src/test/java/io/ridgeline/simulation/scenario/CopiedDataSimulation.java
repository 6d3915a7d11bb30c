package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Starts from copied data in random states. `-Dsimulation.copiedData=N` sets the number of seeds.
class CopiedDataSimulation {
    private static final int SEEDS = Integer.getInteger("simulation.copiedData", 100);

    @Test
    void losesNoAcknowledgedEvent() {
        IntStream.rangeClosed(1, SEEDS).forEach(CopiedDataSimulation::run);
    }

    @Test
    void aPageThatWasRequestedBeforeATakeoverFencesNobody() {
        run(4444);
    }

    private static void run(int seed) {
        SyncMode[] modes = SyncMode.values();
        Scenario.Setup setup =
                new Scenario.Setup(2 + seed % 4, 0, modes[seed % modes.length], seed % 5 == 0);
        SimPlan plan = ScenarioDriver.plan(setup, seed);

        assertThat(
                        Simulation.runScript(plan, Set.of(), false, CopiedDataScenarios::random)
                                .failure())
                .as("seed %d", seed)
                .isNull();
    }
}
