package io.ridgeline.simulation.client;

import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.transaction.MultiKeyTransaction.Part;
import io.ridgeline.simulation.checker.CheckedTransaction;
import io.ridgeline.simulation.checker.ChosenEvents;
import io.ridgeline.simulation.cluster.ClientRequests;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimTransactions;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.stream.Stream;

/// A client whose transactions, ordinary appends and linearizable reads compete for a few keys. It
/// sends some transactions to two nodes at once.
public final class TransactionClient {
    private static final long SECOND = 1_000_000_000;

    private final SimCluster cluster;
    private final ClientRequests requests;
    private final SimTransactions transactions;
    private final SeededRandom random;

    /// @param number distinguishes the random choices of clients
    public TransactionClient(SimCluster cluster, ClientRequests requests, int number) {
        this.cluster = cluster;
        this.requests = requests;
        this.transactions = cluster.transactions();
        this.random = cluster.split("transfers", number);
        transactions.delaySteps(0.03);
    }

    /// Begins random operations.
    ///
    /// @param meanNanos the mean time between two of them
    public void start(int count, long meanNanos) {
        cluster.queue()
                .repeat(count, () -> random.between(meanNanos / 4, 2 * meanNanos), this::act);
    }

    private void act() {
        String key = key();
        PartitionId partition = CheckedTransaction.partitionOf(key);
        requests.readIndex(
                random.pick(cluster.nodes()),
                partition,
                new ReadIndexRequest.Level.Linearizable(random.chance(0.8) ? key : ""),
                SECOND,
                _ -> {});
        if (random.chance(0.3)) {
            Part alone = part(key, true);
            requests.append(
                    random.pick(cluster.nodes()),
                    cluster.checker().history().add(partition, alone.events(), alone.conditions()),
                    SECOND,
                    _ -> {});
            return;
        }
        List<Part> parts =
                Stream.concat(
                                Stream.of(key),
                                Stream.generate(this::key).limit(random.between(1, 3)))
                        .distinct()
                        .map(each -> part(each, each.equals(key) || random.chance(0.7)))
                        .toList();
        CheckedTransaction transaction = transactions.create(parts);
        cluster.queue()
                .repeat(
                        random.between(1, 3),
                        () -> random.logUniform(1_000, SECOND),
                        () ->
                                transactions.start(
                                        random.pick(cluster.nodes()),
                                        transaction,
                                        random.logUniform(SECOND / 200, 3 * SECOND),
                                        _ -> {}));
    }

    private String key() {
        return random.pick(cluster.partitions()) + "-" + random.between(0, 5);
    }

    private Part part(String key, boolean hasEvent) {
        PartitionId partition = CheckedTransaction.partitionOf(key);
        ChosenEvents chosen = cluster.checker().events(partition);
        StreamKey stream = new StreamKey(key, key);
        long version = chosen.lastVersion(stream, Long.MAX_VALUE);
        long sequence = chosen.sequenceEnd(cluster.checker().chosenIndex(partition)) - 1;
        return switch (random.between(0, 3)) {
            case 0 ->
                    transactions.part(
                            key,
                            hasEvent,
                            new StreamCondition(
                                    stream,
                                    version < 0
                                            ? new Expectation.NoStream()
                                            : new Expectation.ExactVersion(version)));
            case 1 ->
                    transactions.part(
                            key,
                            hasEvent,
                            new QueryCondition(
                                    Query.ALL, new PartitionPosition(partition, 0, sequence)));
            default -> transactions.part(key, hasEvent);
        };
    }
}
