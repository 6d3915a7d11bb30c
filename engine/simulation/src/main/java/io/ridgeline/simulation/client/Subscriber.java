package io.ridgeline.simulation.client;

import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Follows a partition from its first event, on changing nodes. It must see every event once and in
/// order.
public final class Subscriber {
    private static final long POLL_NANOS = 100_000_000;

    private final SimCluster cluster;
    private final PartitionId partition;
    private final SeededRandom random;
    private final ReadChecker reads;
    private int replica;
    private long next;
    private int history;

    public Subscriber(SimCluster cluster, PartitionId partition) {
        this.cluster = cluster;
        this.partition = partition;
        this.random = cluster.split("subscriber", partition.value());
        this.reads = new ReadChecker(cluster, random);
        cluster.queue().after(POLL_NANOS, this::poll);
    }

    /// {@return the next sequence that it expects}
    public long next() {
        return next;
    }

    private void poll() {
        List<SimNode> replicas = cluster.replicasOf(partition);
        SimNode node = replicas.get(replica % replicas.size());
        long before = next;
        @Nullable PartitionView state = node.published(partition);
        if (node.isUp()
                && state != null
                && state.readable()
                && state.history() >= cluster.checker().historyOf(partition)) {
            // After a recovery, a position beyond the fork is refused, and the subscriber goes
            // back.
            next = Math.min(next - 1, state.lastSharedSequence(history)) + 1;
            history = state.history();
            if (state.lastSequence() >= next) {
                next = reads.readForward(node, partition, next, state.watermark().index());
            }
        }
        if (next == before && random.chance(0.3)) {
            replica++;
        }
        cluster.queue().after(POLL_NANOS / 2 + random.between(0L, POLL_NANOS), this::poll);
    }
}
