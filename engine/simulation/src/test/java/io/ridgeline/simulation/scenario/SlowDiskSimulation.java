package io.ridgeline.simulation.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.runner.RunResult;
import io.ridgeline.simulation.runner.Simulation;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// A coordinator with a slow disk transfers its partition. As it is the oldest replica, the
/// partition returns to it, but only once its disk is fast again (H13).
class SlowDiskSimulation {
    private static final long SECOND = 1_000_000_000;

    @Test
    void partitionsReturnOnceTheDiskIsFastAgain() {
        RunResult result =
                Simulation.runScript(
                        ScenarioDriver.plan(
                                new Scenario.Setup(3, 0, SyncMode.OVERLAPPING_BY_POSITION)),
                        Set.of(),
                        false,
                        SlowDiskSimulation::runPlan);

        assertThat(result.failure()).isNull();
    }

    private static void runPlan(ScenarioDriver driver) {
        driver.startAll();
        SimNode oldest = driver.awaitCoordinator();
        driver.appendAcknowledged(oldest);
        oldest.slowSyncs(4 * SECOND);
        driver.append(oldest, driver.operation("s"));
        driver.await(
                "new coordinator",
                60,
                () -> driver.allHaveCoordinators() && driver.coordinator() != oldest);
        long transfers = driver.count("Transfer.STARTED");
        for (int i = 0; i < 100; i++) {
            driver.append(driver.awaitCoordinator(), driver.operation("s"));
            driver.run(1);
            ScenarioDriver.require(
                    driver.count("Transfer.STARTED") == transfers,
                    "a node with a slow disk does not coordinate",
                    "the partition was transferred back after " + i + " s");
        }
        ScenarioDriver.require(
                transfers > 0 && driver.coordinator() != oldest,
                "a node with a slow disk does not coordinate",
                "the partition was not transferred");
        oldest.slowSyncs(0);
        driver.append(driver.awaitCoordinator(), driver.operation("s"));
        driver.await("return", 600, () -> driver.coordinator() == oldest);
    }
}
