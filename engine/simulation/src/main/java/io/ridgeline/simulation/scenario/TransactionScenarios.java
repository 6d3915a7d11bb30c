package io.ridgeline.simulation.scenario;

import io.ridgeline.engine.message.FromCoordinator;
import io.ridgeline.engine.message.Sync;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Aborted;
import io.ridgeline.engine.request.AppendResult.Appended;
import io.ridgeline.engine.request.AppendResult.Indeterminate;
import io.ridgeline.engine.request.AppendResult.Prepared;
import io.ridgeline.engine.request.AppendResult.Released;
import io.ridgeline.engine.request.AppendResult.VersionConflict;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.request.TransactionStep.Kind;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.simulation.checker.CheckedTransaction;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.client.EraserClient;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.cluster.SimTransactions;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Scenarios with transactions over several keys. Most scripts play the driver, so that they can
/// stop or be late at any step. The key x is prepared, and y decides.
final class TransactionScenarios {
    private static final long STEP_NANOS = 200_000_000;
    private static final long REQUEST_NANOS = 5_000_000_000L;
    static final String X = "0-x";
    static final String Y =
            IntStream.range(0, Slots.COUNT)
                    .mapToObj(i -> "1-y" + i)
                    .filter(key -> Slots.slotOf(key) > Slots.slotOf(X))
                    .findFirst()
                    .orElseThrow();

    private final ScenarioDriver driver;
    private final SimTransactions transactions;
    private final SimNode a;
    private final SimNode b;
    private long attempts;

    TransactionScenarios(ScenarioDriver driver) {
        this.driver = driver;
        this.transactions = driver.cluster().transactions();
        a = driver.startUpgraded();
        b = driver.otherThan(a);
        takeOver(a);
    }

    static List<Scenario> all() {
        return List.of(
                scenario(
                        "T1: transactions name their keys in opposite orders",
                        TransactionScenarios::ring,
                        "LOCKS_IN_KEY_ORDER"),
                scenario(
                        "T2: the driver and the coordinator are lost after the commit",
                        TransactionScenarios::lostAfterCommit,
                        "LOCKS_IN_LOG",
                        "NO_UNILATERAL_ABORT",
                        "READS_WAIT_FOR_PREPARES"),
                scenario(
                        "H19: a read meets a lock on the only replica",
                        TransactionScenarios::lockOnOnlyReplica,
                        "STANDING_READ_WITHOUT_LOCKS"),
                scenario(
                        "H19: the only replica gets company, and is cut off",
                        TransactionScenarios::onlyReplicaIsDeposed,
                        "STANDING_READ_ONLY_ALONE"),
                scenario(
                        "T2: a write meets a part with only conditions",
                        TransactionScenarios::onlyConditions,
                        "CONDITIONS_LOCK"),
                scenario(
                        "T3: a coordinator is cut off during its steps",
                        TransactionScenarios::cutOff,
                        "YES_WHEN_CONFIRMED",
                        "DECISION_CONFIRMED"),
                scenario(
                        "T5: a decision arrives after the abort",
                        TransactionScenarios::lateDecision,
                        "ABORT_IS_FINAL",
                        "ATTEMPT_BOUND_TO_EPOCH"),
                scenario(
                        "T5: the deciding key is written before the decision",
                        TransactionScenarios::decidingKeyChanges,
                        "CONDITIONS_CHECKED_AT_COMMIT"),
                scenario(
                        "T6: the abort of an earlier attempt is late",
                        TransactionScenarios::lateAbort,
                        "ATTEMPTS_MATCH"),
                scenario(
                        "T7: a question meets the unconfirmed commit record",
                        TransactionScenarios::askDuringCommit,
                        "TAIL_UNANSWERED"),
                scenario(
                        "T7: a question between two takeovers",
                        TransactionScenarios::askBetweenTakeovers,
                        "ANSWER_AFTER_EPOCH_START"),
                scenario(
                        "T7: questions to a deposed coordinator",
                        TransactionScenarios::askDeposed,
                        "LATER_EPOCH_UNANSWERED",
                        "CONFLICT_NEEDS_OWNER"),
                scenario(
                        "T8: a retry after its condition has ceased to hold",
                        TransactionScenarios::retry,
                        "CONFLICT_NEEDS_ABORT"),
                scenario(
                        "Z4: an erasure meets a lock",
                        TransactionScenarios::erasureOfLock,
                        "ERASURE_WAITS_FOR_LOCKS"),
                scenario(
                        "Z5: the commit record is erased before the commit",
                        TransactionScenarios::erasedDecision,
                        "ERASED_COMMIT_RECORD_COUNTS"));
    }

