package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.FOREVER;
import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.AdminCommand.ChangeReplica.Action;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.NodeMessage.ExecuteAnswer;
import io.ridgeline.engine.message.NodeMessage.ExecuteForward;
import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.engine.state.Role;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.trace.MessageText;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The schedules of defects that random seeds have found. A seed means another schedule after each
/// change of the generator; these stay, and their mutants show that they reach the defects.
final class RegressionScenarios {
    private static final Scenario.Setup SMALL_LIMITS =
            new Scenario.Setup(3, 0, SyncMode.BLOCKING, true);

    private RegressionScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "M5: a takeover of a log that is longer than the window",
                        List.of("WINDOW_COUNTS_SENT"),
                        SMALL_LIMITS,
                        RegressionScenarios::longLog),
                new Scenario(
                        "H7: a replica is slow to answer a new coordinator",
                        List.of("RESEND_BEGINS_AT_EPOCH"),
                        new Scenario.Setup(3),
                        RegressionScenarios::slowFirstAnswer),
                new Scenario(
                        "M5: a conflicting tail that is longer than the window",
                        List.of("CONFLICT_AT_END_COPIES"),
                        SMALL_LIMITS,
                        RegressionScenarios::longConflict),
                new Scenario(
                        "H1: a copy of a forwarded request arrives after its refusal",
                        List.of("FORWARD_RUNS_ONCE"),
                        new Scenario.Setup(3),
                        RegressionScenarios::copyAfterRefusal),
                new Scenario(
                        "H1: the answer to a forwarded request arrives after a restart",
                        List.of("FORWARD_IDS_DIFFER"),
                        new Scenario.Setup(3),
                        RegressionScenarios::answerAfterRestart),
                new Scenario(
                        "H14: the lookup of an event id finds damage",
                        List.of("LOOKUP_SURVIVES_DAMAGE"),
                        new Scenario.Setup(3),
                        RegressionScenarios::lookupFindsDamage),
                new Scenario(
                        "H14: the first replica that is asked for a repair does not answer",
                        List.of("REPAIR_ASKS_IN_TURN"),
                        new Scenario.Setup(3),
                        RegressionScenarios::silentSource),
                new Scenario(
                        "N9: a write quorum of all replicas while one is drained",
                        List.of("QUORUM_NEEDS_REPLICAS"),
                        new Scenario.Setup(3),
                        RegressionScenarios::quorumWithDrained),
                new Scenario(
                        "H14: a repaired configuration is followed by two more",
                        List.of("REPAIR_CONFIRMS_PROVEN"),
                        new Scenario.Setup(3),
                        RegressionScenarios::repairedConfiguration),
                new Scenario(
                        "H4: an old write reaches a restarted node, which its sender cannot hear",
                        List.of("INFERRED_CLAIM_EXPIRES"),
                        new Scenario.Setup(5),
                        RegressionScenarios::oldWriteAfterRestart));
    }

    private static void append(ScenarioDriver driver, SimNode node, int events) {
        for (int i = 0; i < events; i++) {
            driver.appendAcknowledged(node);
        }
    }

    private static void takeOver(ScenarioDriver driver, SimNode node) {
        driver.forceTakeover(node);
        driver.await("takeover", 5, () -> driver.coordinates(node));
        driver.run(0.1);
    }

    /// The new coordinator has no acknowledgements, but its old entries are not in flight.
    private static void longLog(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        append(driver, a, 30);
        driver.run(0.5);
        driver.crash(a);
        // Otherwise a heartbeat would make the follower ask for the new entries.
        driver.hold(null, b, PartitionSyncRequest.class, FOREVER);
        takeOver(driver, b);
        driver.appendAcknowledged(b);
    }

    /// C has the whole log of the first epoch, and would be flooded with it while it is slow.
    private static void slowFirstAnswer(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        append(driver, a, 10);
        driver.run(0.5);
        long shared = driver.watermark(c);
        List<Long> predecessors = new ArrayList<>();
        driver.cluster()
                .network()
                .addHold((from, to, _, frame) -> {
                    if (from == b.index() && to == c.index()) {
                        MessageText.messages(frame, ReplicateWrite.class)
                                .forEach(write -> predecessors.add(write.previous().index()));
                    }
                    return 0;
                });
        driver.hold(c, b, ReplicateWriteAck.class, FOREVER);
        takeOver(driver, b);
        driver.await("repeated write", 10, () -> predecessors.size() >= 3);
        require(
                driver.status(b).replicas().stream()
                        .anyMatch(each ->
                                each.node().equals(c.id()) && each.degraded() != Degradation.NONE),
                "only replicas that acknowledge count as intact",
                driver.status(b).toString());
        driver.crash(c);
        driver.start(c);
        int beforeRestart = predecessors.size();
        driver.await("write after the restart", 10, () -> predecessors.size() > beforeRestart + 1);
        require(
                predecessors.stream().allMatch(index -> index >= shared),
                "entries that a replica has are not sent again",
                "writes after the indexes " + predecessors + ", although it has " + shared);
    }

    /// A appends a long tail alone. The log of C ends within that tail, but differs from it by more
    /// than a window, so C only tells A where it ends.
    private static void longConflict(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.isolate(a);
        for (int i = 0; i < 12; i++) {
            driver.append(a, driver.operation("tail"));
        }
        takeOver(driver, b);
        append(driver, b, 9);
        takeOver(driver, c);
        driver.heal();
        driver.await("catch-up", 10, () -> driver.watermark(a) == driver.watermark(c));
    }

    private static void copyAfterRefusal(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        List<ByteBuffer> forwards = new ArrayList<>();
        driver.cluster()
                .network()
                .addHold((_, _, _, frame) -> {
                    if (MessageText.holds(frame, ExecuteForward.class)) {
                        forwards.add(frame.duplicate());
                    }
                    return 0;
                });
        a.storage().setFull(true);
        var answer = driver.append(b, driver.operation("x"));
        driver.await("refusal", 1, () -> answer.get() instanceof AppendResult.StorageFull);
        a.storage().setFull(false);
        driver.cluster()
                .network()
                .send(b.index(), a.index(), Lane.REPLICATION, forwards.getFirst());
        driver.run(1);
    }

    /// B forwards X, restarts, and forwards Y, which is lost. Then the answer to X arrives.
    private static void answerAfterRestart(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        driver.hold(a, b, ExecuteAnswer.class, 1_500_000_000L);
        driver.append(b, driver.operation("x"));
        driver.run(0.1);
        driver.crash(b);
        driver.start(b);
        driver.run(1);
        driver.hold(b, a, ExecuteForward.class, FOREVER);
        driver.append(b, driver.operation("y"));
        driver.run(3);
    }

    private static void damageLastEntry(ScenarioDriver driver, SimNode node) {
        driver.await(
                "saved watermark",
                60,
                () ->
                        node.storage().savedWatermark(PARTITION)
                                == driver.status(node).last().index());
        node.storage().damage(PARTITION, 0.999, true);
    }

    private static void lookupFindsDamage(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        Operation repeated = driver.appendAcknowledged(a);
        damageLastEntry(driver, a);
        driver.append(a, repeated);
        driver.run(0.01);
        require(
                driver.status(a).role() != Role.STOPPED,
                "damage is repaired",
                "the replica has stopped");
        driver.await("repair", 10, () -> !a.storage().isDamaged(PARTITION));
    }

    private static void silentSource(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        damageLastEntry(driver, b);
        driver.hold(a, b, PartitionSyncResponse.class, FOREVER);
        driver.crash(b);
        driver.start(b);
        driver.await("repair", 10, () -> !b.storage().isDamaged(PARTITION));
    }

    /// The quorum could never be confirmed, and would block the return of the drained replica.
    private static void quorumWithDrained(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        driver.changeReplica(a, b, Action.DRAIN);
        driver.run(1);
        CommandResult result =
                driver.command(
                        a, reply -> new AdminCommand.ChangeQuorum(PARTITION, 3, 2, false, reply));
        require(
                result instanceof CommandResult.Refused,
                "a quorum can be confirmed",
                "it was answered with " + result);
        driver.changeReplica(a, b, Action.RETURN);
    }

    /// The log of B proves that an event is skipped, but B has not saved that watermark, and cannot
    /// read its configurations. After their repair, it must not hide the event before its watermark
    /// has passed the command.
    private static void repairedConfiguration(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        driver.await("saved watermark", 60, () -> b.storage().savedWatermark(PARTITION) > 0);
        long last = driver.status(b).last().index();
        driver.cluster().command(a, new AdminCommand.SkipEvent(PARTITION, 0, "", _ -> {}));
        driver.await(
                "repeated configuration", 1, () -> driver.status(b).last().index() == last + 2);
        driver.crash(b);
        driver.crash(a);
        b.storage().damage(PARTITION, 0, true);
        driver.start(b);
        driver.await("repair", 10, () -> !b.storage().isDamaged(PARTITION));
    }

    /// A has lost its quorum, and B has acknowledged the withdrawal of its claim. So A never
    /// repeats it to the next process of B, whose consent C and D need.
    private static void oldWriteAfterRestart(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        List<SimNode> others =
                driver.cluster().nodes().stream().filter(node -> node != a && node != b).toList();
        driver.hold(a, b, ReplicateWrite.class, 8_000_000_000L);
        driver.appendAcknowledged(a);
        driver.endHolds();
        driver.run(1);
        others.forEach(driver::crash);
        driver.run(5);
        driver.cut(b, a);
        driver.crash(b);
        driver.start(b);
        driver.run(3);
        for (SimNode node : others.subList(0, 2)) {
            driver.cutBoth(a, node);
            driver.start(node);
        }
        driver.await(
                "other coordinator",
                30,
                () -> driver.coordinator() != null && driver.coordinator() != a);
    }
}
