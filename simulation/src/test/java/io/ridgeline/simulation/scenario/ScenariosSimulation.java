package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.mutant.Simulator;
import io.ridgeline.simulation.runner.Mutant;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import java.util.function.Predicate;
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

    @TestFactory
    Stream<DynamicTest> breakAPromiseWithoutTheirRule() {
        return withoutRules(rule -> !isOfARegression(rule));
    }

    /// Each mutant takes a compilation.
    @TestFactory
    @Tag("ci")
    Stream<DynamicTest> reachTheDefectsThatSeedsHaveFound() {
        return withoutRules(ScenariosSimulation::isOfARegression);
    }

    private static boolean isOfARegression(String rule) {
        return RegressionScenarios.all().stream()
                .anyMatch(scenario -> scenario.rules().contains(rule));
    }

    private static Stream<DynamicTest> withoutRules(Predicate<String> rules) {
        return Mutant.all().stream()
                .filter(mutant ->
                        rules.test(mutant.name()) && !Scenarios.of(mutant.name()).isEmpty())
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