    private static Scenario scenario(
            String name, Consumer<TransactionScenarios> script, String... rules) {
        return new Scenario(
                name,
                List.of(rules),
                new Scenario.Setup(3, 0, SyncMode.BLOCKING, false, 2),
                driver -> script.accept(new TransactionScenarios(driver)));
    }

    /// Random transactions, while drivers die and coordinators change.
    void random() {
        SeededRandom random = driver.cluster().split("faults", 0);
        List<SimNode> nodes = driver.cluster().nodes();
        driver.transactionClient().start(150, 40_000_000);
        for (int round = 0; round < 12; round++) {
            SimNode victim = random.pick(nodes);
            switch (random.between(0, 2)) {
                case 0 -> driver.losePower(victim);
                case 1 -> driver.isolate(victim);
                default -> driver.forceTakeovers(victim);
            }
            driver.run(random.nextDouble() / 20);
            driver.forceTakeovers(random.pick(nodes));
            driver.run(random.nextDouble() / 2);
            driver.heal();
            driver.start(victim);
            driver.run(random.nextDouble() / 2);
        }
        driver.run(10);
    }

    private void ring() {
        CheckedTransaction forward =
                transactions.create(
                        List.of(transactions.part(X, true), transactions.part(Y, true)));
        CheckedTransaction backward =
                transactions.create(
                        List.of(transactions.part(Y, true), transactions.part(X, true)));
        Stream.of(forward, backward)
                .forEach(each -> transactions.start(a, each, REQUEST_NANOS, _ -> {}));
        driver.await(
                "commits without a deadlock",
                1,
                () -> forward.isCommitted() && backward.isCommitted());
    }

    private void lostAfterCommit() {
        Attempt attempt = prepared(create(true), a);
        attempt.expect(Appended.class, a, Kind.DECIDE);
        driver.crash(a);
        takeOver(b);
        driver.read(b, new ReadIndexRequest.Level.Linearizable(X));
        driver.append(b, driver.operation(X));
        driver.appendAcknowledged(b);
        driver.run(5);
    }

    private void lockOnOnlyReplica() {
        leaveOnlyOneReplica();
        Attempt attempt = prepared(create(true), a);
        attempt.expect(Appended.class, a, Kind.DECIDE);
        driver.read(a, new ReadIndexRequest.Level.Linearizable(X));
        attempt.expect(Appended.class, a, Kind.COMMIT);
        requireStandingRead();
    }

    private void onlyReplicaIsDeposed() {
        leaveOnlyOneReplica();
        driver.move(a, b, driver.otherThan(a, b));
        driver.isolate(a);
        takeOver(b);
        driver.appendAcknowledged(b);
        driver.read(a);
        driver.run(1);
    }

    private void leaveOnlyOneReplica() {
        driver.move(a);
        driver.appendAcknowledged(a);
        requireStandingRead();
    }

    private void requireStandingRead() {
        long before = driver.count("read.standing");
        driver.read(a);
        ScenarioDriver.require(
                driver.count("read.standing") > before,
                "the only replica serves reads without its shard",
                "the read had to ask");
        driver.run(0.1);
    }

    private void onlyConditions() {
        Attempt attempt = prepared(create(false), a);
        Operation write = driver.operation(X);
        driver.append(a, write);
        driver.run(0.1);
        attempt.expect(Appended.class, a, Kind.DECIDE);
        attempt.expect(Released.class, a, Kind.COMMIT);
        driver.await("write after the lock", 1, write::isAcknowledged);
    }

    private void cutOff() {
        Attempt first = prepared(create(true), a);
        driver.isolate(a);
        first.expect(Indeterminate.class, a, Kind.DECIDE);
        first.expect(Indeterminate.class, a, Kind.ASK);
        new Attempt(transactions.create(List.of(transactions.part("0-other", true))), a)
                .expect(Indeterminate.class, a, Kind.PREPARE);
        takeOver(b);
    }

    private void lateDecision() {
        Attempt attempt = prepared(create(true), a);
        driver.run(4);
        attempt.expect(Aborted.class, a, Kind.DECIDE);
        takeOver(b);
        attempt.expect(Aborted.class, b, Kind.DECIDE);
    }

    private void decidingKeyChanges() {
        Attempt attempt = prepared(create(true), a);
        commit(transactions.create(List.of(transactions.part(Y, true))));
        attempt.expect(VersionConflict.class, a, Kind.DECIDE);
    }

    private void lateAbort() {
        CheckedTransaction transaction = create(true);
        Attempt first = prepared(transaction, a);
        first.expect(Released.class, a, Kind.ABORT);
        Attempt second = prepared(transaction, a);
        first.expect(Released.class, a, Kind.ABORT);
        second.expect(Appended.class, a, Kind.DECIDE);
    }

