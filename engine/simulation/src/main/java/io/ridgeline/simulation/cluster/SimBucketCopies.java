package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.shard.Shard;
import io.ridgeline.simulation.cluster.NodeStorage.CopyState;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.LongSupplier;

/// Fills the empty bucket of a node with a copy of another one, as the runtime does (H21). Both
/// nodes keep running, and may fail, between the steps of a copy.
public final class SimBucketCopies {
    private final SimCluster cluster;
    private boolean isEnabled;
    private LongSupplier stepNanos;

    SimBucketCopies(SimCluster cluster, SeededRandom random) {
        this.cluster = cluster;
        isEnabled = cluster.plan().hasBucketCopies();
        stepNanos = () -> random.logUniform(1_000_000, 1_000_000_000);
    }

    /// Lets the nodes copy from now on, with a fixed time for each step.
    public void enable(double stepSeconds) {
        isEnabled = true;
        stepNanos = () -> (long) (stepSeconds * 1e9);
    }

    /// {@return whether a copy has begun, at whose end the node's shard is told}
    boolean begin(SimNode node, Set<PartitionId> partitions, Set<NodeId> holders) {
        if (!isEnabled) {
            return false;
        }
        Deque<SimNode> sources = new ArrayDeque<>(cluster.nodes());
        sources.removeIf(each -> !holders.contains(each.id()));
        cluster.queue()
                .after(1_000_000, new Copy(node, node.generation(), partitions, sources)::step);
        return true;
    }

    private final class Copy {
        private final SimNode node;
        private final int generation;
        private final Set<PartitionId> partitions;
        private final Deque<SimNode> sources;

        Copy(SimNode node, int generation, Set<PartitionId> partitions, Deque<SimNode> sources) {
            this.node = node;
            this.generation = generation;
            this.partitions = partitions;
            this.sources = sources;
        }

        void step() {
            if (node.generation() != generation) {
                cluster.coverage().count("bucketCopies.interrupted");
                return;
            }
            while (!sources.isEmpty()) {
                switch (copyFrom(sources.getFirst())) {
                    case UNFINISHED -> {
                        cluster.queue().after(stepNanos.getAsLong(), this::step);
                        return;
                    }
                    case INSTALLED -> {
                        cluster.coverage().count("bucketCopies.installed");
                        cluster.log(node, () -> "has copied " + sources.getFirst().id());
                        node.submit(Shard::onCopyEnded);
                        return;
                    }
                    case REFUSED -> sources.removeFirst();
                }
            }
            try {
                node.storage().discardCopy();
            } catch (StorageException _) {
                // The shard meets the same failure.
            }
            node.submit(Shard::onCopyEnded);
        }

        private CopyState copyFrom(SimNode source) {
            Shard shard = source.shard();
            if (shard == null
                    || !cluster.isConnected(node, source)
                    || !shard.mayBeCopied()
                    || !partitions.containsAll(shard.partitions())) {
                return CopyState.REFUSED;
            }
            try {
                return node.storage().copyFrom(source.id(), source.storage());
            } catch (StorageException e) {
                cluster.coverage().count("bucketCopies.failed." + e.kind());
                return CopyState.REFUSED;
            }
        }
    }
}
