package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Erasures beside all other clients, under all faults. `engine/simulation/run` runs more of these
/// seeds.
class ErasureSimulation {
    @Test
    void breakNoPromiseUnderRandomFaults() {
        run(30, false, _ -> true);
    }

    @Test
    void breakNoPromiseWithTheStoragePlugin() {
        run(10, true, _ -> true);
    }

    @Test
    void breakNoPromiseWithTransactionsQueriesAndSplits() {
        run(8, false, SimPlan::hasTransactions);
        run(8, false, SimPlan::hasQueries);
        run(8, false, SimPlan::hasSplits);
    }

    private static void run(int count, boolean fileStorage, Predicate<SimPlan> isWanted) {
        long erasures = 0;
        for (SimPlan plan :
                LongStream.iterate(SimPlan.ERASURE_SEEDS_FROM, seed -> seed + 1)
                        .mapToObj(seed -> PlanGenerator.plan(seed, fileStorage))
                        .filter(isWanted)
                        .limit(count)
                        .toList()) {
            RunResult result = Simulation.run(plan);
            assertThat(result.failure()).as("seed %d", plan.seed()).isNull();
            erasures += result.coverage().of("erasures");
        }
        assertThat(erasures).isGreaterThan(count);
    }
}
