package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.engine.order.MergeRange;
import io.ridgeline.engine.order.MergeSource;
import io.ridgeline.engine.order.MergeSources;
import io.ridgeline.simulation.client.ReplicaSource;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.StorageException;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads some streams with the engine's [LogMerge]. If its node cannot serve a partition, it reads
/// another replica.
final class MergeFeed implements EventFeed, MergeSources {
    private static final long REPEAT_NANOS = 100_000_000;

    private final SimCluster cluster;
    private final SimNode node;
    private final SeededRandom random;
    private final Set<StreamKey> streams;
    private @Nullable LogMerge merge;
    private @Nullable Sink sink;
    private long reached;
    private long requestedAt;

    MergeFeed(
            SimCluster cluster,
            SimNode node,
            SeededRandom random,
            Set<StreamKey> streams,
            long after) {
        this.cluster = cluster;
        this.node = node;
        this.random = random;
        this.streams = streams;
        reached = after;
    }

    @Override
    public LogMerge.Pause read(Sink receiver, long goal) {
        sink = receiver;
        try {
            LogMerge open =
                    merge != null
                            ? merge
                            : new LogMerge(
                                    new MergeRange(
                                            Direction.FORWARD, reached + 1, Long.MAX_VALUE, true),
                                    cluster.foundingPartitions(),
                                    true,
                                    this,
                                    100_000,
                                    10_000);
            merge = open;
            open.awaitClosing(goal);
            LogMerge.Pause pause = open.deliver();
            reached = Math.max(reached, open.reached());
            if (pause == LogMerge.Pause.WAITING
                    && cluster.queue().now() - requestedAt >= REPEAT_NANOS) {
                requestedAt = cluster.queue().now();
                node.clock().raise(open.awaited());
                node.requestClosing(node.clock().now());
            }
            return pause;
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            merge = null;
            return LogMerge.Pause.WAITING;
        }
    }

    @Override
    public long reached() {
        return reached;
    }

    @Override
    public void close() {
        merge = null;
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
        return new ReplicaSource(cluster, node, partition, random) {
            @Override
            public void onPassed(long sequence) {}

            @Override
            public boolean accept(Transaction transaction, Events event) {
                StreamKey stream = transaction.streams().get(event.streamPlace());
                reached = Ordinals.of(partition, transaction, event.place());
                return !streams.contains(stream)
                        || Objects.requireNonNull(sink)
                                .accept(stream, event.version(), reached, () -> new byte[0]);
            }
        };
    }
}
