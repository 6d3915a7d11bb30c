package io.ridgeline.simulation.scenario;

import io.ridgeline.engine.message.Sync;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.Takeover.TakeoverRequest;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import java.util.List;

/// Scenarios in which replicas lose data.
final class DataLossScenarios {
    private DataLossScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "H7: a replica restarts while it copies an idle partition",
                        List.of("PROBE_NEW_PROCESS"),
                        new Scenario.Setup(3, 0, SyncMode.BLOCKING, true),
                        DataLossScenarios::restartDuringCopy),
                new Scenario(
                        "C9: a takeover request is held past a wipe",
                        List.of("RECOUNT_AFTER_ADOPTION"),
                        new Scenario.Setup(5),
                        DataLossScenarios::requestHeldPastWipe),
                new Scenario(
                        "C9: an empty disk under its old storage id",
                        List.of("BLANK_DOES_NOT_PROMISE", "DISK_NEW_ID_WHEN_EMPTY"),
                        new Scenario.Setup(3),
                        DataLossScenarios::emptyDiskWithOldStorageId),
                new Scenario(
                        "C9: one disk after the other is replaced, then all power is lost",
                        List.of("CHANGE_IS_REPEATED"),
                        new Scenario.Setup(3),
                        DataLossScenarios::wipedOneAfterTheOther),
                new Scenario(
                        "C11: recovered from the page cache, then the power fails",
                        List.of("DISK_RECOVERED_IS_SYNCED"),
                        new Scenario.Setup(3, 0, SyncMode.OVERLAPPING_BY_POSITION),
                        DataLossScenarios::recoveredThenPowerCut),
                new Scenario(
                        "H17: an old image of a disk",
                        List.of(),
                        new Scenario.Setup(3),
                        DataLossScenarios::oldImage),
                new Scenario(
                        "C12: the last acknowledged entry is damaged",
                        List.of("DISK_ONLY_TORN_IS_CUT"),
                        new Scenario.Setup(3),
                        DataLossScenarios::lastEntryDamaged),
                new Scenario(
                        "H14: the coordinator fails before a damaged entry is repaired",
                        List.of("DAMAGED_NO_CANDIDATE"),
                        new Scenario.Setup(3),
                        DataLossScenarios::damagedOldestReplica));
    }

    /// B promises to C, and its disk is wiped. A readmits B, and confirms X with B and E. Only then
    /// does C's request reach D, which lacks X. C must not count the promise of the wiped B.
    private static void requestHeldPastWipe(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        SimNode d = driver.otherThan(a, b, c);
        SimNode e = driver.otherThan(a, b, c, d);
        driver.appendAcknowledged(a);
        driver.run(0.3);
        driver.cutBoth(a, c);
        driver.hold(c, d, TakeoverRequest.class, 2_300_000_000L);
        driver.hold(c, a, TakeoverRequest.class, ScenarioDriver.FOREVER);
        driver.hold(c, e, TakeoverRequest.class, ScenarioDriver.FOREVER);
        driver.forceTakeover(c);
        driver.run(0.02);
        driver.wipe(b);
        driver.start(b);
        driver.tryAwait(1.6, () -> driver.isVoter(b));
        driver.run(0.1);
        driver.cutBoth(a, d);
        driver.cutBoth(e, d);
        driver.cutBoth(b, d);
        driver.append(a, driver.operation("x"));
        driver.run(4);
        driver.endHolds();
    }

    /// B is wiped and readmitted, and then C is wiped. The power of A and B fails before any
    /// replica has saved a watermark. A and B must still be able to continue.
    private static void wipedOneAfterTheOther(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.appendAcknowledged(a);
        driver.run(0.5);
        long voters = driver.count("BecameVoter");
        driver.wipe(b);
        driver.start(b);
        driver.await("readmission", 10, () -> driver.count("BecameVoter") > voters);
        driver.run(0.005);
        driver.wipe(c);
        driver.losePower(a);
        driver.losePower(b);
        for (SimNode node : List.of(a, b, c)) {
            node.storage().damageWatermark(driver.cluster().partitions().getFirst());
            driver.start(node);
        }
        driver.appendAcknowledged(driver.awaitCoordinator());
    }

    /// A and B acknowledge X without C. The disk of B is replaced, and A fails. B and C must not
    /// elect a coordinator, as neither has X.
    private static void emptyDiskWithOldStorageId(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.run(0.5);
        driver.isolate(c);
        driver.appendAcknowledged(a);
        driver.crash(a);
        driver.wipe(b);
        driver.start(b);
        driver.heal();
        driver.run(15);
    }

    /// The process of B is killed while X is only in its page cache. B recovers and acknowledges X,
    /// and its power fails. A fails, too. X must survive.
    private static void recoveredThenPowerCut(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.run(0.5);
        driver.isolate(c);
        b.stallUntil(driver.cluster().queue().now() + 20_000_000_000L);
        var answer = driver.append(a, driver.operation("x"));
        driver.run(0.2);
        driver.crash(b);
        b.stallUntil(0);
        driver.start(b);
        driver.tryAwait(1.5, () -> answer.get() != null);
        driver.losePower(b);
        driver.crash(a);
        driver.start(b);
        driver.heal();
        driver.run(10);
    }

    /// The disk of B is restored from an old image while A coordinates. A notices, and B starts
    /// again as a blank replica.
    private static void oldImage(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        driver.appendAcknowledged(a);
        driver.run(0.5);
        b.storage().takeImage();
        for (int i = 0; i < 5; i++) {
            driver.appendAcknowledged(a);
        }
        driver.run(0.5);
        driver.crash(b);
        b.storage().restoreImage();
        driver.start(b);
        driver.run(1);
        driver.appendAcknowledged(a);
        driver.run(5);
    }

    /// A bit flips in the last entry that B has acknowledged, and A fails. B must not vote without
    /// this entry.
    private static void lastEntryDamaged(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.run(0.5);
        driver.isolate(c);
        driver.appendAcknowledged(a);
        driver.crash(a);
        driver.losePower(b);
        b.storage().damage(driver.cluster().partitions().getFirst(), 0.999, false);
        driver.start(b);
        driver.heal();
        driver.run(10);
    }

    /// B has a damaged confirmed entry, receives no pages to repair it, and A fails. Although B is
    /// the oldest remaining replica, C must take over.
    private static void damagedOldestReplica(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        for (int i = 0; i < 5; i++) {
            driver.appendAcknowledged(a);
        }
        driver.run(1);
        driver.hold(a, b, PartitionSyncResponse.class, ScenarioDriver.FOREVER);
        driver.hold(c, b, PartitionSyncResponse.class, ScenarioDriver.FOREVER);
        driver.crash(b);
        b.storage().damage(driver.cluster().partitions().getFirst(), 0.5, true);
        driver.start(b);
        driver.run(1);
        Degradation marked = driver.status(a).replicas().get(b.index()).degraded();
        ScenarioDriver.require(
                marked == Degradation.DAMAGED, "degraded replicas are marked", "it is " + marked);
        driver.crash(c);
        driver.run(0.1);
        driver.start(c);
        driver.run(2);
        driver.crash(a);
        driver.await("takeover by the undamaged replica", 10, () -> driver.coordinates(c));
        driver.appendAcknowledged(c);
        driver.endHolds();
    }

    /// The coordinator still has the acknowledgements of the old disk, and no write shows the gap.
    private static void restartDuringCopy(ScenarioDriver driver) {
        SimNode coordinator = driver.startUpgraded();
        SimNode replaced = driver.otherThan(coordinator);
        for (int i = 0; i < 40; i++) {
            driver.appendAcknowledged(coordinator);
        }
        driver.run(1);
        driver.hold(
                coordinator, replaced, Sync.PartitionSyncResponse.class, ScenarioDriver.FOREVER);
        driver.wipe(replaced);
        driver.start(replaced);
        driver.run(1);
        driver.crash(replaced);
        driver.endHolds();
        driver.start(replaced);
        driver.await("readmission", 30, () -> driver.isVoter(replaced));
    }
}
