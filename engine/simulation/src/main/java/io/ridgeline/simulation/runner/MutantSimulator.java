package io.ridgeline.simulation.runner;

import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.disk.DiskRule;
import io.ridgeline.simulation.mutant.Simulator;
import io.ridgeline.simulation.plan.PlanGenerator;
import io.ridgeline.simulation.scenario.Scenario;
import io.ridgeline.simulation.scenario.Scenarios;
import java.io.PrintStream;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs the simulator with a mutant. The class loader of a patched engine creates it by reflection.
public final class MutantSimulator implements Simulator {
    private final Set<DiskRule> broken;

    /// @param mutant the name of the mutant
    public MutantSimulator(String mutant) {
        broken = Mutant.broken(mutant);
    }

    @Override
    public Outcome runScenario(String name) {
        for (Scenario scenario : Scenarios.all()) {
            if (scenario.name().equals(name)) {
                return outcome(Simulation.run(scenario, broken, false));
            }
        }
        throw new IllegalArgumentException("no scenario " + name);
    }

    @Override
    public Outcome runSeed(long seed) {
        return outcome(Simulation.run(PlanGenerator.plan(seed), broken, false));
    }

    private static Outcome outcome(RunResult result) {
        @Nullable Throwable failure = result.failure();
        String violation =
                switch (failure) {
                    case null -> "";
                    case Violation violated -> violated.promise();
                    default -> failure.getClass().getSimpleName();
                };
        return new Outcome(result.steps(), violation);
    }

    @Override
    public int main(String[] arguments, PrintStream out, PrintStream err)
            throws InterruptedException {
        return SimulationMain.run(arguments, broken, out, err);
    }
}
