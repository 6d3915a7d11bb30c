package io.ridgeline.runtime.layout;

import io.ridgeline.api.v1.AddNode;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.MergePartitions;
import io.ridgeline.api.v1.MoveReplica;
import io.ridgeline.api.v1.RemoveNode;
import io.ridgeline.api.v1.ReplaceNode;
import io.ridgeline.api.v1.SplitPartition;
import io.ridgeline.engine.Protocol;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.ClusterRecord;
import io.ridgeline.runtime.cluster.FoundingFacts;
import io.ridgeline.runtime.cluster.FoundingMember;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.Member;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/// Layouts and changes for tests. The nodes are `n0`, `n1` and so on.
final class TestLayouts {
    private TestLayouts() {}

    static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    static SortedMap<NodeId, Member> members(int count, IntFunction<String> zone) {
        SortedMap<NodeId, Member> members = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            members.put(node(i), new Member(node(i), "", "", Map.of("zone", zone.apply(i))));
        }
        return members;
    }

    static ClusterLayout founded(
            int nodes, int partitions, int replicas, IntFunction<String> zone) {
        return ClusterLayout.founding(record(nodes, partitions, replicas, zone));
    }

    /// {@return the record of a cluster with two buckets, or one if there is a single partition}
    static ClusterRecord record(int nodes, int partitions, int replicas, IntFunction<String> zone) {
        List<FoundingMember> founders =
                IntStream.range(0, nodes)
                        .mapToObj(i -> new FoundingMember(node(i), zone.apply(i)))
                        .toList();
        return ClusterRecord.initial(
                new UUID(1, 2),
                new FoundingFacts("c", partitions, Math.min(2, partitions), replicas, founders)
                        .settled(1));
    }

    /// {@return a planner for a cluster in which all logs exist, with the newest version}
    static LayoutPlanner planner(
            ClusterLayout layout, SortedMap<NodeId, Member> running, int replicas) {
        long founding =
                layout.placements().keySet().stream()
                        .filter(id -> !id.isSystem() && layout.lineage().parentsOf(id).isEmpty())
                        .count();
        ClusterRecord record = record(1, Math.toIntExact(founding), 1, _ -> "");
        return new LayoutPlanner(
                layout, new SplitPlanner(layout, record, _ -> Protocol.SPLITS), running, replicas);
    }

    static ChangeLayoutRequest split(int partition) {
        return ChangeLayoutRequest.newBuilder()
                .setSplitPartition(SplitPartition.newBuilder().setPartition(partition))
                .build();
    }

    static ChangeLayoutRequest merge(int first, int second) {
        return ChangeLayoutRequest.newBuilder()
                .setMergePartitions(MergePartitions.newBuilder().setFirst(first).setSecond(second))
                .build();
    }

    static ChangeLayoutRequest add(String... nodes) {
        return ChangeLayoutRequest.newBuilder()
                .setAddNode(AddNode.newBuilder().addAllNodes(List.of(nodes)))
                .build();
    }

    static ChangeLayoutRequest remove(String... nodes) {
        return ChangeLayoutRequest.newBuilder()
                .setRemoveNode(RemoveNode.newBuilder().addAllNodes(List.of(nodes)))
                .build();
    }

    static ChangeLayoutRequest replace(String node, String by) {
        return ChangeLayoutRequest.newBuilder()
                .setReplaceNode(ReplaceNode.newBuilder().setNode(node).setBy(by))
                .build();
    }

    static ChangeLayoutRequest move(int partition, String from, String to) {
        return ChangeLayoutRequest.newBuilder()
                .setMoveReplica(
                        MoveReplica.newBuilder().setPartition(partition).setFrom(from).setTo(to))
                .build();
    }
}
