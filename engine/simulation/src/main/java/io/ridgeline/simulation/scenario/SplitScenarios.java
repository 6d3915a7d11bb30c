package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.FOREVER;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.FromCoordinator.TransferConsent;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Aborted;
import io.ridgeline.engine.request.AppendResult.Appended;
import io.ridgeline.engine.request.AppendResult.Prepared;
import io.ridgeline.engine.request.AppendResult.QueryConflict;
import io.ridgeline.engine.request.AppendResult.Released;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.request.TransactionStep.Kind;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.simulation.checker.KeyHistory;
import io.ridgeline.simulation.checker.KeyHistory.Write;
import io.ridgeline.simulation.checker.LineageChecker;
import io.ridgeline.simulation.checker.LineageChecker.Transfer;
import io.ridgeline.simulation.client.KeyClient;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Trim;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Scenarios with splits and merges. At first, A coordinates both partitions. The key x is in the
/// first one and is prepared, and y is in the second one and decides.
final class SplitScenarios {
    static final Scenario.Setup SETUP = new Scenario.Setup(3, 0, SyncMode.BLOCKING, false, 2);

    private static final long MILLI = 1_000_000;
    private static final PartitionId FIRST = new PartitionId(0);
    private static final PartitionId SECOND = new PartitionId(1);

    private final ScenarioDriver driver;
    private final SimCluster cluster;
    private final LineageChecker checker;
    private final KeyClient client;
    private final KeyHistory x;
    private final KeyHistory y;
    private final SimNode a;
    private final SimNode b;
    private final SimNode c;

    SplitScenarios(ScenarioDriver driver) {
        this.driver = driver;
        cluster = driver.cluster();
        checker = cluster.checker().lineage();
        client = driver.keyClient();
        x = client.key(FIRST, 0);
        y = client.key(SECOND, 0);
        a = driver.startUpgraded();
        b = driver.otherThan(a);
        c = driver.otherThan(a, b);
        driver.forceTakeovers(a);
        driver.run(0.2);
    }

    static List<Scenario> all() {
        return List.of(
                scenario(
                        "E4: a split meets a locked key",
                        SplitScenarios::lockedKey,
                        "END_NEEDS_NO_LOCKS"),
                scenario(
                        "E4: no write fails or changes its place during a split and a merge",
                        SplitScenarios::underLoad,
                        "NO_EVENTS_AFTER_END"),
                scenario(
                        "E4: the coordinator cannot read its configurations when it appends the end",
                        SplitScenarios::damagedConfiguration,
                        "WRITES_NEED_CONFIGURATION"),
                scenario(
                        "E5: a read at a node that has not got the layout",
                        SplitScenarios::readWithoutLayout,
                        "NO_READS_AFTER_END"),
                scenario(
                        "E6: an end entry in a tail that is discarded",
                        SplitScenarios::discardedEnd,
                        "BOOTSTRAP_AFTER_CONFIRMED_END"),
                scenario(
                        "E6: the decision of an aborted attempt arrives at a child",
                        SplitScenarios::lateDecision,
                        "CHILD_CONTINUES_EPOCHS"),
                scenario(
                        "X6: a tombstone reaches the ancestors, the children and transactions",
                        SplitScenarios::tombstone,
                        "TOMBSTONE_INCLUDES_ANCESTORS",
                        "RELEASE_PASSES_TOMBSTONE"),
                scenario(
                        "E7: retries, conditions and trims after two splits and a merge",
                        SplitScenarios::generations,
                        "IDS_INCLUDE_ANCESTORS",
                        "VERSIONS_INCLUDE_ANCESTORS",
                        "QUERY_INCLUDES_ANCESTORS",
                        "PARENTS_READ_FIRST",
                        "TRIM_COVERS_ANCESTORS"),
                new Scenario(
                        "E8: a new disk has the child before its parent",
                        List.of("CHILD_NEEDS_ANCESTORS"),
                        new Scenario.Setup(3, 0, SyncMode.BLOCKING, true, 2),
                        driver -> new SplitScenarios(driver).childBeforeParent()),
                scenario(
                        "E10: only one end of a merge survives, and a lock of the other parent waits for it",
                        SplitScenarios::halfMerged,
                        "MERGE_NEEDS_BOTH_ENDS",
                        "ENDED_PARTITION_ANSWERS"),
                scenario(
                        "E10: writes go on while the second parent of a merge cannot be handed over",
                        SplitScenarios::failingHandover),
                scenario(
                        "T8: the retry of a committed transaction asks a partition that has ended",
                        SplitScenarios::askEnded,
                        "CONFLICT_NEEDS_LIVE_OWNER"));
    }

