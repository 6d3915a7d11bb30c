package io.ridgeline.simulation.scenario;

import io.ridgeline.engine.message.FromCoordinator.ConfirmTransaction;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.Header;
import io.ridgeline.engine.message.NodeMessage;
import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.Takeover.PollRequest;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.message.ToCoordinator.RoundAnswer;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.state.Role;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.function.Consumer;

/// Scenarios with lost, late and forged messages.
final class MessageScenarios {
    private static final StreamKey STREAM = new StreamKey("s", "s");

    private MessageScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "C4: a catch-up page that ends before the logs differ",
                        List.of("ACK_MATCHED_ONLY", "MATCHED_PER_EPOCH"),
                        new Scenario.Setup(5, 0, SyncMode.BLOCKING, true),
                        MessageScenarios::shortPage),
                scenario(
                        "C4: an acknowledgement of an earlier epoch",
                        "ACK_EPOCH_CHECKED",
                        new Scenario.Setup(5),
                        MessageScenarios::oldAck),
                scenario(
                        "C5: a watermark beyond a tail that was replaced",
                        "CONFIRM_MATCHED_ONLY",
                        new Scenario.Setup(3),
                        MessageScenarios::watermarkBeyondStaleTail),
                scenario(
                        "C7: a sync that ends after a truncation",
                        "DURABLE_NAMES_EPOCH",
                        new Scenario.Setup(5, 0, SyncMode.OVERLAPPING_BY_POSITION),
                        MessageScenarios::lateSync),
                scenario(
                        "C7: a sync that ends after a truncation, with a storage that tracks truncations",
                        "DISK_DURABLE_FOLLOWS_TRUNCATION",
                        new Scenario.Setup(5, 0, SyncMode.OVERLAPPING),
                        MessageScenarios::lateSync),
                scenario(
                        "C16: a message of another history",
                        "HISTORY_CHECKED",
                        new Scenario.Setup(3),
                        MessageScenarios::otherHistory),
                scenario(
                        "H2: a conflict at a deposed coordinator",
                        "CONFLICT_NEEDS_ROUND",
                        new Scenario.Setup(3),
                        MessageScenarios::staleConflict),
                scenario(
                        "H6: the next epoch is above all known epochs",
                        "EPOCH_ABOVE_HEARD",
                        new Scenario.Setup(3),
                        MessageScenarios::candidateWithOldEpoch),
                scenario(
                        "H7: the last acknowledgement of a burst is lost",
                        "RESEND",
                        new Scenario.Setup(3),
                        MessageScenarios::lastAckLost),
                scenario(
                        "H8: messages of an old incarnation",
                        "STALE_RUN_REFUSED",
                        new Scenario.Setup(3),
                        MessageScenarios::oldIncarnation),
                scenario(
                        "H8: two incarnations in one epoch",
                        "ONE_RUN_PER_EPOCH",
                        new Scenario.Setup(3),
                        MessageScenarios::secondCoordinator),
                scenario(
                        "H9: a watermark arrives before its entry is synced",
                        "WATERMARK_WITHIN_DURABLE",
                        new Scenario.Setup(3, 0, SyncMode.OVERLAPPING_BY_POSITION),
                        MessageScenarios::earlyWatermark),
                scenario(
                        "H10: a read at a deposed coordinator",
                        "ROUND_AFTER_READ",
                        new Scenario.Setup(3),
                        MessageScenarios::staleRead),
                scenario(
                        "H10: a read at the last follower of a deposed coordinator",
                        "WITNESS_NEEDS_QUORUM",
                        new Scenario.Setup(5),
                        MessageScenarios::staleForwardedRead),
                scenario(
                        "H10: a read before the epoch start is confirmed",
                        "READ_AFTER_EPOCH_START",
                        new Scenario.Setup(5),
                        MessageScenarios::earlyRead),
                scenario(
                        "H15: a buffered write of an earlier epoch",
                        "BUFFER_ENDS_WITH_EPOCH",
                        new Scenario.Setup(3),
                        MessageScenarios::oldBuffer));
    }

    private static Scenario scenario(
            String name, String rule, Scenario.Setup setup, Consumer<ScenarioDriver> script) {
        return new Scenario(name, rule.isEmpty() ? List.of() : List.of(rule), setup, script);
    }

    /// The entries after the watermark do not fit into one page. A and C have more entries of epoch
    /// 1 than B, and only B has entries of epoch 2. The first page that B receives in epoch 3 ends
    /// before the logs differ.
    private static void shortPage(ScenarioDriver driver) {
        SimNode[] n = startFive(driver, 1);
        SimNode a = n[0];
        SimNode b = n[1];
        SimNode c = n[2];
        SimNode d = n[3];
        SimNode e = n[4];
        driver.hold(null, a, ReplicateWriteAck.class, ScenarioDriver.FOREVER);
        appendAll(driver, a, 8);
        for (SimNode node : List.of(b, d, e)) {
            driver.cutBoth(a, node);
        }
        appendAll(driver, a, 2);
        driver.cutBoth(c, d);
        driver.hold(d, e, ReplicateWrite.class, ScenarioDriver.FOREVER);
        driver.hold(d, e, PartitionSyncResponse.class, ScenarioDriver.FOREVER);
        driver.forceTakeover(d);
        driver.await("second coordinator", 10, () -> driver.coordinates(d));
        appendAll(driver, d, 4);
        driver.crash(d);
        driver.endHolds();
        driver.heal();
        driver.isolate(b);
        driver.await(
                "coordinator of epoch 3", 30, () -> driver.epoch(driver.awaitCoordinator()) == 3);
        for (int i = 0; i < 14; i++) {
            driver.appendAcknowledged(driver.awaitCoordinator());
        }
        driver.heal();
        driver.run(6);
    }

    /// A appends X alone, and B confirms other entries in its place. A hears of B's watermark
    /// before it gets the entries that replace X.
    private static void watermarkBeyondStaleTail(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode b = driver.otherThan(a);
        driver.isolate(a);
        appendAll(driver, a, 1);
        forceUntilCoordinator(driver, b);
        driver.appendAcknowledged(b);
        driver.heal();
        driver.hold(null, a, PartitionSyncResponse.class, 1_000_000_000L);
        driver.appendAcknowledged(b);
        driver.run(3);
    }

    private static void appendAll(ScenarioDriver driver, SimNode node, int count) {
        for (int i = 0; i < count; i++) {
            driver.append(node, driver.operation("x"));
        }
        driver.run(0.1);
    }

    /// Forces takeovers until a node coordinates, as it does not know how high the epochs of the
    /// others are.
    private static void forceUntilCoordinator(ScenarioDriver driver, SimNode node) {
        for (int i = 0; i < 5 && !driver.coordinates(node); i++) {
            driver.forceTakeover(node);
            driver.tryAwait(0.5, () -> driver.coordinates(node));
        }
        driver.await("takeover by " + node.id(), 1, () -> driver.coordinates(node));
    }

    /// B acknowledges the last entries of epoch 1, which are then truncated. A receives this
    /// acknowledgement as the coordinator of epoch 3, while only A and D have its entries at these
    /// indexes.
    private static void oldAck(ScenarioDriver driver) {
        SimNode[] n = startFive(driver, 1);
        SimNode a = n[0];
        SimNode b = n[1];
        SimNode c = n[2];
        separatePair(driver, n);
        driver.hold(b, a, ReplicateWriteAck.class, 3_000_000_000L);
        appendAll(driver, a, 6);
        driver.forceTakeover(c);
        driver.await("second coordinator", 10, () -> driver.coordinates(c));
        driver.heal();
        driver.isolate(b);
        driver.await("end of the old epoch", 10, () -> !driver.coordinates(a));
        driver.run(0.3);
        driver.endHolds();
        driver.hold(a, c, ReplicateWrite.class, ScenarioDriver.FOREVER);
        driver.hold(a, n[4], ReplicateWrite.class, ScenarioDriver.FOREVER);
        driver.hold(a, c, PartitionSyncResponse.class, ScenarioDriver.FOREVER);
        driver.hold(a, n[4], PartitionSyncResponse.class, ScenarioDriver.FOREVER);
        forceUntilCoordinator(driver, a);
        appendAll(driver, a, 2);
        driver.run(3);
        driver.endHolds();
    }

    private static SimNode[] startFive(ScenarioDriver driver, int appends) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        SimNode d = driver.otherThan(a, b, c);
        SimNode e = driver.otherThan(a, b, c, d);
        for (int i = 0; i < appends; i++) {
            driver.appendAcknowledged(a);
        }
        driver.run(0.5);
        return new SimNode[] {a, b, c, d, e};
    }

    private static void separatePair(ScenarioDriver driver, SimNode[] n) {
        for (int left = 0; left < 2; left++) {
            for (int right = 2; right < 5; right++) {
                driver.cutBoth(n[left], n[right]);
            }
        }
    }

    /// B promises epoch 2 during a sync. The next sync covers the promise and the last entries of
    /// epoch 1, and while it runs, these are replaced by entries of epoch 2.
    private static void lateSync(ScenarioDriver driver) {
        SimNode[] n = startFive(driver, 1);
        SimNode a = n[0];
        SimNode b = n[1];
        SimNode c = n[2];
        separatePair(driver, n);
        long now = driver.cluster().queue().now();
        b.stallUntil(now + 1_000_000_000L);
        appendAll(driver, a, 1);
        b.stallUntil(now + 3_000_000_000L);
        appendAll(driver, a, 2);
        driver.crash(a);
        driver.heal(b, c);
        driver.hold(c, b, ReplicateWrite.class, 1_300_000_000L);
        driver.forceTakeover(c);
        driver.await("second coordinator", 10, () -> driver.coordinates(c));
        driver.appendAcknowledged(c);
        driver.appendAcknowledged(c);
        // Repeated writes must not arrive before the second sync has begun, either.
        driver.run(1);
        driver.endHolds();
        driver.run(5);
        driver.heal();
    }

    /// B receives a message of history 1 while all replicas are in history 0.
    private static void otherHistory(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        driver.appendAcknowledged(a);
        driver.sendForged(
                a,
                b,
                new ConfirmTransaction(
                        new Header(
                                new PartitionId(0),
                                1,
                                driver.epoch(a),
                                driver.status(a).storageId()),
                        LogPosition.NONE));
        driver.run(0.2);
        ScenarioDriver.require(
                driver.status(b).role() == Role.STOPPED,
                "a higher history stops replicas",
                "the replica continues after a message of history 1");
        driver.crash(b);
        driver.start(b);
    }

    /// A begins a round for a read, and is deposed. A conflict that arrives later must not be
    /// answered when this round ends.
    private static void staleConflict(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        driver.appendAcknowledged(a);
        driver.run(0.5);
        driver.hold(null, a, RoundAnswer.class, 1_500_000_000L);
        driver.read(a);
        driver.run(0.05);
        driver.endHolds();
        driver.isolate(a);
        driver.forceTakeover(b);
        driver.await("second coordinator", 10, () -> driver.coordinates(b));
        driver.appendAcknowledged(b);
        driver.append(
                a,
                driver.operation(
                        "s", new StreamCondition(STREAM, new Expectation.ExactVersion(1))));
        driver.run(3);
    }

    /// B learns during a sync that the entries being synced are confirmed. Then its power fails.
    private static void earlyWatermark(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        driver.appendAcknowledged(a);
        driver.run(0.5);
        b.stallUntil(driver.cluster().queue().now() + 20_000_000_000L);
        for (int i = 0; i < 5; i++) {
            driver.appendAcknowledged(a);
        }
        driver.run(0.3);
        driver.losePower(b);
        b.stallUntil(0);
        driver.start(b);
        driver.run(3);
    }

    /// A and B promise epoch after epoch while C is isolated. Then C must take over.
    private static void candidateWithOldEpoch(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.appendAcknowledged(a);
        driver.run(0.5);
        driver.isolate(c);
        for (int i = 0; i < 20; i++) {
            SimNode next = i % 2 == 0 ? b : a;
            driver.forceTakeover(next);
            driver.await("takeover", 10, () -> driver.coordinates(next));
        }
        driver.crash(a);
        driver.heal();
        driver.hold(b, null, PollRequest.class, ScenarioDriver.FOREVER);
        driver.await("coordinator that was away", 25, () -> driver.coordinates(c));
        driver.endHolds();
    }

    /// All acknowledgements of the last write are lost. It must still be confirmed.
    private static void lastAckLost(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        driver.appendAcknowledged(a);
        driver.run(0.5);
        long before = driver.watermark(a);
        driver.hold(null, a, ReplicateWriteAck.class, ScenarioDriver.FOREVER);
        driver.append(a, driver.operation("x"));
        driver.run(0.05);
        driver.endHolds();
        driver.await("confirmation", 20, () -> driver.watermark(a) > before);
    }

    /// Heartbeats of B arrive after its restart. They must be refused.
    private static void oldIncarnation(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        driver.run(0.5);
        driver.hold(b, a, NodeMessage.Heartbeat.class, 3_000_000_000L);
        driver.run(0.5);
        driver.crash(b);
        driver.endHolds();
        driver.start(b);
        long before = driver.count("MessageRefused");
        driver.run(5);
        ScenarioDriver.require(
                driver.count("MessageRefused") > before,
                "old incarnations are refused",
                "late messages of an older incarnation were accepted");
    }

    /// C sends a write in the epoch that A coordinates. B must refuse it.
    private static void secondCoordinator(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.appendAcknowledged(a);
        driver.run(0.5);
        long before = driver.count("MessageRefused");
        driver.sendForged(
                c,
                b,
                new ReplicateWrite(
                        new Header(
                                new PartitionId(0),
                                0,
                                driver.epoch(a),
                                driver.status(c).storageId()),
                        driver.status(c).last(),
                        LogPosition.NONE,
                        List.of()));
        driver.run(0.2);
        ScenarioDriver.require(
                driver.count("MessageRefused") > before,
                "one incarnation per epoch",
                "a second incarnation was accepted as the coordinator of an epoch");
    }

    /// A is deposed while it is isolated, and must not serve a read that arrives afterwards.
    private static void staleRead(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        driver.appendAcknowledged(a);
        // A conflict begins a round, which must not serve a read that arrives later.
        driver.append(
                a,
                driver.operation(
                        "s", new StreamCondition(STREAM, new Expectation.ExactVersion(9))));
        driver.read(a);
        driver.run(0.5);
        driver.isolate(a);
        driver.forceTakeover(b);
        driver.await("second coordinator", 10, () -> driver.coordinates(b));
        driver.appendAcknowledged(b);
        driver.read(a);
        driver.run(3);
    }

    /// A and E are cut off together, and do not know yet that B has taken over. The two are no
    /// quorum, so E's read must not be answered.
    private static void staleForwardedRead(ScenarioDriver driver) {
        SimNode[] n = startFive(driver, 1);
        driver.appendAcknowledged(n[0]);
        driver.run(0.5);
        for (int i = 1; i < 4; i++) {
            driver.cutBoth(n[0], n[i]);
            driver.cutBoth(n[4], n[i]);
        }
        driver.forceTakeover(n[1]);
        driver.await("second coordinator", 10, () -> driver.coordinates(n[1]));
        driver.appendAcknowledged(n[1]);
        driver.read(n[4]);
        driver.run(3);
    }

    /// B takes over and receives a read, but its epoch start is not confirmed.
    private static void earlyRead(ScenarioDriver driver) {
        SimNode[] n = startFive(driver, 1);
        driver.hold(n[0], null, ConfirmTransaction.class, ScenarioDriver.FOREVER);
        driver.appendAcknowledged(n[0]);
        driver.crash(n[0]);
        for (int i = 2; i < 5; i++) {
            driver.hold(n[i], n[1], ReplicateWriteAck.class, ScenarioDriver.FOREVER);
        }
        driver.forceTakeover(n[1]);
        driver.await("second coordinator", 10, () -> driver.coordinates(n[1]));
        driver.read(n[1]);
        driver.run(1);
        driver.endHolds();
    }

    /// C buffers a write of A, because the one before it is missing. Then B takes over. C must not
    /// apply the buffered write in the new epoch.
    private static void oldBuffer(ScenarioDriver driver) {
        SimNode a = driver.startAll();
        SimNode b = driver.otherThan(a);
        SimNode c = driver.otherThan(a, b);
        driver.appendAcknowledged(a);
        driver.run(0.5);
        driver.hold(c, a, PartitionSyncRequest.class, ScenarioDriver.FOREVER);
        driver.hold(a, c, ReplicateWrite.class, ScenarioDriver.FOREVER);
        driver.hold(a, c, NodeMessage.Heartbeat.class, ScenarioDriver.FOREVER);
        driver.appendAcknowledged(a);
        driver.endHolds();
        driver.hold(c, a, PartitionSyncRequest.class, ScenarioDriver.FOREVER);
        driver.cutBoth(a, b);
        var answer = driver.append(a, driver.operation("x"));
        driver.run(0.02);
        driver.crash(a);
        driver.forceTakeover(b);
        driver.await("second coordinator", 10, () -> driver.coordinates(b));
        driver.run(3);
        ScenarioDriver.require(
                !(answer.get() instanceof AppendResult.Appended),
                "acknowledged means durable",
                "the write of the dead coordinator was acknowledged");
        driver.endHolds();
    }
}
