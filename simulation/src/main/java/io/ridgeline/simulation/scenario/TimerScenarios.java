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
    private TimerScenarios() {}

    static List<Scenario> all() {
        return List.of();
    }

    /// @param run the distance of a seed from the first one with timers
    private static Scenario scenario(String name, long run, String... mutants) {
        SimPlan plan = PlanGenerator.plan(SimPlan.TIMER_SEEDS_FROM + run);
        return new Scenario(
                name,
                List.of(mutants),
                new Scenario.Setup(1),
                driver -> {
                    driver.startAll();
                    new TimerRun(new SimCluster(plan, Set.of(), new Trace(false), new Coverage()))
                            .run();
                });
    }
}
