package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;

/// Scenarios in which a partition loses its quorum, and an operator recovers it.
final class RecoveryScenarios {
    private RecoveryScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "F1: a recovery while a quorum is alive",
                        List.of("RECOVER_NEEDS_LOST_QUORUM"),
                        new Scenario.Setup(3),
                        RecoveryScenarios::quorumIsAlive),
                new Scenario(
                        "F2: the lost quorum returns after a recovery",
                        List.of("HISTORY_RISES", "LOWER_HISTORY_STOPS", "POSITION_BEFORE_FORK"),
                        new Scenario.Setup(3),
                        RecoveryScenarios::quorumReturns),
                new Scenario(
                        "F4: the survivor has entries that the quorum had replaced",
                        List.of("FORK_AT_WATERMARK"),
                        new Scenario.Setup(3),
                        RecoveryScenarios::survivorHasStaleTail));
    }

    private static void quorumIsAlive(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        driver.crash(driver.otherThan(a));
        CommandResult result = recover(driver, a);
        require(
                result instanceof CommandResult.Refused,
                "recovery needs a lost quorum",
                "it was answered with " + result);
    }

    /// A and B acknowledge X without C, and fail. C is recovered, and gives Y the sequence of X.
    private static void quorumReturns(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.isolate(c);
        driver.appendAcknowledged(a);
        driver.crash(a);
        driver.crash(b);
        continueWith(driver, c);
        var beforeFork = driver.read(c, new ReadIndexRequest.Level.Session(0, 0));
        var afterFork = driver.read(c, new ReadIndexRequest.Level.Session(0, 1));
        driver.run(0.1);
        require(
                beforeFork.get() instanceof ReadIndexResult.Ready
                        && afterFork.get() instanceof ReadIndexResult.OtherHistory,
                "old positions are valid up to the fork",
                beforeFork + ", then " + afterFork);
        bringBack(driver, a);
        bringBack(driver, b);
    }

    /// A appends X alone. B and C confirm Y in its place, and fail. The recovery of A keeps X, so
    /// the position of Y must not be valid any more.
    private static void survivorHasStaleTail(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.isolate(a);
        driver.append(a, driver.operation("x"));
        driver.forceTakeover(b);
        driver.run(0.5);
        driver.appendAcknowledged(b);
        driver.wipe(b);
        driver.wipe(c);
        continueWith(driver, a);
    }

    /// Loses the quorum twice at random moments. Some disks are wiped and others return, and the
    /// survivor may lose power while it is being recovered.
    static void random(ScenarioDriver driver) {
        SeededRandom random = driver.cluster().split("recovery", 0);
        List<SimNode> nodes = driver.cluster().nodes();
        if (driver.cluster().plan().hasOrderedReaders()) {
            driver.readInOrderWithWrongClocks();
        }
        driver.startUpgraded();
        for (int round = 0; round < 2; round++) {
            SimNode survivor = nodes.get(random.between(0, nodes.size() - 1));
            for (int left = random.between(0, 30); left > 0; left--) {
                SimNode node = nodes.get(random.between(0, nodes.size() - 1));
                if (random.chance(0.1)) {
                    driver.isolate(survivor);
                } else if (random.chance(0.1)) {
                    driver.forceTakeover(node);
                }
                driver.append(node, driver.operation("s"));
                driver.run(random.nextDouble() / 100);
            }
            List<SimNode> lost = nodes.stream().filter(node -> node != survivor).toList();
            boolean areWiped = random.chance(0.4);
            lost.forEach(areWiped ? driver::wipe : driver::losePower);
            if (areWiped && lost.size() > 1 && random.chance(0.5)) {
                // They copy what the survivor has confirmed, and are fenced like any other replica.
                driver.heal();
                lost.forEach(driver::start);
            }
            driver.run(4);
            if (random.chance(0.5)) {
                LogPosition last = driver.status(survivor).last();
                driver.cluster()
                        .command(
                                survivor,
                                new AdminCommand.Recover(PARTITION, last, 0, "", false, _ -> {}));
                driver.await("fork", 5, () -> !driver.status(survivor).last().equals(last));
                driver.run(random.nextDouble() / 500);
                driver.losePower(survivor);
                driver.start(survivor);
            }
            continueWith(driver, survivor);
            lost.forEach(node -> bringBack(driver, node));
            driver.await("all voters", 30, () -> nodes.stream().allMatch(driver::isVoter));
            driver.run(1);
        }
    }

    private static CommandResult recover(ScenarioDriver driver, SimNode node) {
        LogPosition last = driver.status(node).last();
        return driver.command(
                node, reply -> new AdminCommand.Recover(PARTITION, last, 0, "", false, reply));
    }

    /// Recovers the partition unless an earlier attempt has, and appends an event.
    static void continueWith(ScenarioDriver driver, SimNode survivor) {
        driver.heal();
        driver.run(4);
        if (driver.members(survivor).size() > 1) {
            CommandResult result = recover(driver, survivor);
            require(
                    result instanceof CommandResult.Done,
                    "a lost quorum can be recovered",
                    "it was answered with " + result);
        }
        driver.appendAcknowledged(driver.awaitCoordinator());
    }

    /// Starts a lost node. If it has a log, it must be fenced and keep the log until it rejoins.
    private static void bringBack(ScenarioDriver driver, SimNode node) {
        driver.start(node);
        driver.run(0.00001);
        LogPosition last = driver.status(node).last();
        if (last.index() == 0) {
            return;
        }
        driver.run(4);
        PartitionStatus status = driver.status(node);
        require(
                status.fenced() && status.last().equals(last),
                "replicas of an old history are fenced",
                status.toString());
        // It is refused until the node has heard of the coordinator, which a failback may just
        // change.
        driver.await("known coordinator", 1, () -> driver.status(node).coordinator() != null);
        CommandResult result =
                driver.command(node, reply -> new AdminCommand.Rejoin(PARTITION, last, reply));
        require(
                result instanceof CommandResult.Done,
                "fenced replicas can rejoin",
                "it was answered with " + result);
    }
}
