package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.AdminCommand.ChangeReplica;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import java.util.ArrayList;
import java.util.List;

/// Scenarios in which zones are lost, and return.
final class ZoneScenarios {
    private static final double RESUME_SECONDS = 3;

    private ZoneScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "U2: distance alone makes no host sick",
                        List.of(),
                        new Scenario.Setup(5),
                        ZoneScenarios::distanceIsNoSickness),
                new Scenario(
                        "U13: the links of a zone return at different times",
                        List.of("HEALTH_AWAITS_RETURNING_PEER"),
                        new Scenario.Setup(3),
                        ZoneScenarios::linksReturnInTurn),
                new Scenario(
                        "M20: the coordinator stays in the preferred zone, and returns there",
                        List.of("PREFERRED_ZONE_COMES_FIRST", "PREFERRED_ZONE_STANDS_IN"),
                        new Scenario.Setup(5),
                        ZoneScenarios::preferredZone),
                new Scenario(
                        "F5: each survivor of two zones lacks an acknowledged write in turn",
                        List.of("SURVIVORS_HAVE_ALL_WRITES"),
                        new Scenario.Setup(4),
                        ZoneScenarios::survivorIsBehind),
                new Scenario(
                        "F5: a write quorum of two rules out a recovery without loss",
                        List.of(),
                        new Scenario.Setup(4),
                        ZoneScenarios::lowWriteQuorum),
                new Scenario(
                        "F6: one of two zones lowers the write quorum as it is cut off",
                        List.of("CHANGE_REACHES_SURVIVORS"),
                        new Scenario.Setup(4),
                        ZoneScenarios::hiddenChange));
    }

    private static void distanceIsNoSickness(ScenarioDriver driver) {
        Zones _ = new Zones(driver, 2, 2, 1);
        SteadyWriter writer = new SteadyWriter(driver);
        writer.run(30);
        writer.requireCalm();
    }

    /// TCP backs off on each link by itself.
    private static void linksReturnInTurn(ScenarioDriver driver) {
        Zones zones = new Zones(driver, 1, 1, 1);
        SteadyWriter writer = new SteadyWriter(driver);
        zones.cutOff(2);
        writer.run(10);
        driver.heal(driver.node(1), driver.node(2));
        writer.run(6);
        driver.heal(driver.node(0), driver.node(2));
        writer.run(10);
        writer.requireHandovers(0, 0);
    }

    /// The second node of the preferred zone is the youngest of all.
    private static void preferredZone(ScenarioDriver driver) {
        Zones zones = new Zones(driver, 2, 2, 1);
        driver.startUpgraded();
        zones.preferFirst();
        SimNode second = driver.node(1);
        driver.crash(second);
        driver.start(second);
        driver.run(4);

        driver.crash(driver.node(0));
        driver.run(RESUME_SECONDS);
        require(driver.coordinates(second), "the preferred zone coordinates", "another one does");

        driver.crash(second);
        requireWritesResume(driver, driver.node(2));
        driver.start(second);
        driver.await("return to the preferred zone", 60, () -> driver.coordinates(second));
        zones.bringBack();
    }

    /// Only the first survivor has the last write. The second one must not go on alone, and gets
    /// that write when both do.
    private static void survivorIsBehind(ScenarioDriver driver) {
        Zones zones = new Zones(driver, 2, 2);
        SimNode coordinator = driver.startUpgraded();
        SimNode ahead = driver.node(2);
        SimNode behind = driver.node(3);
        driver.isolate(behind);
        driver.appendAcknowledged(coordinator);
        zones.cutOff(0);
        driver.append(coordinator, driver.operation("never confirmed"));
        driver.run(4);
        requireRefused(recover(driver, behind));

        driver.heal(ahead, behind);
        driver.run(1);
        requireDone(recover(driver, behind));
        driver.appendAcknowledged(behind);
        takeBack(driver, zones, 0);
    }

    private static void lowWriteQuorum(ScenarioDriver driver) {
        Zones zones = new Zones(driver, 2, 2);
        SimNode coordinator = driver.startUpgraded();
        requireDone(
                driver.command(
                        coordinator,
                        reply -> new AdminCommand.ChangeQuorum(PARTITION, 2, 3, false, reply)));
        zones.cutOff(0);
        driver.appendAcknowledged(coordinator);
        driver.run(4);
        requireRefused(recover(driver, driver.node(2)));
    }

    /// The coordinator has not noticed the cut yet, so it appends the change.
    private static void hiddenChange(ScenarioDriver driver) {
        Zones zones = new Zones(driver, 2, 2);
        SimNode coordinator = driver.startUpgraded();
        zones.cutOff(0);
        driver.cluster()
                .command(
                        coordinator,
                        new AdminCommand.ChangeQuorum(PARTITION, 2, 3, false, _ -> {}));
        driver.run(0.1);
        driver.append(coordinator, driver.operation("x"));
        driver.run(4);
        requireDone(recover(driver, driver.node(2)));
        takeBack(driver, zones, 0);
    }

    /// Loses zones of three at random moments. Writes must resume by themselves.
    static void randomInThreeZones(ScenarioDriver driver) {
        SeededRandom random = driver.cluster().split("zones", 0);
        Zones zones =
                driver.cluster().nodes().size() == 3
                        ? new Zones(driver, 1, 1, 1)
                        : new Zones(driver, 2, 2, 1);
        start(driver, zones);
        for (int round = 0; round < 2; round++) {
            appendAtRandom(driver, random, false);
            int lost = random.between(0, zones.count() - 1);
            if (random.chance(0.5)) {
                zones.cutOff(lost);
            } else {
                zones.get(lost).forEach(driver::losePower);
            }
            requireWritesResume(driver, zones.get((lost + 1) % zones.count()).getFirst());
            zones.bringBack();
            driver.run(4);
            driver.await(
                    "return to the preferred zone",
                    130,
                    () -> zones.get(0).stream().anyMatch(driver::coordinates));
            driver.run(1);
        }
    }

    /// Loses one of two zones at random moments, twice. A survivor may lose power during the
    /// recovery, and the lost zone may return in the middle of it.
    static void randomInTwoZones(ScenarioDriver driver) {
        SeededRandom random = driver.cluster().split("zones", 0);
        Zones zones = new Zones(driver, 2, 2);
        start(driver, zones);
        for (int round = 0; round < 2; round++) {
            appendAtRandom(driver, random, true);
            int lost = random.between(0, 1);
            boolean isWiped = random.chance(0.2);
            if (!isWiped && random.chance(0.5)) {
                zones.cutOff(lost);
            } else {
                zones.get(lost).forEach(isWiped ? driver::wipe : driver::losePower);
            }
            driver.run(4);
            List<SimNode> survivors = zones.get(1 - lost);
            if (random.chance(0.6)) {
                interruptRecovery(driver, random, survivors);
                if (!isWiped && random.chance(0.5)) {
                    zones.bringBack();
                }
                driver.run(8);
            }
            SimNode survivor = survivors.get(random.between(0, 1));
            if (!isAcknowledgedWithin(driver, survivor, 1)) {
                requireDone(recover(driver, survivor));
                driver.appendAcknowledged(survivor);
            }
            takeBack(driver, zones, lost);
        }
        require(
                driver.status(driver.node(0)).history() == 0,
                "a recovery without loss keeps the history",
                "it has changed");
    }

    private static void start(ScenarioDriver driver, Zones zones) {
        if (driver.cluster().plan().hasOrderedReaders()) {
            driver.readInOrderWithWrongClocks();
        }
        driver.startUpgraded();
        zones.preferFirst();
        driver.run(2);
    }

    private static void appendAtRandom(ScenarioDriver driver, SeededRandom random, boolean races) {
        List<SimNode> nodes = driver.cluster().nodes();
        for (int left = random.between(0, 30); left > 0; left--) {
            SimNode node = nodes.get(random.between(0, nodes.size() - 1));
            if (races && random.chance(0.05)) {
                driver.cutBoth(node, driver.otherThan(node, nodes.get(random.between(0, 1))));
            } else if (races && random.chance(0.1)) {
                driver.forceTakeover(node);
            }
            driver.append(node, driver.operation("s"));
            driver.run(random.nextDouble() / 30);
        }
        if (races) {
            // The survivors must reach each other.
            for (int first = 0; first < nodes.size(); first += 2) {
                while (driver.cluster().network().isCut(first, first + 1)) {
                    driver.heal(nodes.get(first), nodes.get(first + 1));
                }
            }
        }
    }

    private static void interruptRecovery(
            ScenarioDriver driver, SeededRandom random, List<SimNode> survivors) {
        SimNode candidate = survivors.get(random.between(0, 1));
        long epoch = driver.status(candidate).epoch();
        driver.cluster()
                .command(candidate, new AdminCommand.RecoverWithoutLoss(PARTITION, false, _ -> {}));
        driver.await("takeover", 5, () -> driver.status(candidate).epoch() > epoch);
        driver.run(random.nextDouble() / 200);
        SimNode victim = survivors.get(random.between(0, 1));
        driver.losePower(victim);
        driver.start(victim);
    }

    /// Returns a zone, and waits until all its replicas count again.
    private static void takeBack(ScenarioDriver driver, Zones zones, int zone) {
        zones.bringBack();
        driver.run(3);
        for (SimNode node : zones.get(zone)) {
            driver.await(
                    "return of " + node.id(),
                    30,
                    () ->
                            driver.changeReplica(
                                            driver.awaitCoordinator(),
                                            node,
                                            ChangeReplica.Action.RETURN)
                                    instanceof CommandResult.Done);
        }
        List<SimNode> nodes = driver.cluster().nodes();
        driver.await(
                "all voters",
                30,
                () ->
                        nodes.stream()
                                .allMatch(node ->
                                        driver.isVoter(node)
                                                && driver.members(node).size() == nodes.size()));
        driver.run(1);
    }

    private static void requireWritesResume(ScenarioDriver driver, SimNode node) {
        require(
                isAcknowledgedWithin(driver, node, RESUME_SECONDS),
                "writes resume after the loss of a zone",
                "none was acknowledged within " + RESUME_SECONDS + " s");
    }

    /// Appends ten times a second, like clients that repeat their writes.
    private static boolean isAcknowledgedWithin(
            ScenarioDriver driver, SimNode node, double seconds) {
        List<Operation> appends = new ArrayList<>();
        while (appends.size() < seconds * 10) {
            appends.add(driver.operation("s"));
            driver.append(node, appends.getLast());
            if (driver.tryAwait(0.1, () -> appends.stream().anyMatch(Operation::isAcknowledged))) {
                return true;
            }
        }
        return false;
    }

    private static CommandResult recover(ScenarioDriver driver, SimNode node) {
        return driver.command(
                node, reply -> new AdminCommand.RecoverWithoutLoss(PARTITION, false, reply));
    }

    private static void requireDone(CommandResult result) {
        require(result instanceof CommandResult.Done, "the command succeeds", result.toString());
    }

    private static void requireRefused(CommandResult result) {
        require(
                result instanceof CommandResult.Refused,
                "a recovery without loss needs all acknowledged writes",
                result.toString());
    }
}
