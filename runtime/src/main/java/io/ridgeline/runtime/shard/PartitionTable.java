package io.ridgeline.runtime.shard;

import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// All partitions of the cluster, and the mapping from partition keys to them.
public final class PartitionTable {
    private final UUID clusterId;
    private final SortedMap<PartitionId, Partition> partitions = new TreeMap<>();
    private final Partition[] bySlot = new Partition[Slots.COUNT];

    /// @param clusterId the id of the cluster
    /// @param partitionOfSlot the mapping in the record of the cluster; must return only the given
    ///   partitions
    public PartitionTable(
            UUID clusterId,
            Collection<Partition> partitions,
            IntFunction<PartitionId> partitionOfSlot) {
        this.clusterId = clusterId;
        for (Partition partition : partitions) {
            this.partitions.put(partition.id(), partition);
        }
        for (int slot = 0; slot < bySlot.length; slot++) {
            PartitionId id = partitionOfSlot.apply(slot);
            Partition partition = this.partitions.get(id);
            if (partition == null) {
                throw new IllegalArgumentException("slot " + slot + " is in no partition, " + id);
            }
            bySlot[slot] = partition;
        }
    }

    /// {@return the id of the cluster}
    public UUID clusterId() {
        return clusterId;
    }

    /// {@return the partition of a key}
    public Partition ofKey(String partitionKey) {
        return bySlot[Slots.slotOf(partitionKey)];
    }

    /// {@return the partition that a slot belongs to}
    public Partition ofSlot(int slot) {
        return bySlot[slot];
    }

    /// {@return the partition of clients with a number; null if there is none}
    public @Nullable Partition get(PartitionId id) {
        return id.isSystem() ? null : partitions.get(id);
    }

    /// {@return the partition with a number, for operators; null if there is none}
    public @Nullable Partition getIncludingSystem(PartitionId id) {
        return partitions.get(id);
    }

    /// {@return all partitions of clients, sorted}
    public Collection<Partition> all() {
        return Collections.unmodifiableCollection(
                partitions.headMap(ClusterLayout.SYSTEM).values());
    }

    /// {@return all partitions, sorted}
    public Collection<Partition> allIncludingSystem() {
        return Collections.unmodifiableCollection(partitions.values());
    }
}