    private static Scenario scenario(
            String name, Consumer<SplitScenarios> script, String... rules) {
        return new Scenario(
                name, List.of(rules), SETUP, driver -> script.accept(new SplitScenarios(driver)));
    }

    /// A node loses power some time after the end entry was appended, while clients keep working.
    void losePowerAfterEnd(boolean merges, boolean ofCoordinator, long delayNanos) {
        long before = driver.status(a).last().index();
        plan(merges ? List.of(FIRST, SECOND) : List.of(FIRST));
        driver.await("end entry", 2, () -> driver.status(a).last().index() > before);
        client.start(60, 100 * MILLI);
        driver.run(delayNanos / 1e9);
        driver.losePower(ofCoordinator ? a : b);
        awaitChildren();
        driver.run(5);
    }

    private void lockedKey() {
        driver.forceTakeover(b, SECOND);
        driver.run(0.2);
        Transfer transfer = transfer(true);
        cluster.transactions().start(a, transfer, 5_000 * MILLI, _ -> {});
        driver.await("lock", 1, () -> !Objects.requireNonNull(a.shard()).locks().isEmpty());
        driver.pause(b, true);
        plan(List.of(FIRST));
        driver.run(0.45);
        client.send(a, x.write(client.event(x)), _ -> {});
        driver.cutBoth(a, b);
        driver.run(1.5);
        driver.heal();
        driver.pause(b, false);
        awaitChildren();
    }

    /// Each node gets the writes of a key of its own.
    private void underLoad() {
        List<KeyHistory> keys = List.of(x, client.key(FIRST, 3), y);
        List<Write> writes = new ArrayList<>();
        List<AppendResult> results = new ArrayList<>();
        cluster.queue()
                .repeat(
                        1_000,
                        () -> MILLI,
                        () -> {
                            for (SimNode node : cluster.nodes()) {
                                KeyHistory key = keys.get(node.index());
                                // The condition fails unless all earlier writes have kept their
                                // order.
                                writes.add(
                                        key.writeAfter(
                                                client.event(key),
                                                writes.size() / keys.size() - 1));
                                client.send(node, writes.getLast(), results::add);
                            }
                        });
        PartitionId child = finish(List.of(FIRST)).getLast();
        finish(List.of(child, SECOND));
        require(
                writes.size() < 3_000,
                "scenarios make progress",
                "the load has ended before the merge");
        driver.await("all answers", 3, () -> results.size() == 3_000);
        results.removeIf(Appended.class::isInstance);
        require(results.isEmpty(), "no write fails because of a split", results.toString());
    }

    /// Without its configurations, A does not know that the partition has ended.
    private void damagedConfiguration() {
        driver.hold(null, a, PartitionSyncResponse.class, 500 * MILLI);
        a.storage().damage(FIRST, 0, false);
        long before = driver.status(a).last().index();
        plan(List.of(FIRST));
        driver.await("end entry", 2, () -> driver.status(a).last().index() > before);
        client.send(a, x.write(client.event(x)), _ -> {});
        awaitChildren();
        append(x);
    }

    private void failingHandover() {
        driver.forceTakeover(b, SECOND);
        driver.run(0.2);
        driver.hold(b, a, TransferConsent.class, FOREVER);
        plan(List.of(FIRST, SECOND));
        driver.run(2.5);
        List<AppendResult> results = new ArrayList<>();
        client.send(b, y.write(client.event(y)), results::add);
        driver.await("answer between two handovers", 0.1, () -> !results.isEmpty());
        driver.endHolds();
        awaitChildren();
    }

