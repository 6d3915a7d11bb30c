package io.ridgeline.simulation.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.scenario.Scenarios;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the mutants that have no scenario and that the first seeds find. `ScenariosSimulation` runs
/// the mutants with a scenario, and `engine/simulation/run --mutants` runs all of them.
@Tag("ci")
@Tag("mutants")
class MutantsSimulation {
    private static final int SEEDS = 13;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ACK_AFTER_EPOCH_DURABLE",
                "ACK_AFTER_SYNC",
                "ADOPT_BEST_LOG",
                "CONDITIONS_CHECKED",
                "CONFLICT_WAITS",
                "CONTENT_COMPARED",
                "CUT_ONLY_WHERE_DIFFERENT",
                "DISCARD_NEEDS_CONFIRMATION",
                "DISK_INDEXES_FOLLOW_TRUNCATION",
                "DISK_SYNC_IS_REAL",
                "DUPLICATE_WAITS",
                "ANSWER_IN_ORDER",
                "EPOCH_CHECKED",
                "IDS_BEFORE_CONDITIONS",
                "IDS_INCLUDE_TAIL",
                "ORDERED_NEVER_REFUSED",
                "OWN_PROMISE_FIRST",
                "OWN_SYNC_FIRST",
                "PUBLISH_CONFIRMED_ONLY",
                "WRITE_QUORUM"
            })
    void areFoundByTheFirstSeeds(String name) {
        Mutant mutant = Mutant.named(name).orElseThrow();

        assertThat(new MutantRunner(SEEDS, _ -> {}).judge(mutant).killed()).isTrue();
    }

    /// `ScenariosSimulation` compiles the others.
    @TestFactory
    Stream<DynamicTest> patchesWithoutAScenarioApplyAndCompile() {
        return Mutant.all().stream()
                .filter(mutant -> Scenarios.of(mutant.name()).isEmpty())
                .map(mutant ->
                        DynamicTest.dynamicTest(
                                mutant.name(), () -> assertThat(mutant.simulator()).isNotNull()));
    }
}
