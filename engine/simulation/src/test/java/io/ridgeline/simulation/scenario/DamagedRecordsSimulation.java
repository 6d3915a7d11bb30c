package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Runs the real engine with the real storage plugin, and damages one record of a log on one of
/// three nodes, at many positions. The record must be repaired or the replica rebuilt, so that any
/// two of the nodes suffice afterwards.
class DamagedRecordsSimulation {
    private static final int PLACES = 60;

    /// The used fraction of the first segment.
    private static final double USED = 0.6;

    @Test
    void everyDamagedRecordIsRepaired() {
        long repaired = 0;
        for (int place = 0; place < PLACES; place++) {
            double at = place * USED / PLACES;
            RunResult result =
                    Simulation.runScript(
                            ScenarioDriver.plan(new Scenario.Setup(3)).withFileStorage(),
                            Set.of(),
                            false,
                            driver -> damage(driver, at));
            assertThat(result.failure()).as("damage at %f of a segment", at).isNull();
            repaired += result.coverage().of("Repaired");
        }
        assertThat(repaired).isPositive();
    }

    private static void damage(ScenarioDriver driver, double place) {
        driver.startAll();
        for (int epoch = 0; epoch < 3; epoch++) {
            for (int i = 0; i < 3; i++) {
                driver.appendAcknowledged(driver.awaitCoordinator());
            }
            driver.run(1);
            SimNode old = driver.awaitCoordinator();
            driver.crash(old);
            driver.await("new coordinator", 20, () -> driver.coordinator() != null);
            driver.start(old);
            driver.run(3);
        }
        SimNode a = driver.awaitCoordinator();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.crash(b);
        b.storage().damage(driver.cluster().partitions().getFirst(), place, false);
        driver.start(b);
        driver.await(
                "repaired replica that votes",
                30,
                () -> driver.isVoter(b) && driver.status(b).damagedEntries() == 0);
        driver.crash(c);
        driver.await("coordinator", 20, driver::allHaveCoordinators);
        driver.appendAcknowledged(driver.awaitCoordinator());
    }
}
