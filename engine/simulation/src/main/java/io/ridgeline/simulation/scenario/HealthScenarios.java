package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.SteadyWriter.STEPS_PER_SECOND;
import static io.ridgeline.simulation.scenario.SteadyWriter.health;

import io.ridgeline.engine.health.HostLoad;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.simulation.cluster.SimNode;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The scenarios for the rules U of unwell hosts. Node 0 is the first coordinator.
final class HealthScenarios {
    private static final long MILLI = 1_000_000;
    private static final long SLOW = 200 * MILLI;
    private static final long HEAVY = 50 << 20;

    private HealthScenarios() {}

    static List<Scenario> all() {
        return List.of(
                of("U1: single hiccups", HealthScenarios::hiccups, "HEALTH_IGNORES_HICCUPS"),
                of("U2: one slow link", HealthScenarios::slowLink, "HEALTH_NEEDS_MOST_LINKS"),
                of(
                        "U2: a distant coordinator",
                        HealthScenarios::distant,
                        "HEALTH_IGNORES_DISTANCE"),
                of(
                        "U2, U4: all disks become slow",
                        HealthScenarios::allDisksSlow,
                        "HEALTH_IS_RELATIVE",
                        "HEALTH_WAITS_FOR_PEERS"),
                of("U2: all links become slow", HealthScenarios::allLinksSlow),
                of("U2: a follower restarts", HealthScenarios::restart),
                of(
                        "U3: the load explains the delays",
                        HealthScenarios::load,
                        "HEALTH_DISCOUNTS_DISK_LOAD",
                        "HEALTH_DISCOUNTS_TRAFFIC"),
                of(
                        "U5, U6: the sickness follows the coordinator",
                        HealthScenarios::following,
                        "HEALTH_BACKS_OFF",
                        "HEALTH_KEEPS_CALLERS"),
                of(
                        "U7: a slow disk, and its recovery",
                        HealthScenarios::slowDisk,
                        "SICK_HANDS_OVER",
                        "SICK_GETS_NOTHING"),
                of("U7: a stalled disk", HealthScenarios::stalledDisk),
                of("U7: lossy links", HealthScenarios::lossy),
                of(
                        "U7: lossy links between sites",
                        HealthScenarios::lossyBetweenSites,
                        "HEALTH_NOTICES_DISTANT_LOSS"),
                of("U2: the same delays on short links", HealthScenarios::jitter),
                of("U7: pauses", HealthScenarios::pauses),
                of("U7: a broken link", HealthScenarios::brokenLink),
                new Scenario(
                        "U2: one of five nodes loses three links",
                        List.of(),
                        new Scenario.Setup(5),
                        HealthScenarios::threeBrokenLinks),
                of("U3: an idle node beside busy ones", HealthScenarios::busyPeers),
                of("U7: an isolated coordinator", HealthScenarios::isolated),
                of(
                        "U8: a takeover beside a sick follower",
                        HealthScenarios::takeover,
                        "SICK_TAKES_OVER_LAST"),
                of(
                        "U9: one full disk, and its recovery",
                        HealthScenarios::fullDisk,
                        "HEALTH_NOTICES_FULL_DISK"),
                of(
                        "U10: the disks of both followers are full",
                        HealthScenarios::twoFullDisks,
                        "FULL_QUORUM_REFUSES"),
                of(
                        "U11: a rolling restart",
                        HealthScenarios::rollingRestart,
                        "STOPPING_HANDS_OVER"),
                of("U11: all nodes stop at once", HealthScenarios::allStop));
    }

    private static Scenario of(String name, Consumer<ScenarioDriver> script, String... mutants) {
        return new Scenario(name, List.of(mutants), new Scenario.Setup(3), script);
    }

    private static void slowLinks(ScenarioDriver driver, int node, long nanos) {
        for (int peer = 0; peer < driver.cluster().nodes().size(); peer++) {
            driver.cluster().network().slow(node, peer, nanos);
            driver.cluster().network().slow(peer, node, nanos);
        }
    }

