package io.ridgeline.simulation.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.plan.PlanGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Seeds that once failed. `docs/verification.md` describes the defects that they found.
class RegressionSeedsSimulation {
    @ParameterizedTest
    @ValueSource(
            longs = {
                6, 18, 20, 169, 250, 667, 921, 992, 1704, 1846, 1865, 1941, 2547, 10324, 10578,
                10732, 10827, 12960, 13015, 13053, 20323, 21484, 21820, 22897, 23355, 24217,
                5000684, 5004449, 5010299, 201646, 202990, 86005, 20029161, 20069875, 20093654,
                411081946, 700011319, 700106677, 700237648, 810111846, 900442422, 1590, 156, 41734,
                910002372, 910039732
            })
    void breaksNoPromise(long seed) {
        assertThat(Simulation.run(PlanGenerator.plan(seed)).failure()).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {5214, 950003773, 950025493, 950069130, 20494})
    void breaksNoPromiseWithTheStoragePlugin(long seed) {
        assertThat(Simulation.run(PlanGenerator.plan(seed, true)).failure()).isNull();
    }
}
