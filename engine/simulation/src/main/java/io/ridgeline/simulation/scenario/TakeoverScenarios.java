package io.ridgeline.simulation.scenario;

import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.Takeover.TakeoverRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Scenarios about takeovers.
final class TakeoverScenarios {
    private TakeoverScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "log matching: a write follows an entry that differs",
                        List.of("CHAIN_CHECKED"),
                        new Scenario.Setup(3),
                        TakeoverScenarios::writeAfterStaleEntry),
                new Scenario(
                        "C1: two candidates ask one replica for one epoch",
                        List.of("PROMISE_ONCE"),
                        new Scenario.Setup(3),
                        TakeoverScenarios::twoCandidates),
                new Scenario(
                        "C2: four replicas, W 3, two candidates with two promises each",
                        List.of("TAKEOVERS_MEET"),
                        new Scenario.Setup(4, 3, SyncMode.BLOCKING),
                        TakeoverScenarios::twoHalves),
                new Scenario(
                        "C3: a promise while an append is in flight",
                        List.of("PROMISE_SYNCS_TAIL"),
                        new Scenario.Setup(3, 0, SyncMode.OVERLAPPING_BY_POSITION),
                        TakeoverScenarios::promiseInFlight),
                new Scenario(
                        "C5: a watermark names the index of an entry that differs",
                        List.of("CONFIRM_BY_EPOCH"),
                        new Scenario.Setup(3),
                        TakeoverScenarios::watermarkAtStaleEntry),
                new Scenario(
                        "C6: a coordinator restarts before the failure detector notices",
                        List.of("EPOCH_ENDS_WITH_RUN"),
                        new Scenario.Setup(3),
                        TakeoverScenarios::quickRestart),
                new Scenario(
                        "H4: a coordinator that can send but not receive",
                        List.of("CLAIM_NEEDS_CONTACT"),
                        new Scenario.Setup(3),
                        TakeoverScenarios::deafCoordinator),
                new Scenario(
                        "H5: a candidate that copies a log is not deposed",
                        List.of("RESPECT_CANDIDATE"),
                        new Scenario.Setup(5, 0, SyncMode.BLOCKING, true),
                        TakeoverScenarios::slowCandidate),
                new Scenario(
                        "H6: an isolated replica does not raise epochs",
                        List.of("POLL_FIRST"),
                        new Scenario.Setup(3),
                        TakeoverScenarios::isolatedReplica),
                new Scenario(
                        "H7: the heartbeat that withdraws a claim is lost, the next one is not",
                        List.of("DIGEST_REPEATS", "ECHO_NAMES_ONE_HEARTBEAT"),
                        new Scenario.Setup(3, 0, SyncMode.BLOCKING, true, 3),
                        TakeoverScenarios::lostWithdrawalOfClaim),
                new Scenario(
                        "H18: a takeover with full disks",
                        List.of("DISK_SPACE_IS_RESERVED"),
                        new Scenario.Setup(3),
                        TakeoverScenarios::fullDisks));
    }

    /// After a restart, A is a follower. B and C, which cannot talk to each other, ask A for a
    /// promise in the same epoch.
    private static void twoCandidates(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.appendAcknowledged(a);
        driver.run(0.5);
        driver.crash(a);
        driver.start(a);
        driver.cutBoth(b, c);
        driver.run(0.1);
        // C asks after A has answered B, but before A has the first entry of the epoch.
        driver.hold(c, a, TakeoverRequest.class, 50_000_000L);
        driver.hold(null, a, ReplicateWrite.class, 200_000_000L);
        driver.forceTakeover(b);
        driver.forceTakeover(c);
        driver.run(0.1);
        driver.endHolds();
        driver.run(3);
        driver.append(b, driver.operation("x"));
        driver.append(c, driver.operation("y"));
        driver.run(3);
    }

    /// {A, B} and {C, D} cannot talk to each other. B and C try to take over in the same epoch.
    private static void twoHalves(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        SimNode d = driver.otherThan(a, b, c);
        driver.run(0.5);
        for (SimNode left : List.of(a, b)) {
            for (SimNode right : List.of(c, d)) {
                driver.cutBoth(left, right);
            }
        }
        driver.forceTakeover(b);
        driver.forceTakeover(c);
        driver.run(4);
        driver.heal();
    }

    /// B is syncing X when C asks it for a promise.
    private static void promiseInFlight(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.run(0.5);
        driver.cutBoth(a, c);
        b.stallUntil(driver.cluster().queue().now() + 500_000_000L);
        driver.append(a, driver.operation("x"));
        driver.run(0.05);
        driver.hold(c, a, TakeoverRequest.class, ScenarioDriver.FOREVER);
        driver.forceTakeover(c);
        driver.run(2);
        driver.endHolds();
        b.stallUntil(0);
        driver.run(2);
        driver.heal();
        driver.run(5);
    }

    /// A loses power, and restarts before another node notices.
    private static void quickRestart(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        driver.run(0.5);
        driver.cutBoth(a, b);
        driver.append(a, driver.operation("x"));
        driver.run(0.0008);
        driver.losePower(a);
        driver.start(a);
        driver.run(0.1);
        driver.append(a, driver.operation("y"));
        driver.run(2);
        driver.heal();
    }

    /// A can send to all nodes, but receives nothing. The others must take over within the time
    /// limit.
    private static void deafCoordinator(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.appendAcknowledged(a);
        driver.cut(b, a);
        driver.cut(c, a);
        driver.await(
                "other coordinator while the old one is deaf",
                30,
                () -> driver.coordinates(b) || driver.coordinates(c));
    }

    /// C is isolated for a minute, and must return with the same epoch.
    private static void isolatedReplica(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode c = driver.otherThan(a, driver.otherThan(a));
        driver.appendAcknowledged(a);
        long before = driver.epoch(c);
        driver.isolate(c);
        driver.run(60);
        if (driver.epoch(c) != before) {
            throw new Violation(
                    "an isolated replica raises no epoch", before + " became " + driver.epoch(c));
        }
        driver.heal();
        driver.run(2);
    }

    /// C, which receives nothing, tries to take over three partitions and gives up. A heartbeat has
    /// room for only two of them, and the first one that takes back the claims is lost. Echoes of
    /// later heartbeats must not acknowledge the lost one.
    private static void lostWithdrawalOfClaim(ScenarioDriver driver) {
        driver.startAll();
        driver.await("first coordinators", 30, driver::allHaveCoordinators);
        SimNode a = driver.awaitCoordinator();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.run(0.5);
        driver.cut(a, c);
        driver.cut(b, c);
        driver.forceTakeovers(c);
        driver.await("candidate that gives up", 10, () -> driver.count("TakeoverFailed") == 3);
        driver.isolate(c);
        driver.run(0.2);
        driver.heal();
        driver.await("coordinators of all partitions", 30, driver::allHaveCoordinators);
    }

    /// B has a slow disk and copies many pages as a candidate. C, D and E have nothing to copy, but
    /// must wait for it.
    private static void slowCandidate(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        driver.appendAcknowledged(a);
        driver.run(0.5);
        driver.isolate(b);
        for (int i = 0; i < 12; i++) {
            driver.appendAcknowledged(a);
        }
        long before = driver.epoch(a);
        long promises = driver.count("Promised");
        driver.crash(a);
        driver.heal();
        // By now, the others are about to become candidates, too.
        driver.run(0.5);
        driver.forceTakeover(b);
        driver.await("promise", 10, () -> driver.count("Promised") > promises);
        b.slowSyncs(300_000_000L);
        SimNode next = driver.awaitCoordinator();
        long epochs = driver.epoch(next) - before;
        if (next != b || epochs != 1) {
            throw new Violation(
                    "a candidate that makes progress is not deposed",
                    next.id()
                            + " in place of "
                            + b.id()
                            + " coordinates after "
                            + epochs
                            + " epochs");
        }
    }

    /// No disk has space left for client writes. The takeover uses the reserved space.
    private static void fullDisks(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        driver.appendAcknowledged(a);
        driver.run(0.5);
        driver.cluster().nodes().forEach(node -> node.storage().setFull(true));
        driver.crash(a);
        SimNode next = driver.awaitCoordinator();
        AtomicReference<@Nullable ReadIndexResult> read = driver.read(next);
        driver.await("read", 10, () -> read.get() instanceof ReadIndexResult.Ready);
    }

    /// A appends X alone. B confirms its epoch start at the same index, and C takes over from B.
    /// The first entry that A gets from C would fit after X.
    private static void writeAfterStaleEntry(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.isolate(a);
        driver.append(a, driver.operation("x"));
        driver.forceTakeover(b);
        driver.run(0.05);
        driver.heal(a, c);
        driver.forceTakeover(c);
        driver.run(1);
    }

    /// A appends X alone. B confirms its epoch start at the same index. A hears of that watermark
    /// before it gets B's entry.
    private static void watermarkAtStaleEntry(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        driver.isolate(a);
        driver.append(a, driver.operation("x"));
        driver.forceTakeover(b);
        driver.run(0.5);
        driver.hold(null, a, ReplicateWrite.class, ScenarioDriver.FOREVER);
        driver.heal();
        driver.run(2);
        driver.endHolds();
        driver.run(2);
    }
}
