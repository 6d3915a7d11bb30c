package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.runner.RequiredCoverage;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Splits and merges under faults. `-Dsimulation.splits=N` sets the number of seeds.
class SplitSimulation {
    private static final long STEP_NANOS = 750_000;
    private static final int STEPS = 12;

    private static final int SEEDS = Integer.getInteger("simulation.splits", 40);

    @Test
    void breakNoPromiseUnderRandomFaults() {
        LongStream.iterate(RequiredCoverage.SEEDS + 1L, seed -> seed + 1)
                .mapToObj(PlanGenerator::plan)
                .filter(SimPlan::hasSplits)
                .limit(SEEDS)
                .forEach(plan ->
                        assertThat(Simulation.run(plan).failure())
                                .as("seed %d", plan.seed())
                                .isNull());
    }

    /// The steps follow each other within a few syncs of a millisecond.
    @ParameterizedTest(name = "merge: {0}, coordinator: {1}")
    @CsvSource({"false, true", "false, false", "true, true", "true, false"})
    void finishWhenANodeLosesPowerAtAnyStep(boolean merges, boolean ofCoordinator) {
        for (int step = 0; step < STEPS; step++) {
            long delayNanos = step * STEP_NANOS;
            SimPlan plan = ScenarioDriver.plan(SplitScenarios.SETUP, step + 1);
            RunResult result =
                    Simulation.runScript(
                            step % 4 == 0 ? plan.withFileStorage() : plan,
                            Set.of(),
                            false,
                            driver ->
                                    new SplitScenarios(driver)
                                            .losePowerAfterEnd(merges, ofCoordinator, delayNanos));

            assertThat(result.failure()).as("step %d", step).isNull();
        }
    }
}