    private void readWithoutLayout() {
        cluster.planChildren(List.of(FIRST), node -> node == c ? 8_000 * MILLI : MILLI);
        awaitChildren();
        append(x);
        client.read(c, x, _ -> {});
        driver.run(0.1);
    }

    private void discardedEnd() {
        long before = driver.status(a).last().index();
        driver.hold(a, null, ReplicateWrite.class, FOREVER);
        driver.hold(a, null, PartitionSyncResponse.class, FOREVER);
        plan(List.of(FIRST));
        driver.await("end entry", 2, () -> driver.status(a).last().index() > before);
        client.send(a, x.write(client.event(x)), _ -> {});
        driver.run(0.05);
        driver.isolate(a);
        driver.forceTakeovers(b);
        driver.run(0.1);
        require(
                !checker.hasEnded(FIRST),
                "scenarios make progress",
                "the end entry was not discarded");
        expect(Appended.class, b, x.write(client.event(x)));
        awaitChildren();
    }

    /// The child would coordinate its first events in epoch 2 if it began at epoch 1.
    private void lateDecision() {
        driver.forceTakeover(b, SECOND);
        driver.run(0.2);
        Attempt attempt = new Attempt(transfer(true), b);
        attempt.expect(Prepared.class, a, Kind.PREPARE);
        driver.run(4);
        finish(List.of(SECOND));
        attempt.expect(Aborted.class, b, Kind.DECIDE);
    }

    private void generations() {
        Write first = append(x);
        KeyClient.Seen stale = read(x);
        append(x);
        PartitionId child = finish(List.of(FIRST)).getFirst();
        expect(
                QueryConflict.class,
                b,
                x.writeAfter(client.event(x), stale.version(), stale.position()));
        append(x);
        KeyClient.Seen fresh = read(x);
        PartitionId grandchild = finish(List.of(child)).getFirst();
        append(y);
        finish(List.of(grandchild, SECOND));
        expect(Appended.class, c, first);
        expect(Appended.class, c, x.writeAfter(client.event(x), fresh.version(), fresh.position()));
        append(y);
        expect(Appended.class, b, x.write(client.trim(x, 1)));
        driver.run(10);
    }

    private void tombstone() {
        append(x);
        List<PartitionId> children = finish(List.of(FIRST));
        append(x);
        expect(
                Appended.class,
                b,
                x.write(
                        Trim.tombstone(x.stream())
                                .toTransaction(Trim.Kind.HELD, new UUID(1, 1), 0)));
        finish(children);
        // Only an ancestor has the tombstone so far. The release copies it to the newest log.
        expect(AppendResult.StreamDeleted.class, c, x.write(client.event(x)));
        Trim all = new Trim(x.stream(), Trim.DELETED - 1, 0);
        expect(Appended.class, b, x.write(all.toTransaction(Trim.Kind.RELEASE, new UUID(1, 2), 0)));
        expect(AppendResult.StreamDeleted.class, c, x.write(client.event(x)));
        driver.<TransactionResult>awaitAnswer(
                TransactionResult.Failed.class,
                reply -> cluster.transactions().start(a, transfer(true), 2_000 * MILLI, reply));
        append(y);
    }

    private void childBeforeParent() {
        for (int i = 0; i < 300; i++) {
            append(client.key(FIRST, 3));
        }
        append(x);
        PartitionId child = finish(List.of(FIRST)).getFirst();
        driver.run(1);
        driver.wipe(c);
        driver.start(c);
        for (int i = 0; i < 500 && end(c, FIRST) == null; i++) {
            driver.forceTakeover(c, child);
            driver.run(0.02);
            if (cluster.coordinatorOf(child) == c) {
                client.send(c, x.write(client.event(x)), _ -> {});
            }
        }
    }

    private void halfMerged() {
        endOnlySecond(new Attempt(transfer(true), a));
        driver.crash(a);
        driver.heal();
        awaitChildren();
    }

