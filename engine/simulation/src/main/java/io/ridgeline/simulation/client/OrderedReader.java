package io.ridgeline.simulation.client;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.engine.order.MergeRange;
import io.ridgeline.engine.order.MergeSource;
import io.ridgeline.engine.order.MergeSources;
import io.ridgeline.simulation.checker.ChosenEvents;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.StorageException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Follows all partitions in the cluster order, with the engine's [LogMerge].
///
/// It runs in the process of any node, and uses the closed times that this process has heard of. If
/// the node cannot serve a partition, it reads another replica. After a failure, and now and then
/// without one, it resumes elsewhere from an ordinal.
///
/// Its ordinals must ascend, and it must pass every chosen event of each partition once. So all
/// readers get the same sequence.
final class OrderedReader {
    private static final long MILLI = 1_000_000;
    private static final long REPEAT_NANOS = 100 * MILLI;

    private final SimCluster cluster;
    private final SeededRandom random;

    /// The next sequence of each partition.
    private final SortedMap<PartitionId, Long> next = new TreeMap<>();

    private @Nullable Call call;
    private long lastOrdinal = -1;

    /// The ordinal after which the next call begins.
    private long checkpoint = -1;

    private int breaks;

    OrderedReader(SimCluster cluster, int number) {
        this.cluster = cluster;
        this.random = cluster.split("ordered reader", number);
    }

    /// Reads from now on.
    void poll() {
        if (breaks != cluster.checker().order().breaks()) {
            breaks = cluster.checker().order().breaks();
            next.clear();
            lastOrdinal = -1;
            checkpoint = -1;
            call = null;
        }
        if (call == null || call.hasEnded() || random.chance(0.005)) {
            SimNode node = random.pick(cluster.nodes());
            call = node.isUp() ? new Call(node) : null;
        }
        try {
            if (call != null) {
                call.step();
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            call = null;
        }
        cluster.queue().after(random.logUniform(MILLI, REPEAT_NANOS), this::poll);
    }

    /// {@return whether it has passed all chosen events}
    boolean hasEverything() {
        return cluster.partitions().stream()
                .allMatch(partition ->
                        next.getOrDefault(partition, 0L)
                                >= cluster.checker().order().visibleEnd(partition));
    }

    /// The merge passes an event, or skips all events up to it in its search for the checkpoint.
    private void onPassed(PartitionId partition, long sequence) {
        long expected = next.getOrDefault(partition, 0L);
        if (sequence < expected) {
            return;
        }
        ChosenEvents events = cluster.checker().events(partition);
        Transaction chosen =
                events.transactions().get(events.transactionIndex(sequence)).transaction();
        long ordinal = Ordinals.of(partition, chosen, (int) (sequence - chosen.firstSequence()));
        if (sequence > expected || ordinal <= checkpoint) {
            throw new Violation(
                    "ordered readers get one sequence",
                    "a reader %s got sequence %d of partition %s, with the ordinal %d"
                            .formatted(this, sequence, partition, ordinal));
        }
        next.put(partition, sequence + 1);
        lastOrdinal = ordinal;
        checkpoint = ordinal;
        cluster.coverage().count("ordered.events");
    }

    @Override
    public String toString() {
        return "at sequences %s and ordinal %d (%s)".formatted(next, checkpoint, call);
    }

    /// One subscription at one process.
    private final class Call implements MergeSources {
        private final SimNode node;
        private final int generation;
        private final LogMerge merge;
        private long requested;
        private long requestedAt;

        Call(SimNode node) {
            this.node = node;
            this.generation = node.generation();
            if (random.chance(0.5)) {
                checkpoint = lastOrdinal;
            }
            merge =
                    new LogMerge(
                            new MergeRange(Direction.FORWARD, checkpoint + 1, Long.MAX_VALUE, true),
                            random.chance(0.5)
                                    ? cluster.foundingPartitions()
                                    : cluster.partitions().stream().filter(this::hasBegun).toList(),
                            true,
                            this,
                            (int) random.logUniform(500, 100_000),
                            (int) random.logUniform(200, 10_000));
            cluster.coverage().count("ordered.calls");
        }

        boolean hasEnded() {
            return node.generation() != generation;
        }

        void step() {
            if (random.chance(0.03)) {
                // So does a read that ends now.
                merge.awaitClosing(node.clock().now());
            }
            LogMerge.Pause pause = merge.deliver();
            checkpoint = Math.max(checkpoint, merge.reached());
            long now = cluster.queue().now();
            if (pause == LogMerge.Pause.WAITING
                    && (merge.awaited() > requested || now - requestedAt >= REPEAT_NANOS)) {
                node.clock().raise(merge.awaited());
                requested = node.clock().now();
                requestedAt = now;
                node.requestClosing(requested);
            }
        }

        @Override
        public Lineage lineage() {
            return cluster.lineage();
        }

        @Override
        public boolean hasBegun(PartitionId partition) {
            return cluster.foundingPartitions().contains(partition) || node.hasBegun(partition);
        }

        @Override
        public MergeSource open(PartitionId partition) {
            return new Source(node, partition);
        }

        @Override
        public String toString() {
            return "on %s, waiting for %d of %s"
                    .formatted(node.id(), merge.awaited(), merge.awaitedPartitions());
        }
    }

    private final class Source extends ReplicaSource {
        private final SimNode node;
        private final PartitionId partition;

        /// Whether the last event that was passed is new to the reader.
        private boolean isNew;

        Source(SimNode node, PartitionId partition) {
            super(cluster, node, partition, random);
            this.node = node;
            this.partition = partition;
        }

        @Override
        public void onPassed(long sequence) {
            isNew = sequence >= next.getOrDefault(partition, 0L);
            OrderedReader.this.onPassed(partition, sequence);
        }

        @Override
        public boolean accept(Transaction transaction, Events event) {
            if (!isNew) {
                throw new Violation(
                        "ordered readers get one sequence",
                        "a reader %s got sequence %d of partition %s again"
                                .formatted(OrderedReader.this, event.sequence(), partition));
            }
            if (transaction.commitTime() != 0 && isLocal()) {
                cluster.causes().onServed(node, lastOrdinal);
            }
            return !random.chance(0.02);
        }
    }
}
