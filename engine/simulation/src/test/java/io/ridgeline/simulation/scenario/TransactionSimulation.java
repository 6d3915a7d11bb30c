package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Transactions over several keys under frequent takeovers. `-Dsimulation.transactions=N` sets the
/// number of seeds.
class TransactionSimulation {
    private static final int SEEDS = Integer.getInteger("simulation.transactions", 40);

    @Test
    void areAtomicAndSerializable() {
        SyncMode[] modes = SyncMode.values();
        long committed = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            SimPlan plan =
                    ScenarioDriver.plan(
                            new Scenario.Setup(
                                    3 + seed % 2 * 2,
                                    0,
                                    modes[seed % modes.length],
                                    seed % 7 == 0,
                                    3),
                            seed);
            RunResult result =
                    Simulation.runScript(
                            seed % 5 == 0 ? plan.withFileStorage() : plan,
                            Set.of(),
                            false,
                            driver -> new TransactionScenarios(driver).random());
            assertThat(result.failure()).as("seed %d", seed).isNull();
            committed += result.coverage().of("transaction.Committed");
        }
        assertThat(committed).isGreaterThan(10L * SEEDS);
    }
}
