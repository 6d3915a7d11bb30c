package io.ridgeline.simulation.timer;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.runner.RequiredCoverage;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import io.ridgeline.simulation.trace.Coverage;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Timers under all faults. `engine/simulation/run` runs more of these seeds.
class TimerSimulation {
    @Test
    void eachTimerFiresOnceOrIsCancelled() {
        run(25, false);
    }

    @Test
    void eachTimerFiresOnceOrIsCancelledWithTheStoragePlugin() {
        run(5, true);
    }

    @Test
    void aLogOfThePreviousReleaseTakesTimersAndSplitsWithoutAnUpgrade() {
        for (long seed : new long[] {6_443_900_333L, 6_443_900_531L}) {
            RunResult result = Simulation.run(PlanGenerator.plan(seed));

            assertThat(result.failure()).as("seed %d", seed).isNull();
            assertThat(result.coverage().of("LogVersionRaised")).isZero();
        }
    }

    @Test
    void theSeedsForTimersMustCoverTheirOwnEventsOnly() {
        assertThat(RequiredCoverage.missing(new Coverage(), SimPlan.TIMER_SEEDS_FROM))
                .contains("timers.fired", "fault.CRASH")
                .doesNotContain("transaction.Committed", "fault.CLOCK_JUMP");
    }

    private static void run(int count, boolean fileStorage) {
        long fired = 0;
        for (long seed :
                LongStream.range(SimPlan.TIMER_SEEDS_FROM, SimPlan.TIMER_SEEDS_FROM + count)
                        .toArray()) {
            RunResult result = Simulation.run(PlanGenerator.plan(seed, fileStorage));
            assertThat(result.failure()).as("seed %d", seed).isNull();
            fired += result.coverage().of("timers.fired");
        }
        assertThat(fired).isGreaterThan(10L * count);
    }
}
