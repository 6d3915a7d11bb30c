package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.shard.Shard;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// Schedules in which all partitions of a node move to another one (U12).
final class TransferRampScenarios {
    private static final int PARTITIONS = 20;

    /// The number of partitions that have moved in the middle of each step.
    private static final List<Integer> GRADUAL = List.of(1, 3, 7, 15, PARTITIONS);

    private static final double STEP_SECONDS = 0.8;

    private TransferRampScenarios() {}

    static List<Scenario> all() {
        return List.of(
                of(
                        "U12: a node plans to stop",
                        TransferRampScenarios::plannedStop,
                        "RAMP_SPREADS_TRANSFERS",
                        "PLANNED_STOP_HANDS_OVER"),
                of(
                        "U12: the oldest replica gets its partitions back, twice",
                        TransferRampScenarios::failbacks,
                        "RAMP_BEGINS_AGAIN"),
                of(
                        "U12: a node falls sick while it hands over",
                        TransferRampScenarios::sickness,
                        "SICK_SKIPS_RAMP"));
    }

    private static Scenario of(String name, Consumer<ScenarioDriver> script, String... mutants) {
        return new Scenario(
                name,
                List.of(mutants),
                new Scenario.Setup(3, 0, SyncMode.BLOCKING, false, PARTITIONS),
                script);
    }

    private static void plannedStop(ScenarioDriver driver) {
        SimNode a = start(driver);
        a.submit(Shard::onStopPlanned);
        requireGradual(driver, () -> PARTITIONS - coordinated(driver, a));
    }

    private static void failbacks(ScenarioDriver driver) {
        SimNode oldest = start(driver);
        for (int round = 0; round < 2; round++) {
            driver.isolate(oldest);
            driver.run(10);
            driver.heal();
            driver.run(1);
            driver.await("a failback", 120, () -> coordinated(driver, oldest) > 0);
            requireGradual(driver, () -> coordinated(driver, oldest));
        }
    }

    private static void sickness(ScenarioDriver driver) {
        SimNode a = start(driver);
        a.submit(Shard::onStopPlanned);
        driver.run(0.1);
        a.submit((shard, now) -> shard.onSickNodes(Set.of(a.id()), now));
        driver.run(STEP_SECONDS);
        require(
                coordinated(driver, a) == 0,
                "a sick node hands over at once",
                coordinated(driver, a) + " partitions are left");
    }

    /// {@return the node that coordinates all partitions}
    private static SimNode start(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        driver.await("all partitions on one node", 60, () -> coordinated(driver, a) == PARTITIONS);
        driver.run(5);
        return a;
    }

    private static void requireGradual(ScenarioDriver driver, IntSupplier moved) {
        List<Integer> counts = new ArrayList<>();
        while (counts.size() < GRADUAL.size()) {
            driver.run(counts.isEmpty() ? STEP_SECONDS / 2 : STEP_SECONDS);
            counts.add(moved.getAsInt());
        }
        require(counts.equals(GRADUAL), "planned transfers start gradually", "moved: " + counts);
    }

    private static int coordinated(ScenarioDriver driver, SimNode node) {
        return (int)
                driver.cluster().partitions().stream()
                        .filter(each -> node.equals(driver.cluster().coordinatorOf(each)))
                        .count();
    }
}
