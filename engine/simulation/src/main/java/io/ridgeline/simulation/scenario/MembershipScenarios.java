package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.FOREVER;
import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.AdminCommand.ChangeReplica.Action;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.FromCoordinator.TransferConsent;
import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.Takeover.TakeoverRequest;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import java.util.List;

/// Scenarios in which the members or the quorums of a partition change.
final class MembershipScenarios {
    private static final long ADAPT_AFTER_NANOS = 5_000_000_000L;

    private MembershipScenarios() {}

    static List<Scenario> all() {
        AdaptationPolicy write =
                new AdaptationPolicy(AdaptationPolicy.Mode.WRITE, 2, 3, ADAPT_AFTER_NANOS);
        AdaptationPolicy replicas =
                new AdaptationPolicy(AdaptationPolicy.Mode.REPLICAS, 2, 3, ADAPT_AFTER_NANOS);
        return List.of(
                new Scenario(
                        "N6: the coordinator must leave while it waits to hand back",
                        List.of(),
                        new Scenario.Setup(3),
                        MembershipScenarios::leaveDuringFailbackDelay),
                new Scenario(
                        "N6: the transfer of an idle partition fails",
                        List.of("FAILED_TRANSFER_IS_REPEATED"),
                        new Scenario.Setup(3),
                        MembershipScenarios::failedTransfer),
                new Scenario(
                        "N1: a change that the old set never saw",
                        List.of("CHANGE_NEEDS_OLD"),
                        new Scenario.Setup(4),
                        MembershipScenarios::changeWithoutOldSet),
                new Scenario(
                        "H3: a candidate with outdated members copies from the winner's follower",
                        List.of("LOSER_GIVES_UP"),
                        new Scenario.Setup(4),
                        MembershipScenarios::outdatedCandidate),
                new Scenario(
                        "N4: a single replica restarts while it adds a second one",
                        List.of("PROMISE_WHERE_NAMED"),
                        new Scenario.Setup(2),
                        MembershipScenarios::restartWhileGrowing),
                new Scenario(
                        "N8: a removed replica is needed for one more takeover",
                        List.of("DROP_AFTER_PROOF"),
                        new Scenario.Setup(2, 0, SyncMode.OVERLAPPING),
                        MembershipScenarios::takeoverDuringRemoval),
                new Scenario(
                        "N8: a removed node comes back several epochs later",
                        List.of(),
                        new Scenario.Setup(4),
                        MembershipScenarios::removedNodeReturns),
                new Scenario(
                        "N9: two replicas are to be rebuilt at once",
                        List.of("SUSPENSION_KEEPS_QUORUM"),
                        new Scenario.Setup(3),
                        MembershipScenarios::twoRebuilds),
                new Scenario(
                        "N9: a replica takes over while it is drained",
                        List.of("SUSPENDED_COORDINATOR_IS_NO_COPY"),
                        new Scenario.Setup(3),
                        driver -> suspendedCoordinator(driver, Action.DRAIN)),
                new Scenario(
                        "N9: a replica takes over while it is to be rebuilt",
                        List.of("SUSPENDED_COORDINATOR_IS_NO_COPY"),
                        new Scenario.Setup(3),
                        driver -> suspendedCoordinator(driver, Action.REBUILD)),
                new Scenario(
                        "N9: a rebuilt replica copies at a limited rate, unless it is told to sync",
                        List.of(),
                        new Scenario.Setup(3, 0, SyncMode.BLOCKING, true),
                        MembershipScenarios::rateLimit),
                new Scenario(
                        "N9: a rebuilt replica leaves a busy source most of its time",
                        List.of(),
                        new Scenario.Setup(3, 0, SyncMode.BLOCKING, true),
                        MembershipScenarios::busySource),
                new Scenario(
                        "N10: a new replica copies the log of a time when its node was alone",
                        List.of("SOLE_MEMBER_IS_NAMED"),
                        new Scenario.Setup(2, 0, SyncMode.BLOCKING, true),
                        MembershipScenarios::formerSoleMember),
                new Scenario(
                        "A1: five replicas survive three failures, one after the other",
                        List.of("ADAPT_ONLY_TO_GAIN"),
                        new Scenario.Setup(5, 0, replicas),
                        MembershipScenarios::failureAfterFailure),
                new Scenario(
                        "A4: the coordinator is lost while writes need all replicas",
                        List.of("ADAPT_KEEPS_CLAIM"),
                        new Scenario.Setup(3, 3, write),
                        MembershipScenarios::coordinatorLostWithFullQuorum),
                new Scenario(
                        "A5: a drained replica coordinates when the quorum could grow",
                        List.of("ADAPT_OMITS_SUSPENDED_COORDINATOR"),
                        new Scenario.Setup(3, 3, write),
                        MembershipScenarios::drainedCoordinatorAdapts));
    }

