package io.ridgeline.simulation.cluster;

import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.LogBucket;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Tracks the replicas that have lost data and are not yet readmitted. The protocol tolerates the
/// loss of fewer than W disks of a partition at a time, so faults that destroy data ask here first.
public final class DataLossTracker {
    private final SimCluster cluster;
    private final SortedMap<PartitionId, SortedSet<Integer>> lost = new TreeMap<>();

    private final SortedSet<Integer> scheduled = new TreeSet<>();

    DataLossTracker(SimCluster cluster) {
        this.cluster = cluster;
    }

    private SortedSet<Integer> lost(PartitionId partition) {
        return lost.computeIfAbsent(partition, _ -> new TreeSet<>());
    }

    /// {@return the number of replicas of a partition that have lost data, or are about to}
    public int lostCount(PartitionId partition) {
        removeReadmitted();
        return lost(partition).size();
    }

    /// {@return whether some node is about to lose its data}
    public boolean isLossPending() {
        return !scheduled.isEmpty()
                || cluster.nodes().stream()
                        .anyMatch(node ->
                                node.isStorageFailed() || node.storage().isSyncFailurePending());
    }

    /// {@return whether a node may lose its data now}
    public boolean mayLoseData(SimNode node) {
        removeReadmitted();
        if (scheduled.contains(node.index())) {
            // A loss is already scheduled, and a second one would exceed the limit.
            return false;
        }
        for (PartitionId partition : cluster.partitions()) {
            List<SimNode> members = cluster.replicasOf(partition);
            if (!members.contains(node)) {
                continue;
            }
            SortedSet<Integer> wouldBeLost = new TreeSet<>(lost(partition));
            wouldBeLost.add(node.index());
            for (SimNode other : members) {
                if (other != node && other.storage().isDamaged(partition)) {
                    return false;
                }
            }
            if (wouldBeLost.size() > cluster.plan().lostDisksMax()
                    || cluster.checker().chosenIndex(partition) == 0) {
                // The first configuration needs all replicas.
                return false;
            }
        }
        return true;
    }

    /// {@return whether a confirmed entry of a node may be damaged now, as all other replicas have
    /// a good copy}
    public boolean mayDamage(SimNode node, PartitionId partition) {
        removeReadmitted();
        if (!lost(partition).isEmpty() || cluster.replicasOf(partition).size() < 2) {
            return false;
        }
        for (SimNode other : cluster.replicasOf(partition)) {
            boolean hasGoodCopy =
                    !other.storage().isDamaged(partition)
                            && other.storage().savedWatermark(partition)
                                    >= node.storage().savedWatermark(partition);
            if (other != node && !hasGoodCopy) {
                return false;
            }
        }
        return true;
    }

    /// Marks a node whose data will be lost by a later event, or clears this mark.
    public void setLossScheduled(SimNode node, boolean isScheduled) {
        onLost(node);
        if (isScheduled) {
            scheduled.add(node.index());
        } else {
            scheduled.remove(node.index());
        }
    }

    /// A node has lost all its data, or is about to.
    public void onLost(SimNode node) {
        for (PartitionId partition : cluster.partitions()) {
            if (cluster.replicasOf(partition).contains(node)) {
                onLost(node, partition);
            }
        }
    }

    void onLost(SimNode node, PartitionId partition) {
        lost(partition).add(node.index());
    }

    void onOpened(SimNode node, LogBucket bucket) {
        for (PartitionId partition : bucket.partitions()) {
            if (bucket.open(partition).state().condition() instanceof Condition.Blank) {
                onLost(node, partition);
            }
        }
    }

    /// Removes the replicas that have been readmitted as voters.
    private void removeReadmitted() {
        for (PartitionId partition : cluster.partitions()) {
            for (int index : new ArrayList<>(lost(partition))) {
                SimNode node = cluster.nodes().get(index);
                @Nullable Shard shard = node.shard();
                if (shard == null
                        || scheduled.contains(index)
                        || node.isStorageFailed()
                        || node.storage().isSyncFailurePending()) {
                    continue;
                }
                @Nullable PartitionStatus status = shard.status().get(partition);
                if (status != null && status.voter()) {
                    lost(partition).remove(index);
                }
            }
        }
    }
}
