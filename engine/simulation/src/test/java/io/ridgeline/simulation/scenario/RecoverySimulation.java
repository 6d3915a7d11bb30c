package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Last-resort recoveries in random states. `-Dsimulation.recoveries=N` sets the number of seeds.
class RecoverySimulation {
    private static final int SEEDS = Integer.getInteger("simulation.recoveries", 100);

    @Test
    void losesOnlyEventsAfterTheFork() {
        SyncMode[] modes = SyncMode.values();
        for (int seed = 1; seed <= SEEDS; seed++) {
            Scenario.Setup setup =
                    new Scenario.Setup(2 + seed % 4, 0, modes[seed % modes.length], seed % 5 == 0);
            SimPlan plan = ScenarioDriver.plan(setup, seed);

            assertThat(
                            Simulation.runScript(plan, Set.of(), false, RecoveryScenarios::random)
                                    .failure())
                    .as("seed %d", seed)
                    .isNull();
        }
    }
}
