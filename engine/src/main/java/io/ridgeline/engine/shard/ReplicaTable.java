package io.ridgeline.engine.shard;

import io.ridgeline.engine.replica.PartitionReplica;
import io.ridgeline.engine.reshard.Resharding;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The replicas of a shard, and the nodes that should hold each partition of its bucket.
final class ReplicaTable implements Resharding.Host {
    private final SortedMap<PartitionId, HostedReplica> sorted = new TreeMap<>();

    /// The same as [#sorted], for the lookup that each append and each message needs.
    private final Map<PartitionId, HostedReplica> byPartition = new HashMap<>();

    private final List<PartitionReplica> opened = new ArrayList<>();
    private final SortedMap<PartitionId, List<NodeId>> placements;

    ReplicaTable(SortedMap<PartitionId, List<NodeId>> placements) {
        this.placements = new TreeMap<>(placements);
    }

    void add(HostedReplica hosted) {
        sorted.put(hosted.partition(), hosted);
        byPartition.put(hosted.partition(), hosted);
        opened.add(hosted.replica);
    }

    void remove(HostedReplica hosted) {
        sorted.remove(hosted.partition());
        byPartition.remove(hosted.partition());
        opened.remove(hosted.replica);
    }

    @Nullable HostedReplica get(PartitionId partition) {
        return byPartition.get(partition);
    }

    /// {@return a view of all replicas, sorted by partition}
    Collection<HostedReplica> all() {
        return sorted.values();
    }

    /// {@return a view of all replicas, in the order in which they were opened}
    List<PartitionReplica> opened() {
        return opened;
    }

    /// {@return the nodes that should hold each partition; only [ReplicaLifecycle] changes them}
    SortedMap<PartitionId, List<NodeId>> placements() {
        return placements;
    }

    void callAll(Consumer<PartitionReplica> input) {
        all().forEach(hosted -> hosted.call(input));
    }

    @Override
    public void call(PartitionId partition, Consumer<PartitionReplica> input) {
        HostedReplica hosted = get(partition);
        if (hosted != null) {
            hosted.call(input);
        }
    }

    @Override
    public @Nullable PartitionReplica replicaOf(PartitionId partition) {
        HostedReplica hosted = get(partition);
        return hosted == null ? null : hosted.replica;
    }

    @Override
    public List<NodeId> nodesOf(PartitionId partition) {
        return placements.getOrDefault(partition, List.of());
    }
}
