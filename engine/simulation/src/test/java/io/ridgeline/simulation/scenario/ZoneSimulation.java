package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Zones that are lost and return. `-Dsimulation.zones=N` sets the number of seeds.
class ZoneSimulation {
    private static final int SEEDS = Integer.getInteger("simulation.zones", 100);

    private static void run(int seed, int nodes, Consumer<ScenarioDriver> script) {
        SyncMode[] modes = SyncMode.values();
        Scenario.Setup setup =
                new Scenario.Setup(nodes, 0, modes[seed % modes.length], seed % 5 == 0);
        SimPlan plan = ScenarioDriver.plan(setup, seed);

        assertThat(Simulation.runScript(plan, Set.of(), false, script).failure())
                .as("seed %d", seed)
                .isNull();
    }

    @Test
    void threeZonesSurviveTheLossOfAnyOne() {
        for (int seed = 1; seed <= SEEDS / 2; seed++) {
            run(seed, seed % 2 == 0 ? 3 : 5, ZoneScenarios::randomInThreeZones);
        }
    }

    @Test
    void oneOfTwoZonesGoesOnWithoutLoss() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            run(seed, 4, ZoneScenarios::randomInTwoZones);
        }
    }
}