    private void askDuringCommit() {
        Attempt attempt = prepared(create(true), a);
        attempt.send(a, Kind.DECIDE, _ -> {});
        attempt.expect(Appended.class, a, Kind.ASK);
    }

    /// Only A has the commit record. B takes over, but its epoch start reaches nobody, so A can
    /// still get the record confirmed.
    private void askBetweenTakeovers() {
        CheckedTransaction transaction = create(true);
        Attempt attempt = prepared(transaction, a);
        driver.isolate(a);
        attempt.send(a, Kind.DECIDE, _ -> {});
        driver.hold(b, null, FromCoordinator.ReplicateWrite.class, ScenarioDriver.FOREVER);
        driver.hold(b, null, Sync.PartitionSyncResponse.class, ScenarioDriver.FOREVER);
        takeOver(b);
        attempt.expect(Indeterminate.class, b, Kind.ASK);
        driver.crash(b);
        driver.heal();
        driver.await("adoption of the commit record", 10, transaction::isCommitted);
    }

    private void askDeposed() {
        CheckedTransaction transaction = create(true);
        Attempt old = new Attempt(transaction, a);
        driver.isolate(a);
        takeOver(b);
        Attempt current = prepared(transaction, b);
        current.expect(Appended.class, b, Kind.DECIDE);
        current.expect(Indeterminate.class, a, Kind.ASK);
        old.expect(Indeterminate.class, a, Kind.ASK);
    }

    private void retry() {
        CheckedTransaction transaction = create(false);
        commit(transaction);
        commit(transactions.create(List.of(transactions.part(X, true))));
        commit(transaction);
    }

    private void erasureOfLock() {
        Attempt attempt = prepared(create(true), a);
        attempt.expect(Appended.class, a, Kind.DECIDE);
        EraserClient eraser = driver.eraser();
        PartitionId ofX = CheckedTransaction.partitionOf(X);
        driver.append(a, eraser.erasure(a, ofX, true));
        driver.run(0.1);
        takeOver(b);
        attempt.expect(Appended.class, b, Kind.COMMIT);
        Operation later = eraser.erasure(b, ofX, true);
        driver.append(b, later);
        driver.await("erasure after the lock", 1, later::isAcknowledged);
    }

    private void erasedDecision() {
        Attempt attempt = prepared(create(true), a);
        attempt.expect(Appended.class, a, Kind.DECIDE);
        driver.append(a, driver.eraser().erasure(a, CheckedTransaction.partitionOf(Y), true, 0));
        driver.run(5);
    }

    /// {@return a transaction that expects x and y to be new}
    private CheckedTransaction create(boolean writesX) {
        return transactions.create(
                List.of(
                        transactions.part(X, writesX, isNew(X)),
                        transactions.part(Y, true, isNew(Y))));
    }

    private static AppendCondition isNew(String key) {
        return new StreamCondition(new StreamKey(key, key), new Expectation.NoStream());
    }

    private Attempt prepared(CheckedTransaction transaction, SimNode node) {
        Attempt attempt = new Attempt(transaction, node);
        attempt.expect(Prepared.class, node, Kind.PREPARE);
        return attempt;
    }

    private void commit(CheckedTransaction transaction) {
        driver.<TransactionResult>awaitAnswer(
                TransactionResult.Committed.class,
                reply -> transactions.start(b, transaction, REQUEST_NANOS, reply));
    }

    private void takeOver(SimNode node) {
        driver.forceTakeovers(node);
        driver.run(0.2);
    }

    /// An attempt in the current epoch of a coordinator.
    private final class Attempt {
        private final MultiKeyTransaction transaction;
        private final TransactionAttempt attempt;

        Attempt(CheckedTransaction checked, SimNode coordinator) {
            var _ = checked.onRequest();
            transaction = checked.transaction();
            attempt =
                    transaction.attempt(
                            0,
                            Objects.requireNonNull(
                                            coordinator.published(
                                                    CheckedTransaction.partitionOf(Y)))
                                    .epoch(),
                            0,
                            attempts++);
        }

        void send(SimNode node, Kind kind, Consumer<AppendResult> reply) {
            transactions.send(
                    node,
                    new TransactionStep(kind, attempt),
                    kind == Kind.DECIDE || kind == Kind.ASK
                            ? transaction.deciding()
                            : transaction.parts().getFirst(),
                    STEP_NANOS,
                    reply);
        }

        void expect(Class<? extends AppendResult> type, SimNode node, Kind kind) {
            driver.<AppendResult>awaitAnswer(type, reply -> send(node, kind, reply));
        }
    }
}