    /// A has confirmed the end of the deciding partition, and never learns that its child has
    /// begun.
    private void askEnded() {
        Transfer transfer = transfer(false);
        Attempt early = new Attempt(transfer, a);
        endOnlySecond(early);
        driver.isolate(a);
        driver.endHolds();
        awaitChildren();
        List<TransactionResult> results = new ArrayList<>();
        cluster.transactions().start(b, transfer, 5_000 * MILLI, results::add);
        driver.await("commit in the child", 5, () -> !results.isEmpty() && transfer.isCommitted());
        early.expect(Released.class, a, Kind.ASK);
    }

    /// Lets A merge both partitions as soon as an attempt releases its lock. The followers have a
    /// gap in the first partition, so they get neither that release nor its end.
    private void endOnlySecond(Attempt attempt) {
        attempt.expect(Prepared.class, a, Kind.PREPARE);
        plan(List.of(SECOND, FIRST));
        driver.run(0.4);
        driver.hold(a, null, ReplicateWrite.class, FOREVER);
        KeyHistory other = client.key(FIRST, 1);
        client.send(a, other.write(client.event(other)), _ -> {});
        driver.run(0.005);
        driver.endHolds();
        driver.hold(a, null, PartitionSyncResponse.class, FOREVER);
        attempt.expect(Released.class, a, Kind.ABORT);
        driver.await("end of the second partition", 0.1, () -> end(a, SECOND) != null);
        require(!checker.hasEnded(FIRST), "scenarios make progress", "both partitions have ended");
    }

    private static @Nullable PartitionEnd end(SimNode node, PartitionId partition) {
        PartitionView state = node.published(partition);
        return state == null ? null : state.end();
    }

    private List<PartitionId> plan(List<PartitionId> parents) {
        return cluster.planChildren(parents, _ -> MILLI);
    }

    /// Splits or merges, and waits for the children.
    private List<PartitionId> finish(List<PartitionId> parents) {
        List<PartitionId> children = plan(parents);
        awaitChildren();
        return children;
    }

    private void awaitChildren() {
        driver.await("coordinators of all children", 30, driver::allHaveCoordinators);
        driver.run(0.02);
    }

    private Write append(KeyHistory key) {
        Write write = key.write(client.event(key));
        expect(Appended.class, a, write);
        return write;
    }

    private KeyClient.Seen read(KeyHistory key) {
        List<KeyClient.Seen> results = new ArrayList<>();
        client.read(b, key, results::add);
        driver.await("result of the read", 1, () -> !results.isEmpty());
        return results.getFirst();
    }

    private void expect(Class<? extends AppendResult> type, SimNode node, Write write) {
        driver.<AppendResult>awaitAnswer(type, reply -> client.send(node, write, reply));
    }

    /// {@return a transaction that expects x and y to be unchanged}
    private Transfer transfer(boolean writesX) {
        return checker.transfer(
                List.of(
                        x.writeAfter(
                                writesX ? client.event(x) : client.noEvent(x), x.lastVersion()),
                        y.writeAfter(client.event(y), y.lastVersion())));
    }

    /// An attempt in the current epoch of the second partition, whose driver is the script.
    private final class Attempt {
        private final MultiKeyTransaction transaction;
        private final TransactionAttempt attempt;

        Attempt(Transfer transfer, SimNode coordinator) {
            var _ = transfer.onRequest();
            transaction = transfer.transaction();
            attempt =
                    transaction.attempt(
                            0, Objects.requireNonNull(coordinator.published(SECOND)).epoch(), 0, 0);
        }

        void expect(Class<? extends AppendResult> type, SimNode node, Kind kind) {
            boolean isForY = kind == Kind.DECIDE || kind == Kind.ASK;
            driver.<AppendResult>awaitAnswer(
                    type,
                    reply ->
                            cluster.transactions()
                                    .send(
                                            node,
                                            new TransactionStep(kind, attempt),
                                            isForY
                                                    ? transaction.deciding()
                                                    : transaction.parts().getFirst(),
                                            200 * MILLI,
                                            reply));
        }
    }
}