    private static void hiccups(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        writer.run(30, step -> driver.pause(driver.node(0), step % (6 * STEPS_PER_SECOND) < 8));
        writer.run(
                30,
                step ->
                        driver.node(0)
                                .slowSyncs(step % (7 * STEPS_PER_SECOND) == 0 ? 1_200 * MILLI : 0));
        writer.requireCalm();
    }

    private static void slowLink(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.cluster().network().slow(0, 1, SLOW);
        writer.run(15);
        writer.requireCalm();
    }

    private static void distant(ScenarioDriver driver) {
        slowLinks(driver, 0, 60 * MILLI);
        SteadyWriter writer = new SteadyWriter(driver);
        writer.run(10);
        writer.requireCalm();
    }

    private static void allDisksSlow(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.node(0).slowSyncs(SLOW);
        writer.run(1);
        driver.cluster().nodes().forEach(node -> node.slowSyncs(SLOW));
        writer.run(20);
        driver.cluster().nodes().forEach(node -> node.slowSyncs(0));
        writer.run(10);
        writer.requireCalm();
    }

    private static void allLinksSlow(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        slowLinks(driver, 0, 100 * MILLI);
        slowLinks(driver, 1, 100 * MILLI);
        writer.run(15);
        writer.requireCalm();
    }

    private static void restart(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.crash(driver.node(1));
        writer.run(10);
        driver.start(driver.node(1));
        writer.run(10);
        writer.requireCalm();
    }

    private static void rollingRestart(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        for (SimNode node : driver.cluster().nodes()) {
            health(node).onStopping();
            writer.run(1);
            ScenarioDriver.require(
                    !driver.coordinates(node) && health(node).isAvoided(),
                    "a node that stops gives its work away first",
                    node.id() + " keeps some");
            driver.crash(node);
            writer.run(3);
            driver.start(node);
            writer.run(3);
        }
        writer.requireSick();
        writer.requireHandovers(3, 3);
        writer.requireLateAppends(3);
    }

    private static void allStop(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.cluster().nodes().forEach(node -> health(node).onStopping());
        writer.run(5);
        writer.requireHandovers(0, 1);
    }

    /// The coordinator feeds a replica that catches up, and then is short of processors.
    private static void load(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        SimNode coordinator = driver.node(0);
        health(coordinator).setLoad(new HostLoad(HEAVY, HEAVY, 0));
        coordinator.slowSyncs(SLOW);
        slowLinks(driver, 0, 100 * MILLI);
        writer.run(15);
        coordinator.slowSyncs(0);
        health(coordinator).setLoad(new HostLoad(HEAVY, 0, 2));
        writer.run(15);
        writer.requireCalm();
    }

    /// A load that no node can measure makes each coordinator look sick.
    private static void following(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        writer.run(
                200,
                _ ->
                        driver.cluster()
                                .nodes()
                                .forEach(node ->
                                        node.slowSyncs(driver.coordinates(node) ? SLOW : 0)));
        writer.requireHandovers(3, 9);
    }

    private static void slowDisk(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.node(0).slowSyncs(SLOW);
        writer.requireRiddenOut(_ -> {});
        writer.requireHandovers(1, 1);
        driver.node(0).slowSyncs(0);
        writer.run(50);
        writer.requireSick(driver.node(0));
        writer.requireHandovers(2, 2);
    }

    private static void fullDisk(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.node(0).storage().setFull(true);
        requireEscape(driver, writer, _ -> {});
        driver.node(0).storage().setFull(false);
        writer.run(50);
        writer.requireHandovers(2, 2);
    }

    private static void twoFullDisks(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        List<SimNode> followers = List.of(driver.node(1), driver.node(2));
        followers.forEach(node -> node.storage().setFull(true));
        writer.run(5);
        requireRefusalForSpace(driver);
        ScenarioDriver.require(
                followers.stream().noneMatch(node -> health(node).isAvoided()),
                "reads stay spread when most disks are full",
                "a follower sends its callers away");
        // The operator stops one of them to enlarge its disk.
        driver.crash(driver.node(1));
        writer.run(5);
        requireRefusalForSpace(driver);
        followers.forEach(node -> node.storage().setFull(false));
        // The remaining follower still counts as sick.
        writer.run(3);
        driver.appendAcknowledged(driver.node(0));
        writer.requireHandovers(0, 0);
    }

