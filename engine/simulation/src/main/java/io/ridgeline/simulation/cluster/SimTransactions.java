package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.transaction.MultiKeyTransaction.Part;
import io.ridgeline.engine.transaction.TransactionDriver;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.simulation.checker.CheckedTransaction;
import io.ridgeline.simulation.checker.LineageChecker;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The transaction drivers of the simulated processes, and all transactions over several keys.
public final class SimTransactions {
    private final SimCluster cluster;
    private final SeededRandom random;
    private final Map<Incarnation, TransactionDriver> drivers = new HashMap<>();
    private final List<CheckedTransaction> all = new ArrayList<>();
    private double delayChance;

    SimTransactions(SimCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.split("transactions", 0);
    }

    /// Lets a share of all steps take up to four seconds, which spans several takeovers, and lets a
    /// third as many arrive twice.
    public void delaySteps(double chance) {
        delayChance = chance;
    }

    /// {@return a part with one event, or with only conditions}
    public Part part(String key, boolean hasEvent, AppendCondition... conditions) {
        NewEvent event =
                new NewEvent(
                        random.uuid(),
                        key,
                        "booked",
                        "",
                        0,
                        0,
                        List.of(),
                        ByteBuffer.allocate(0),
                        ByteBuffer.allocate(20));
        return new Part(
                hasEvent
                        ? Transaction.of(key, List.of(event))
                        : TransactionStep.withoutEvents(key, event.id()),
                List.of(conditions));
    }

    /// {@return a new transaction}
    public CheckedTransaction create(List<Part> parts) {
        all.add(new CheckedTransaction(cluster.checker(), parts));
        return all.getLast();
    }

    /// Lets a node drive a transaction.
    ///
    /// @param reply not called if the process ends before
    public void start(
            SimNode node,
            CheckedTransaction transaction,
            long timeoutNanos,
            Consumer<TransactionResult> reply) {
        if (node.isUp()) {
            cluster.causes().onRequest(node, transaction.transaction());
            driver(node)
                    .start(
                            transaction.transaction(),
                            node.nowNanos() + timeoutNanos,
                            transaction
                                    .onRequest()
                                    .andThen(observer(node, "transaction."))
                                    .andThen(reply));
        }
    }

    /// Lets a node drive a transaction whose keys may move to other partitions.
    ///
    /// @param reply not called if the process ends before
    public void start(
            SimNode node,
            LineageChecker.Transfer transfer,
            long timeoutNanos,
            Consumer<TransactionResult> reply) {
        if (node.isUp()) {
            cluster.causes().onRequest(node, transfer.transaction());
            driver(node)
                    .start(
                            transfer.transaction(),
                            node.nowNanos() + timeoutNanos,
                            transfer.onRequest()
                                    .andThen(observer(node, "transfer."))
                                    .andThen(reply));
        }
    }

    /// Sends a single step to a node, as a driver would.
    public void send(
            SimNode node,
            TransactionStep step,
            Part part,
            long timeoutNanos,
            Consumer<AppendResult> reply) {
        node.submit((shard, now) ->
                shard.onExecute(
                        new ExecuteTransaction(
                                cluster.partitionsOf(part.key(), node).getLast(),
                                part.events().copy(),
                                part.conditions(),
                                step,
                                now + timeoutNanos,
                                0,
                                List.of(),
                                reply),
                        now));
    }

    /// {@return the check for a linearizable read that begins now}
    Consumer<ReadIndexResult.Ready> onRead(@Nullable String key) {
        if (key == null) {
            return _ -> {};
        }
        List<CheckedTransaction> visible =
                all.stream().filter(CheckedTransaction::isVisible).toList();
        return ready -> visible.forEach(each -> each.requireIncluded(key, ready));
    }

    void onOverdue(SimNode node, KeyLock lock) {
        driver(node).resolve(lock);
    }

    /// {@return whether no key is locked, and no transaction is incomplete}
    boolean areSettled() {
        return locks().isEmpty()
                && cluster.checker().lineage().missingParts().isEmpty()
                && all.stream().allMatch(CheckedTransaction::isSettled);
    }

    void checkOutcomes() {
        if (!locks().isEmpty()) {
            throw new Violation("locks end", locks().toString());
        }
        all.forEach(CheckedTransaction::checkOutcome);
        if (!cluster.checker().lineage().missingParts().isEmpty()) {
            throw new Violation(
                    "transactions are atomic",
                    cluster.checker().lineage().missingParts() + " is missing");
        }
    }

    private List<KeyLock> locks() {
        return cluster.nodes().stream()
                .flatMap(node -> Stream.ofNullable(node.shard()))
                .flatMap(shard -> shard.locks().stream())
                .toList();
    }

    private TransactionDriver driver(SimNode node) {
        return drivers.computeIfAbsent(
                node.incarnation(),
                _ -> new TransactionDriver(new ProcessHost(node), random.nextLong()));
    }

    private final class ProcessHost implements TransactionDriver.Host {
        private final SimNode node;
        private final int generation;

        ProcessHost(SimNode node) {
            this.node = node;
            this.generation = node.generation();
        }

        @Override
        public long nowNanos() {
            return node.nowNanos();
        }

        @Override
        public PartitionId partitionOf(String key) {
            return cluster.partitionsOf(key, node).getLast();
        }

        @Override
        public void submit(ExecuteTransaction request) {
            if (random.chance(delayChance / 3)) {
                Part copy = new Part(request.transaction().copy(), request.conditions());
                long after = node.clock().latest();
                cluster.queue()
                        .after(
                                longDelay(),
                                () ->
                                        sendAgain(
                                                Objects.requireNonNull(request.step()),
                                                copy,
                                                after));
            }
            schedule(
                    random.chance(delayChance) ? longDelay() : 0,
                    () -> node.submit((shard, now) -> shard.onExecute(request, now)));
        }

        /// Like any forwarded request, the copy carries the clock of its sender (O2).
        private void sendAgain(TransactionStep step, Part copy, long after) {
            SimNode receiver = random.pick(cluster.nodes());
            if (receiver.isUp()) {
                receiver.clock().raise(after);
            }
            send(receiver, step, copy, longDelay(), _ -> {});
        }

        private long longDelay() {
            return random.logUniform(1_000_000L, 4_000_000_000L);
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            cluster.queue()
                    .after(
                            delayNanos,
                            () -> {
                                if (node.generation() == generation) {
                                    task.run();
                                }
                            });
        }
    }

    private Consumer<TransactionResult> observer(SimNode node, String prefix) {
        return result -> {
            if (result
                    instanceof
                    TransactionResult.Committed(Map<String, AppendResult.Appended> byKey)) {
                byKey.values().forEach(part -> cluster.causes().onAnswer(node, part));
            }
            cluster.coverage().count(prefix + result.getClass().getSimpleName());
        };
    }
}
