package io.ridgeline.simulation.client;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Certainty;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.simulation.checker.ChosenEvents;
import io.ridgeline.simulation.checker.ErasureChecker;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.ClientRequests;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;

/// A client that erases random events from the view of any replica, and checks that they are hidden
/// at once and destroyed in the end.
public final class EraserClient {
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final int TRIES_MAX = 3;
    private static final int MAINTENANCE_STEPS_MAX = 20_000;

    private final SimCluster cluster;
    private final ClientRequests requests;
    private final SeededRandom random;

    public EraserClient(SimCluster cluster, ClientRequests requests) {
        this.cluster = cluster;
        this.requests = requests;
        this.random = cluster.split("erasures", 0);
    }

    /// Begins random erasures and reads, which end with the faults.
    public void start(long faultNanos) {
        int count = 60;
        cluster.queue().repeat(count, () -> random.between(1, 2 * faultNanos / count), this::act);
    }

    private void act() {
        PartitionId partition = random.pick(cluster.partitions());
        cluster.nodes().forEach(node -> requireHidden(node, partition));
        SimNode node = random.pick(cluster.nodes());
        PartitionView view = node.published(partition);
        if (view != null && view.readable() && view.lastSequence() >= 0) {
            long[] sequences =
                    LongStream.range(0, random.between(0, 4))
                            .map(_ ->
                                    random.between(
                                            Math.max(
                                                    0,
                                                    random.chance(0.5)
                                                            ? view.lastSequence() - 3
                                                            : 0),
                                            view.lastSequence()))
                            .toArray();
            send(erasure(node, partition, random.chance(0.5), sequences), TRIES_MAX);
        }
    }

    /// {@return an erasure from the view of a node}
    ///
    /// @param withPreparedCopies whether it also erases those up to the node's watermark
    /// @param sequences those of trims are left out
    public Operation erasure(
            SimNode node, PartitionId partition, boolean withPreparedCopies, long... sequences) {
        PartitionView view = Objects.requireNonNull(node.published(partition));
        ChosenEvents chosen = cluster.checker().events(partition);
        SortedMap<Long, UUID> selected = new TreeMap<>();
        for (long sequence : sequences) {
            Entry entry = chosen.transactions().get(chosen.transactionIndex(sequence));
            for (Events event = entry.transaction().events(); event.next(); ) {
                if (event.sequence() == sequence
                        && !entry.transaction().isTrim()
                        && !event.stream().startsWith("$")) {
                    selected.put(sequence, event.id());
                }
            }
        }
        long watermark = view.watermark().index();
        Erasure erasure =
                new Erasure(
                        view.history(),
                        chosen.erasures().count(watermark),
                        withPreparedCopies ? watermark : 0,
                        selected);
        return cluster.checker()
                .history()
                .add(partition, erasure.toTransaction(random.uuid(), 0), List.of());
    }

    private void send(Operation operation, int triesLeft) {
        requests.append(
                random.pick(cluster.nodes()),
                operation,
                TIMEOUT_NANOS,
                result -> {
                    if (result instanceof AppendResult.Appended) {
                        cluster.coverage().count("erasures");
                    } else if (triesLeft > 0
                            && (result == null || result.certainty() != Certainty.DECIDED)) {
                        cluster.queue()
                                .after(
                                        random.logUniform(1_000_000, TIMEOUT_NANOS / 2),
                                        () -> send(operation, triesLeft - 1));
                    }
                });
    }

    /// Reads the whole confirmed log of a node, if it serves reads.
    public void requireHidden(SimNode node, PartitionId partition) {
        PartitionView view = node.published(partition);
        LogReader reader = node.reader(partition);
        if (view != null && view.readable() && reader != null) {
            long watermark = view.watermark().index();
            check(reader, partition, watermark, "erasures take effect at once");
        }
    }

    private void check(LogReader reader, PartitionId partition, long lastIndex, String promise) {
        ErasureChecker erasures = cluster.checker().events(partition).erasures();
        for (long index = 1; index <= lastIndex; index++) {
            try {
                for (Entry entry : reader.entries(index, lastIndex, Integer.MAX_VALUE)) {
                    Entry _ = cluster.checker().original(entry);
                    erasures.requireErased(entry, lastIndex, promise);
                    index = entry.index();
                }
            } catch (StorageException e) {
                if (e.kind() != StorageException.Kind.DAMAGED) {
                    throw e;
                }
            }
        }
    }

    /// Requires that all replicas finish their erasures, and that their disks agree. Call it once
    /// the faults have ended, and the replicas are equal.
    public void requireDestroyed() {
        for (PartitionId partition : cluster.partitions()) {
            long lastIndex = cluster.checker().events(partition).erasures().lastIndex();
            for (SimNode node : cluster.nodes()) {
                PartitionView view = node.published(partition);
                // Damage that nobody reads is never repaired.
                if (lastIndex > 0
                        && view != null
                        && cluster.replicasOf(partition).contains(node)
                        && !node.storage().isDamaged(partition)) {
                    awaitDestruction(node, partition, view.history(), lastIndex);
                    check(
                            Objects.requireNonNull(node.storage().reader(partition)),
                            partition,
                            lastIndex,
                            "erased content is destroyed");
                }
            }
        }
    }

    private static void awaitDestruction(
            SimNode node, PartitionId partition, int history, long lastIndex) {
        Shard shard = Objects.requireNonNull(node.shard());
        for (int step = 0; shard.hasErasedContent(partition, history, lastIndex); step++) {
            if (step == MAINTENANCE_STEPS_MAX) {
                throw new Violation(
                        "erased content is destroyed",
                        node.id() + " does not finish partition " + partition);
            }
            boolean _ = node.storage().maintain();
        }
    }
}
