package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.FaultKind;
import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Wiped nodes copy whole buckets, under all faults. `engine/simulation/run` runs more of these
/// seeds.
class BucketCopySimulation {
    @ParameterizedTest
    @CsvSource({"false,30", "true,15"})
    void breaksNoPromise(boolean fileStorage, int runs) {
        long installed = 0;
        for (SimPlan plan :
                LongStream.iterate(SimPlan.COPY_SEEDS_FROM, seed -> seed + 1)
                        .mapToObj(seed -> PlanGenerator.plan(seed, fileStorage))
                        .filter(BucketCopySimulation::wipes)
                        .limit(runs)
                        .toList()) {
            RunResult result = Simulation.run(plan);
            assertThat(result.failure()).as("seed %d", plan.seed()).isNull();
            installed += result.coverage().of("bucketCopies.installed");
        }
        assertThat(installed).isGreaterThan(2);
    }

    private static boolean wipes(SimPlan plan) {
        return plan.faults().stream().anyMatch(fault -> fault.kind() == FaultKind.WIPE);
    }
}
