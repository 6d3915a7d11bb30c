package io.ridgeline.simulation.scenario;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// Scenarios with lookups that wait for the disk.
final class ColdScenarios {
    private static final String COLD = "old";
    private static final long LOOKUP_NANOS = 70_000_000;
    private static final double QUICK_SECONDS = 0.02;

    private ColdScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "M19: appends of other keys pass one that waits for the disk",
                        List.of("COLD_INPUTS_KEEP_ORDER"),
                        new Scenario.Setup(3),
                        ColdScenarios::coldCoordinator),
                new Scenario(
                        "M19: followers answer for other partitions while they wait for the disk",
                        List.of(),
                        new Scenario.Setup(3, 0, SyncMode.BLOCKING, false, 2),
                        ColdScenarios::coldFollowers),
                new Scenario(
                        "M19: a transfer ends the wait for the disk",
                        List.of(),
                        new Scenario.Setup(3),
                        ColdScenarios::transfer),
                new Scenario(
                        "M19: lookups that never end",
                        List.of("COLD_INPUTS_EXPIRE"),
                        new Scenario.Setup(3),
                        ColdScenarios::endlessLookups));
    }

    /// Only the first lookup of the stream waits.
    private static void makeCold(SimNode node, long nanos) {
        Set<StreamKey> cached = new HashSet<>();
        node.makeCold(stream -> stream.stream().equals(COLD) && cached.add(stream), () -> nanos);
    }

    private static void coldCoordinator(ScenarioDriver driver) {
        SimNode coordinator = driver.startUpgraded();
        makeCold(coordinator, LOOKUP_NANOS);
        Operation first = driver.operation(COLD);
        Operation second = driver.operation(COLD);
        Operation other = driver.operation("s");
        // The first one is forwarded.
        driver.append(driver.otherThan(coordinator), first);
        driver.run(QUICK_SECONDS);
        driver.append(coordinator, second);
        driver.append(coordinator, other);

        requirePassed(driver, other, first);
        driver.await("answers", 1, () -> first.isAcknowledged() && second.isAcknowledged());
        ScenarioDriver.require(
                indexOf(first) < indexOf(second),
                "the appends of a key keep their order",
                "the second one is at index " + indexOf(second));
    }

    private static long indexOf(Operation operation) {
        return Objects.requireNonNull(operation.chosen()).index();
    }

    private static void coldFollowers(ScenarioDriver driver) {
        SimNode coordinator = driver.startUpgraded();
        driver.await("coordinators", 30, driver::allHaveCoordinators);
        driver.run(1);
        driver.cluster().nodes().stream()
                .filter(node -> !node.equals(coordinator))
                .forEach(node -> makeCold(node, LOOKUP_NANOS));
        Operation cold = driver.operation(COLD);
        Operation other = driver.operation(new PartitionId(1), "t");
        driver.append(coordinator, cold);
        driver.run(QUICK_SECONDS);
        driver.append(coordinator, other);

        requirePassed(driver, other, cold);
        driver.await("answer", 1, cold::isAcknowledged);
    }

    private static void requirePassed(ScenarioDriver driver, Operation quick, Operation cold) {
        driver.run(QUICK_SECONDS);
        ScenarioDriver.require(
                quick.isAcknowledged() && !cold.isAcknowledged(),
                "a cold lookup does not hold up its bucket",
                "the results are " + quick.results() + " and " + cold.results());
    }

    private static void transfer(ScenarioDriver driver) {
        SimNode coordinator = driver.startUpgraded();
        SimNode successor = driver.otherThan(coordinator);
        makeCold(coordinator, LOOKUP_NANOS);
        Operation cold = driver.operation(COLD);
        driver.append(coordinator, cold);
        driver.run(QUICK_SECONDS);
        driver.cluster()
                .command(
                        coordinator,
                        new AdminCommand.TransferCoordinator(
                                ScenarioDriver.PARTITION, successor.id(), false, _ -> {}));
        driver.await(
                "answer of the successor",
                2 * QUICK_SECONDS,
                () -> driver.coordinates(successor) && cold.isAcknowledged());
    }

    private static void endlessLookups(ScenarioDriver driver) {
        SimNode coordinator = driver.startUpgraded();
        driver.cluster().nodes().forEach(node -> makeCold(node, ScenarioDriver.FOREVER));
        Operation cold = driver.operation(COLD);
        driver.append(coordinator, cold);
        driver.await("answer", 1, cold::isAcknowledged);
    }
}
