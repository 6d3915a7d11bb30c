package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Racing writers with overlapping queries. `-Dsimulation.races=N` sets the number of seeds.
class QueryRaceSimulation {
    private static final int SEEDS = Integer.getInteger("simulation.races", 40);

    @Test
    void noCapacityIsExceeded() {
        SyncMode[] modes = SyncMode.values();
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimPlan plan =
                    ScenarioDriver.plan(
                            new Scenario.Setup(3 + seed % 2 * 2, 0, modes[seed % modes.length]),
                            seed);
            RunResult result =
                    Simulation.runScript(
                            seed % 5 == 0 ? plan.withFileStorage() : plan,
                            Set.of(),
                            false,
                            driver -> new QueryScenarios(driver).race());
            assertThat(result.failure()).as("seed %d", seed).isNull();
            assertThat(result.coverage().of("answer.QueryConflict"))
                    .as("conflicts of seed %d", seed)
                    .isPositive();
        }
    }
}
