package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.mutant.Simulator;
import io.ridgeline.simulation.runner.Mutant;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Each scenario succeeds with the real engine, and breaks a promise if its rule is left out.
@Tag("mutants")
class ScenariosSimulation {
    @TestFactory
    Stream<DynamicTest> succeedWithAllRules() {
        return Scenarios.all().stream()
                .map(scenario ->
                        DynamicTest.dynamicTest(
                                scenario.name(),
                                () ->
                                        assertThat(
                                                        Simulation.run(scenario, Set.of(), false)
                                                                .failure())
                                                .isNull()));
    }

    /// Each mutant takes a compilation.
    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> breakAPromiseWithoutTheirRule() {
        return Mutant.all().stream()
                .filter(mutant -> !Scenarios.of(mutant.name()).isEmpty())
                .flatMap(mutant -> {
                    Simulator simulator = mutant.simulator();
                    return Scenarios.of(mutant.name()).stream()
                            .map(scenario -> without(mutant, simulator, scenario.name()));
                });
    }

    private static DynamicTest without(Mutant mutant, Simulator simulator, String scenario) {
        return DynamicTest.dynamicTest(
                mutant.name() + " in " + scenario,
                () -> assertThat(simulator.runScenario(scenario).violation()).isNotEmpty());
    }
}
