package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Restores from a backup under random faults. `-Dsimulation.restores=N` sets the number of seeds.
class RestoreSimulation {
    private static final int SEEDS = Integer.getInteger("simulation.restores", 60);

    @Test
    void endsWithExactlyTheEventsOfTheBackup() {
        SyncMode[] modes = SyncMode.values();
        for (int seed = 1; seed <= SEEDS; seed++) {
            Scenario.Setup setup =
                    new Scenario.Setup(1 + seed % 5, 0, modes[seed % modes.length], seed % 4 == 0);
            SimPlan plan = ScenarioDriver.plan(setup, seed);

            assertThat(
                            Simulation.runScript(plan, Set.of(), false, RestoreScenarios::random)
                                    .failure())
                    .as("seed %d", seed)
                    .isNull();
        }
    }
}
