package io.ridgeline.simulation.scenario;

import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.timer.TimerRun;
import io.ridgeline.simulation.trace.Coverage;
import io.ridgeline.simulation.trace.Trace;
import java.util.List;
import java.util.Set;

/// The runs for the rules J of timers. Each brings a cluster of its own.
final class TimerScenarios {
    private static final int SEEDS = 8;

    private TimerScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "J1 to J10: timers under faults, splits and wrong clocks",
                        List.of(
                                "TIMER_DELAY_OF_MAJORITY",
                                "TIMER_DISTRUSTS_JUMPS",
                                "TIMER_FINDS_LATER_ONES",
                                "TIMER_FIRES_IF_PENDING",
                                "TIMER_FOLLOWS_LOG",
                                "TIMER_HIDDEN_FROM_QUERIES",
                                "TIMER_INCLUDES_ANCESTORS",
                                "TIMER_IS_RETRIED",
                                "TIMER_LEAVES_ROOM",
                                "TIMER_NEEDS_OPEN_STREAM",
                                "TIMER_PROGRESS_COVERS_QUEUE",
                                "TIMER_REPEAT_IGNORES_TIME",
                                "TIMER_RESUMES",
                                "TIMER_STAYS_PAUSED",
                                "TIMER_SURVIVES_DAMAGE",
                                "TIMER_SURVIVES_TAKEN_ID",
                                "TIMER_WAITS_FOR_ITS_TIME"),
                        new Scenario.Setup(1),
                        driver -> {
                            driver.startAll();
                            for (int i = 0; i < SEEDS; i++) {
                                SimPlan plan = PlanGenerator.plan(SimPlan.TIMER_SEEDS_FROM + i);
                                new TimerRun(
                                                new SimCluster(
                                                        plan,
                                                        Set.of(),
                                                        new Trace(false),
                                                        new Coverage()))
                                        .run();
                            }
                        }));
    }
}
