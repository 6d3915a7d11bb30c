package io.ridgeline.simulation.client;

import io.ridgeline.engine.lineage.ParentsFirstOrder;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.simulation.checker.LineageChecker;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// Follows all partitions on changing nodes, in the [ParentsFirstOrder] of the runtime. It must see
/// the events of each key once and in order. Now and then it starts again, and then meets parents
/// and children at the same time.
final class LineageSubscriber {
    private static final long POLL_NANOS = 50_000_000;
    private static final int PAGE_BYTES = 1_000;

    private final SimCluster cluster;
    private final LineageChecker checker;
    private final SeededRandom random;

    /// The next sequence of each partition that is being read.
    private final SortedMap<PartitionId, Long> next = new TreeMap<>();

    private final Map<String, Long> versions = new TreeMap<>();
    private ParentsFirstOrder order;
    private int partitionsAtStart;

    LineageSubscriber(SimCluster cluster) {
        this.cluster = cluster;
        this.checker = cluster.checker().lineage();
        this.random = cluster.split("lineage subscriber", 0);
        this.order = startAgain();
        cluster.queue().after(POLL_NANOS, this::poll);
    }

    private ParentsFirstOrder startAgain() {
        next.clear();
        versions.clear();
        List<PartitionId> begun = begun();
        partitionsAtStart = begun.size();
        return new ParentsFirstOrder(begun, true);
    }

    private List<PartitionId> begun() {
        return cluster.partitions().stream().filter(checker::hasBegun).toList();
    }

    private void poll() {
        if (begun().size() > partitionsAtStart && hasEverything() && random.chance(0.05)) {
            order = startAgain();
        }
        order.takeReady(cluster.lineage(), checker::hasBegun)
                .forEach(partition -> next.put(partition, 0L));
        // Children come first, which shows if one begins too early.
        for (PartitionId partition : List.copyOf(next.reversed().keySet())) {
            readPage(random.pick(cluster.replicasOf(partition)), partition);
        }
        cluster.queue().after(POLL_NANOS / 2 + random.between(0L, POLL_NANOS), this::poll);
    }

    private void readPage(SimNode node, PartitionId partition) {
        PartitionView state = node.published(partition);
        LogReader reader = node.reader(partition);
        if (state == null || reader == null || !state.readable()) {
            return;
        }
        long from = next.getOrDefault(partition, 0L);
        PartitionEnd end = state.end();
        if (end != null && from > end.lastSequence()) {
            next.remove(partition);
            order.onFinished(partition, end);
            return;
        }
        try {
            for (Entry entry :
                    reader.transactions(
                            from, Direction.FORWARD, state.watermark().index(), PAGE_BYTES)) {
                String key = entry.transaction().partitionKey();
                if (checker.covers(key) && !entry.transaction().isTrim()) {
                    versions.put(
                            key, checker.key(key).onRead(entry, versions.getOrDefault(key, -1L)));
                }
                next.put(partition, entry.transaction().lastSequence() + 1);
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
        }
    }

    /// {@return whether it has got all chosen events}
    boolean hasEverything() {
        return checker.keys().stream()
                .allMatch(key -> versions.getOrDefault(key.name(), -1L) == key.lastVersion());
    }

    @Override
    public String toString() {
        return "at sequences " + next + " and versions " + versions;
    }
}
