package io.ridgeline.simulation.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.disk.DiskRule;
import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.trace.TraceFormatter;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    private static final Set<DiskRule> BROKEN = Set.of(DiskRule.SYNC_IS_REAL);

    private static RunResult run(SimPlan plan) {
        return Simulation.run(plan, BROKEN, false);
    }

    private static String promise(RunResult result) {
        return result.failure() instanceof Violation violation ? violation.promise() : "none";
    }

    @Test
    void aSmallerPlanBreaksTheSamePromise() {
        RunResult failing =
                LongStream.range(1, 500)
                        .mapToObj(seed -> run(PlanGenerator.plan(seed)))
                        .filter(result ->
                                result.failure() instanceof Violation
                                        && result.plan().faults().size() > 3)
                        .findFirst()
                        .orElseThrow();

        RunResult small = new Shrinker(failing, ShrinkerTest::run).shrink();

        assertThat(promise(small)).isEqualTo(promise(failing));
        assertThat(small.plan().faults()).hasSizeLessThan(failing.plan().faults().size());

        RunResult traced = Simulation.run(small.plan(), BROKEN, true);
        assertThat(TraceFormatter.mermaid(traced.trace().lines(), 50))
                .startsWith("sequenceDiagram\n");
        assertThat(TraceFormatter.text(traced.trace().lines(), 50)).contains("n0");
    }
}
