package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A node loses power at each step of a split or merge. The steps follow each other within a few
/// syncs of a millisecond.
class SplitSimulation {
    private static final long STEP_NANOS = 500_000;
    private static final int STEPS = 20;

    @ParameterizedTest(name = "merge: {0}, coordinator: {1}")
    @CsvSource({"false, true", "false, false", "true, true", "true, false"})
    void finishesAndKeepsEveryPromise(boolean merges, boolean ofCoordinator) {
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
