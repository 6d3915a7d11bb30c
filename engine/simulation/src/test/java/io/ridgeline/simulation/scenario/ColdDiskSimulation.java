package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import org.junit.jupiter.api.Test;

/// Inputs that wait for their lookups, under all faults. `engine/simulation/run` runs more of these
/// seeds.
class ColdDiskSimulation {
    private static final int RUNS = 30;

    @Test
    void heldInputsBreakNoPromise() {
        long held = 0;
        for (long seed = SimPlan.COLD_SEEDS_FROM; seed < SimPlan.COLD_SEEDS_FROM + RUNS; seed++) {
            RunResult result = Simulation.run(PlanGenerator.plan(seed, false));
            assertThat(result.failure()).as("seed %d", seed).isNull();
            held += result.coverage().of("coldInputs");
        }
        assertThat(held).isPositive();
    }
}
