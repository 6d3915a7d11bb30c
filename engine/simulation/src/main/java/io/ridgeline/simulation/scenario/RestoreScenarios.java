package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// Scenarios in which a partition is restored from a backup.
final class RestoreScenarios {
    private static final UUID ID = new UUID(1, 1);
    private static final int EVENTS = 6;
    private static final long HOUR_MILLIS = 3_600_000;
    private static final Origin ORIGIN =
            new Origin(
                    ID,
                    EVENTS - 1,
                    List.of(new Origin.Ancestor(new UUID(2, 2), 0, EVENTS - 1)),
                    false);

    private RestoreScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "B1: a restore of a partition with events",
                        List.of("RESTORE_NEEDS_EMPTY"),
                        new Scenario.Setup(3),
                        RestoreScenarios::partitionHasEvents),
                new Scenario(
                        "B2: a client appends and the coordinator fails during a restore",
                        List.of(
                                "RESTORE_EXCLUDES_CLIENTS",
                                "RESTORE_IN_ORDER",
                                "RESTORE_IS_COMPLETE"),
                        new Scenario.Setup(3),
                        RestoreScenarios::coordinatorFails),
                new Scenario(
                        "B2: a backup repeats a version",
                        List.of("RESTORE_CHECKS_VERSIONS"),
                        new Scenario.Setup(3),
                        RestoreScenarios::versionIsTaken),
                new Scenario(
                        "O12: a reader waits during a restore",
                        List.of("RESTORE_CLOSES_NOTHING"),
                        new Scenario.Setup(3),
                        RestoreScenarios::readerWaits));
    }

    private static void partitionHasEvents(ScenarioDriver driver) {
        requireRefused(begin(driver, driver.startUpgraded()));
    }

    /// A appends a page alone, and loses its disk. Its successor continues the restore.
    private static void coordinatorFails(ScenarioDriver driver) {
        List<SimNode> nodes = driver.cluster().nodes();
        nodes.forEach(node -> node.install(false));
        driver.startAll();
        driver.run(0.5);
        SimNode a = driver.awaitCoordinator();
        List<Transaction> backup = backup(driver, 1, HOUR_MILLIS);
        requireDone(begin(driver, a));
        requireClientRefused(driver, a);
        requireDone(append(driver, a, backup.subList(0, 2)));

        driver.isolate(a);
        driver.cluster()
                .command(
                        a,
                        new AdminCommand.RestoreTransactions(
                                PARTITION,
                                ID,
                                backup.subList(2, 4),
                                result ->
                                        require(
                                                !(result instanceof CommandResult.Done),
                                                "restored events are confirmed",
                                                "one replica has them")));
        driver.run(0.1);
        driver.wipe(a);
        driver.heal();
        SimNode b = driver.awaitCoordinator();
        requireClientRefused(driver, b);
        requireRefused(append(driver, b, backup.subList(4, EVENTS)));
        requireRefused(finish(driver, b));
        requireDone(begin(driver, b));
        requireDone(append(driver, b, backup));
        requireDone(finish(driver, b));
        driver.appendAcknowledged(b);

        driver.start(a);
        driver.await("readmission", 30, () -> driver.isVoter(a));
        requireRestoredAfterPowerCut(driver);
    }

    /// The first coordinator remembers the versions that it has appended, and its successor reads
    /// them.
    private static void versionIsTaken(ScenarioDriver driver) {
        driver.cluster().nodes().forEach(node -> node.install(false));
        SimNode a = driver.startAll();
        driver.run(0.5);
        List<Transaction> backup = backup(driver, EVENTS, 0);
        Transaction repeating = backup.get(2).copy();
        repeating.assign(2, new long[] {1});
        requireDone(begin(driver, a));
        driver.run(0.5);
        requireDone(append(driver, a, backup.subList(0, 2)));
        requireRefused(append(driver, a, List.of(repeating)));

        driver.losePower(a);
        driver.start(a);
        driver.run(2);
        SimNode successor = driver.awaitCoordinator();
        requireRefused(append(driver, successor, List.of(repeating)));
        requireDone(append(driver, successor, backup));
        requireDone(finish(driver, successor));
    }

    private static void readerWaits(ScenarioDriver driver) {
        driver.cluster().nodes().forEach(node -> node.install(false));
        SimNode a = driver.startAll();
        driver.run(0.5);
        requireDone(begin(driver, a));
        a.requestClosing(a.clock().now());
        driver.run(0.1);
        requireDone(append(driver, a, backup(driver, 0, -HOUR_MILLIS)));
        requireDone(finish(driver, a));
        driver.await("closed time", 1, () -> a.closed(PARTITION) != null);
    }

    /// Requires the events of the backup, and one of a client.
    private static void requireRestoredAfterPowerCut(ScenarioDriver driver) {
        List<SimNode> nodes = driver.cluster().nodes();
        nodes.forEach(driver::losePower);
        driver.startAll();
        driver.run(2);
        for (SimNode node : nodes) {
            PartitionView state = node.published(PARTITION);
            require(
                    state != null
                            && ORIGIN.finishing().equals(state.origin())
                            && state.lastSequence() == EVENTS,
                    "every replica keeps the origin",
                    String.valueOf(state));
        }
    }

    /// Restores in pages of random sizes, which are sent to any node and repeated until the restore
    /// is complete, while nodes fail and clients try to append.
    static void random(ScenarioDriver driver) {
        SeededRandom random = driver.cluster().split("restore", 0);
        List<SimNode> nodes = driver.cluster().nodes();
        nodes.forEach(node -> node.install(false));
        if (random.chance(0.5)) {
            driver.readInOrderWithWrongClocks();
        }
        driver.startAll();
        driver.run(2);
        // The backup may begin before log version 6, and may come from a cluster whose clock was
        // ahead.
        List<Transaction> backup =
                backup(
                        driver,
                        random.between(0, EVENTS),
                        random.between(-HOUR_MILLIS, HOUR_MILLIS));
        requireDone(begin(driver, driver.awaitCoordinator()));
        SimNode wipeable = nodes.size() < 3 ? null : nodes.get(random.between(0, nodes.size() - 1));
        for (int left = random.between(5, 40); left > 0; left--) {
            SimNode coordinator = driver.coordinator();
            SimNode node =
                    coordinator != null && random.chance(0.6)
                            ? coordinator
                            : nodes.get(random.between(0, nodes.size() - 1));
            int from = random.between(0, EVENTS - 1);
            List<Transaction> page =
                    backup.subList(random.chance(0.5) ? 0 : from, random.between(from + 1, EVENTS));
            switch (random.between(0, 9)) {
                case 0 -> driver.isolate(node);
                case 1 -> driver.heal();
                case 2 -> driver.forceTakeover(node);
                case 3 -> {
                    if (node == wipeable) {
                        wipeable = null;
                        driver.wipe(node);
                    } else {
                        driver.losePower(node);
                    }
                    driver.start(node);
                }
                case 4 ->
                        driver.cluster()
                                .command(
                                        node,
                                        new AdminCommand.BeginRestore(
                                                PARTITION,
                                                ORIGIN,
                                                SkippedEvents.NONE,
                                                false,
                                                _ -> {}));
                case 5 -> driver.append(node, driver.operation("client"));
                default ->
                        driver.cluster()
                                .command(
                                        node,
                                        new AdminCommand.RestoreTransactions(
                                                PARTITION, ID, page, _ -> {}));
            }
            driver.run(random.chance(0.8) ? random.nextDouble() / 300 : random.nextDouble());
        }
        driver.heal();
        driver.await("all voters", 60, () -> nodes.stream().allMatch(driver::isVoter));
        // Until then, the appends of clients have timed out.
        driver.run(5);
        SimNode coordinator = driver.awaitCoordinator();
        requireDone(append(driver, coordinator, backup));
        requireDone(finish(driver, coordinator));
        driver.appendAcknowledged(coordinator);
        requireRestoredAfterPowerCut(driver);
    }

    /// @param untimed the number of events without a commit time
    /// @param atMillis the time of the others, from the beginning of the run
    private static List<Transaction> backup(ScenarioDriver driver, int untimed, long atMillis) {
        long time = Ordinals.atMicros((SimCluster.START_MILLIS + atMillis) * 1_000);
        List<Transaction> backup = new ArrayList<>();
        for (int sequence = 0; sequence < EVENTS; sequence++) {
            Operation operation = driver.operation("restored");
            driver.cluster().checker().onAttempt(operation, 0);
            Transaction transaction = operation.transaction();
            transaction.assign(sequence, new long[] {sequence});
            if (sequence >= untimed) {
                transaction = transaction.committedAt(time + sequence);
            }
            backup.add(Transaction.parse(transaction.payload()));
        }
        return backup;
    }

    private static CommandResult begin(ScenarioDriver driver, SimNode node) {
        return driver.command(
                node,
                reply ->
                        new AdminCommand.BeginRestore(
                                PARTITION, ORIGIN, SkippedEvents.NONE, false, reply));
    }

    private static CommandResult append(
            ScenarioDriver driver, SimNode node, List<Transaction> page) {
        return driver.command(
                node, reply -> new AdminCommand.RestoreTransactions(PARTITION, ID, page, reply));
    }

    private static CommandResult finish(ScenarioDriver driver, SimNode node) {
        return driver.command(node, reply -> new AdminCommand.FinishRestore(PARTITION, ID, reply));
    }

    private static void requireClientRefused(ScenarioDriver driver, SimNode node) {
        Operation operation = driver.operation("client");
        driver.append(node, operation);
        driver.run(0.5);
        require(
                !operation.isAcknowledged(),
                "clients wait for a restore",
                operation + " was acknowledged");
    }

    private static void requireDone(CommandResult result) {
        require(
                result instanceof CommandResult.Done,
                "a restore can be resumed",
                "a step was answered with " + result);
    }

    private static void requireRefused(CommandResult result) {
        require(
                result instanceof CommandResult.Refused,
                "a restored partition equals its backup",
                "a wrong step was answered with " + result);
    }
}
