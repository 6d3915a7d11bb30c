package io.ridgeline.simulation.client;

import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads from nodes, and checks the results against the chosen log.
record ReadChecker(SimCluster cluster, SeededRandom random) {
    private static final int PAGE_BYTES = 2_000;

    /// Reads one page of confirmed events, from a random sequence in either direction.
    ///
    /// @param lastIndex the watermark up to which the node may serve entries
    /// @param lastSequence the last sequence up to this watermark
    void readRandomPage(SimNode node, PartitionId partition, long lastIndex, long lastSequence) {
        if (lastSequence < 0) {
            return;
        }
        long from = random.between(0L, lastSequence);
        if (random.chance(0.3)) {
            readBackward(node, partition, from, lastIndex);
        } else {
            readForward(node, partition, from, lastIndex);
        }
    }

    /// Reads one page forward from a sequence.
    ///
    /// @return the next sequence to read
    long readForward(SimNode node, PartitionId partition, long from, long lastIndex) {
        @Nullable LogReader reader = node.reader(partition);
        if (reader == null) {
            return from;
        }
        try {
            List<Entry> page = reader.transactions(from, Direction.FORWARD, lastIndex, PAGE_BYTES);
            if (page.isEmpty()) {
                long end = cluster.checker().events(partition).sequenceEnd(lastIndex);
                if (from < end) {
                    throw new Violation(
                            "reads have no gaps",
                            "%s, partition %s: no events from sequence %d on, but %d is confirmed"
                                    .formatted(node.incarnation(), partition, from, end - 1));
                }
                return from;
            }
            cluster.checker().onRead(partition, page, from);
            return page.getLast().transaction().lastSequence() + 1;
        } catch (StorageException damage) {
            onDamage(damage);
            return from;
        }
    }

    private void readBackward(SimNode node, PartitionId partition, long from, long lastIndex) {
        @Nullable LogReader reader = node.reader(partition);
        if (reader == null) {
            return;
        }
        try {
            List<Entry> page =
                    new ArrayList<>(
                            reader.transactions(from, Direction.BACKWARD, lastIndex, PAGE_BYTES));
            if (page.isEmpty()) {
                throw new Violation("reads have no gaps", "no events before sequence " + from);
            }
            List<Entry> ordered = page.reversed();
            long first = ordered.getFirst().transaction().firstSequence();
            cluster.checker().onRead(partition, ordered, first);
        } catch (StorageException damage) {
            onDamage(damage);
        }
    }

    private void onDamage(StorageException damage) {
        if (damage.kind() != StorageException.Kind.DAMAGED) {
            throw damage;
        }
        cluster.coverage().count("readsOfDamageRefused");
    }

    /// Reads up to the watermark that the node has published.
    void readLocal(SimNode node, PartitionId partition) {
        @Nullable PartitionView state = node.published(partition);
        if (node.isUp() && state != null && state.readable()) {
            readRandomPage(node, partition, state.watermark().index(), state.lastSequence());
        }
    }
}