    /// A replaces C by D, and only D gets that entry and X after it. B takes over with C. A must
    /// not have acknowledged X.
    private static void changeWithoutOldSet(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        SimNode d = driver.otherThan(a, b, c);
        driver.move(a, b, c);
        withholdEntries(driver, a, b);
        withholdEntries(driver, a, c);
        driver.place(a, b, d);
        driver.await("change", 10, () -> driver.members(a).contains(d.id()));
        driver.append(a, driver.operation("x"));
        driver.run(0.5);
        driver.isolate(a);
        driver.isolate(d);
        driver.forceTakeover(b);
        driver.await("takeover", 10, () -> driver.coordinates(b));
        driver.appendAcknowledged(b);
    }

    /// B has missed its replacement by D, and both want the same epoch. B has the promise of C, but
    /// D wins with that of A. When B copies the log of C, it has entries of that epoch.
    private static void outdatedCandidate(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        SimNode d = driver.otherThan(a, b, c);
        driver.move(a, b, c);
        driver.isolate(b);
        driver.place(a, c, d);
        driver.await("change", 10, () -> !driver.members(a).contains(b.id()));
        driver.appendAcknowledged(a);
        driver.hold(b, c, PartitionSyncRequest.class, 200_000_000);
        driver.hold(d, c, TakeoverRequest.class, FOREVER);
        driver.heal(b, c);
        driver.forceTakeover(b);
        driver.forceTakeover(d);
        driver.await("takeover", 10, () -> driver.coordinates(d));
        driver.run(1);
        driver.appendAcknowledged(d);
    }

    private static void withholdEntries(ScenarioDriver driver, SimNode from, SimNode to) {
        driver.hold(from, to, ReplicateWrite.class, FOREVER);
        driver.hold(from, to, PartitionSyncResponse.class, FOREVER);
    }

    /// A adds B, and restarts before B has that entry. A needs the promise of B.
    private static void restartWhileGrowing(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        driver.move(a);
        driver.hold(b, a, ReplicateWriteAck.class, 100_000_000);
        driver.place(a, b);
        driver.await("copy", 10, () -> driver.watermark(b) == driver.watermark(a));
        withholdEntries(driver, a, b);
        driver.await("change", 10, () -> driver.members(a).contains(b.id()));
        driver.run(0.1);
        driver.crash(a);
    }

    /// A removes B, and fails before that is confirmed. A needs the promise of B once more.
    private static void takeoverDuringRemoval(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        a.stallUntil(driver.cluster().queue().now() + 10_000_000_000L);
        withholdEntries(driver, a, driver.otherThan(a));
        driver.place(a);
        driver.run(8);
        driver.crash(a);
    }

    /// D is removed while it is down. No coordinator contacts it any more, but it must delete its
    /// data.
    private static void removedNodeReturns(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.crash(driver.otherThan(a, b, c));
        driver.place(a, b, c);
        driver.run(5);
        driver.forceTakeover(b);
        driver.run(1);
        driver.forceTakeover(c);
        driver.run(1);
    }

    /// While B copies the log, C must not be rebuilt, too.
    private static void twoRebuilds(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        withholdEntries(driver, a, b);
        for (SimNode node : List.of(b, c)) {
            CommandResult result = driver.changeReplica(a, node, Action.REBUILD);
            require(
                    node == b
                            ? result instanceof CommandResult.Done
                            : result instanceof CommandResult.Refused,
                    "a quorum of intact copies remains",
                    node.id() + ": " + result);
            driver.run(0.5);
        }
        require(driver.watermark(b) == 0, "a rebuilt replica starts empty", "it has kept its log");
        driver.appendAcknowledged(a);
    }

