package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Raises old logs amid crashes. `-Dsimulation.oldLogs=N` sets the number of seeds.
class OldLogSimulation {
    private static final int SEEDS = Integer.getInteger("simulation.oldLogs", 100);

    @Test
    void aCrashDuringTheRaiseLosesNothing() {
        IntStream.rangeClosed(1, SEEDS).forEach(OldLogSimulation::run);
    }

    private static void run(int seed) {
        SyncMode[] modes = SyncMode.values();
        Scenario.Setup setup = new Scenario.Setup(1 + seed % 5, 0, modes[seed % modes.length]);
        SimPlan plan = ScenarioDriver.plan(setup, seed);
        assertThat(Simulation.runScript(plan, Set.of(), false, OldLogScenarios::random).failure())
                .as("seed %d", seed)
                .isNull();
    }
}