    private static void requireRefusalForSpace(ScenarioDriver driver) {
        AtomicReference<@Nullable AppendResult> result =
                driver.append(driver.node(0), driver.operation("s"));
        driver.run(1);
        ScenarioDriver.require(
                result.get() instanceof AppendResult.StorageFull,
                "new events leave a write quorum its space for deleting",
                "the append ended with " + result.get());
    }

    private static void stalledDisk(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.node(0).slowSyncs(30_000 * MILLI);
        requireEscape(driver, writer, _ -> {});
    }

    /// TCP turns lost packets into delays.
    private static void lossy(ScenarioDriver driver) {
        requireEscape(
                driver,
                new SteadyWriter(driver),
                step -> slowLinks(driver, 0, step % 7 == 0 ? SLOW : 0));
    }

    /// Each loss costs two of the round trips of 30 ms, and a little more.
    private static void lossyBetweenSites(ScenarioDriver driver) {
        slowLinks(driver, 0, 15 * MILLI);
        slowLinks(driver, 1, 15 * MILLI);
        SteadyWriter writer = new SteadyWriter(driver);
        writer.run(10, step -> slowLinks(driver, 0, (step % 7 < 2 ? 49 : 15) * MILLI));
        writer.requireSick(driver.node(0));
        writer.requireHandovers(1, 1);
    }

    private static void jitter(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        writer.run(10, step -> slowLinks(driver, 0, (step % 7 < 2 ? 34 : 0) * MILLI));
        writer.requireCalm();
    }

    private static void pauses(ScenarioDriver driver) {
        requireEscape(
                driver,
                new SteadyWriter(driver),
                step -> driver.pause(driver.node(0), step % STEPS_PER_SECOND < 5));
    }

    private static void isolated(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.cut(driver.node(1), driver.node(0));
        driver.cut(driver.node(2), driver.node(0));
        requireEscape(driver, writer, _ -> {});
    }

    private static void requireEscape(
            ScenarioDriver driver, SteadyWriter writer, IntConsumer fault) {
        writer.requireRiddenOut(fault);
        writer.requireSick(driver.node(0));
        writer.requireHandovers(1, 1);
        ScenarioDriver.require(
                health(driver.node(0)).isAvoided(), "callers leave a sick host", "n0 keeps them");
    }

    private static void brokenLink(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.cut(driver.node(1), driver.node(0));
        writer.requireRiddenOut(_ -> {});
        writer.requireSick(driver.node(0), driver.node(1));
        writer.requireHandovers(1, 1);
        ScenarioDriver.require(
                driver.coordinates(driver.node(2)),
                "all replicas are fed",
                "n2 does not coordinate");
    }

    private static void threeBrokenLinks(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        List.of(0, 1, 2).forEach(peer -> driver.cut(driver.node(peer), driver.node(4)));
        writer.run(15);
        writer.requireSick(driver.node(4));
        writer.requireHandovers(0, 0);
    }

    private static void busyPeers(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        for (int busy : List.of(1, 2)) {
            health(driver.node(busy)).setLoad(new HostLoad(HEAVY, HEAVY, 2));
            slowLinks(driver, busy, 100 * MILLI);
        }
        writer.run(15);
        writer.requireCalm();
    }

    private static void takeover(ScenarioDriver driver) {
        SteadyWriter writer = new SteadyWriter(driver);
        driver.node(1).slowSyncs(SLOW);
        writer.requireRiddenOut(_ -> {});
        driver.crash(driver.node(0));
        writer.run(10);
        writer.requireHandovers(1, 1);
        // A sick coordinator is better than none.
        driver.start(driver.node(0));
        writer.run(5);
        driver.node(0).slowSyncs(SLOW);
        driver.crash(driver.node(2));
        driver.appendAcknowledged(driver.awaitCoordinator());
    }
}