    /// B must not count itself when C is to be drained, since A alone could never confirm that.
    private static void suspendedCoordinator(ScenarioDriver driver, Action action) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        takeOverDuringSuspension(driver, a, b, action);
        CommandResult result = driver.changeReplica(b, c, Action.DRAIN);
        require(
                result instanceof CommandResult.Refused refused
                        && refused.kind() == CommandResult.Refused.Kind.REPLICAS_UNAVAILABLE,
                "a quorum of intact copies remains",
                c.id() + ": " + result);
        Degradation marked = driver.status(b).replicas().get(b.index()).degraded();
        require(
                marked == (action == Action.DRAIN ? Degradation.DRAINED : Degradation.JOINING),
                "degraded replicas are marked",
                "it is " + marked);
        returnAfterTransfer(driver, b);
    }

    /// W is lowered while C is down. B is drained but cannot hand over when the probation of C
    /// ends. It must not raise W to three again, since A and C could never confirm that.
    private static void drainedCoordinatorAdapts(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.crash(c);
        driver.await("lower quorum", 10, () -> driver.status(a).quorum().write() == 2);
        driver.start(c);
        driver.run(1);
        takeOverDuringSuspension(driver, a, b, Action.DRAIN);
        driver.hold(b, null, TransferConsent.class, FOREVER);
        driver.run(20);
        driver.endHolds();
        returnAfterTransfer(driver, b);
    }

    /// B takes over from A before its own suspension is confirmed, and confirms it.
    private static void takeOverDuringSuspension(
            ScenarioDriver driver, SimNode a, SimNode b, Action action) {
        driver.hold(null, a, ReplicateWriteAck.class, FOREVER);
        driver.cluster()
                .command(
                        a,
                        new AdminCommand.ChangeReplica(PARTITION, b.id(), action, false, _ -> {}));
        driver.run(0.05);
        driver.forceTakeover(b);
        driver.await("takeover", 10, () -> driver.coordinates(b));
        driver.endHolds();
        driver.await("confirmed suspension", 10, () -> !driver.isVoter(b));
        driver.run(0.01);
    }

    private static void returnAfterTransfer(ScenarioDriver driver, SimNode suspended) {
        driver.await("transfer", 10, () -> !driver.coordinates(suspended));
        SimNode next = driver.awaitCoordinator();
        driver.appendAcknowledged(next);
        driver.run(1);
        CommandResult result = driver.changeReplica(next, suspended, Action.RETURN);
        require(
                result instanceof CommandResult.Done,
                "requests get the right answer",
                "the return has ended with " + result);
        driver.await("readmission", 10, () -> driver.isVoter(suspended));
    }

    /// The log has more than 600 kB, which take six seconds with the small limits.
    private static void rateLimit(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        fillAndRebuild(driver, a, b);
        driver.run(1);
        // Without a coordinator, it copies from the other follower.
        driver.crash(a);
        driver.run(3);
        driver.start(a);
        driver.awaitCoordinator();
        require(
                driver.watermark(b) < 2_000,
                "copying is limited",
                "it has reached " + driver.watermark(b));
        driver.command(b, reply -> new AdminCommand.SyncReplica(PARTITION, reply));
        driver.await("readmission", 1, () -> driver.isVoter(b));
    }

    private static void fillAndRebuild(ScenarioDriver driver, SimNode coordinator, SimNode node) {
        for (int i = 0; i < 3_000; i++) {
            driver.appendAcknowledged(coordinator);
        }
        driver.changeReplica(coordinator, node, Action.REBUILD);
    }

    /// Pages take 10 ms each, which alone would let the copy end within ten seconds.
    private static void busySource(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        fillAndRebuild(driver, a, b);
        driver.cluster().network().slow(a.index(), b.index(), 10_000_000);
        for (int step = 0; step < 300; step++) {
            driver.read(a);
            driver.run(0.05);
        }
        require(!driver.isVoter(b), "copying yields to other work", "it has ended");
        driver.await("readmission once the readers have left", 12, () -> driver.isVoter(b));
    }

    /// The partition moves from A to B and back. A is cut off when its new log ends in the time of
    /// its old replica, and must not take itself for the only member.
    private static void formerSoleMember(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        driver.move(a);
        long alone = driver.watermark(a);
        for (int i = 0; i < 30; i++) {
            driver.appendAcknowledged(a);
        }
        driver.move(b);
        driver.appendAcknowledged(b);
        driver.place(a);
        driver.await("part of the log", 10, () -> driver.watermark(a) > alone);
        driver.isolate(a);
        driver.run(10);
    }

    /// One silent member of five changes nothing, since four would survive no more failures than
    /// five. Two are left out, so that a third one may fail.
    private static void failureAfterFailure(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        driver.crash(b);
        driver.run(8);
        require(
                driver.members(a).size() == 5,
                "quorums change only to gain",
                "the members are " + driver.members(a));
        driver.crash(driver.otherThan(a, b));
        driver.run(4);
        require(
                driver.members(a).size() == 5,
                "quorums change only after a delay",
                "the members are " + driver.members(a));
        driver.run(4);
        driver.crash(a);
        driver.appendAcknowledged(driver.awaitCoordinator());
    }

    /// With W = N, the two others must take over, and lower W before their epoch is confirmed.
    private static void coordinatorLostWithFullQuorum(ScenarioDriver driver) {
        driver.crash(driver.startUpgraded());
        SimNode b = driver.awaitCoordinator();
        driver.run(2);
        driver.appendAcknowledged(b);
    }

    /// A is to leave, but its first transfer times out. The move must end without any write.
    private static void failedTransfer(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        driver.hold(a, null, TransferConsent.class, FOREVER);
        driver.place(b, driver.otherThan(a, b));
        driver.run(10);
        driver.endHolds();
        driver.await("end of the move", 10, () -> a.published(PARTITION) == null);
    }

    /// The successor is the same in both cases, but only a failback waits for half a minute.
    private static void leaveDuringFailbackDelay(ScenarioDriver driver) {
        SimNode preferred = driver.node(0);
        driver.startUpgraded();
        driver.crash(preferred);
        driver.await("takeover", 10, () -> driver.coordinator() != null);
        driver.start(preferred);
        driver.place(driver.node(0), driver.node(1), driver.node(2));
        driver.run(3);
        driver.place(preferred);
        driver.await("transfer", 5, () -> driver.coordinates(preferred));
    }
}
