package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import org.junit.jupiter.api.Test;

/// Monitors of the hosts under all faults. `engine/simulation/run` runs more of these seeds.
class HealthSimulation {
    private static final int RUNS = 25;

    @Test
    void diagnosesBreakNoPromise() {
        long changes = 0;
        for (int i = 0; i < RUNS; i++) {
            long seed = SimPlan.HEALTH_SEEDS_FROM + 2L * i;
            RunResult result = Simulation.run(PlanGenerator.plan(seed, false));
            assertThat(result.failure()).as("seed %d", seed).isNull();
            changes += result.coverage().of("sickNodesChanged");
        }
        assertThat(changes).isPositive();
    }
}
