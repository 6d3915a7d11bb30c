package io.ridgeline.runtime.layout;

import io.ridgeline.api.v1.Balance;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.MoveReplica;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.FoundingMember;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.topology.Member;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Checks a requested change, and computes the layout that it leads to. Has no side effects.
///
/// @param splits plans the splits and merges of the same layout
/// @param running the members that are connected and support layouts
/// @param replicasWanted the number of replicas once there are enough nodes
record LayoutPlanner(
        ClusterLayout layout,
        SplitPlanner splits,
        SortedMap<NodeId, Member> running,
        int replicasWanted) {

    /// {@return the changed layout, with the old version; an equal one if the change has been made
    /// already}
    ///
    /// @throws RefusedException if the change is not possible
    ClusterLayout plan(ChangeLayoutRequest request) {
        if (request.hasExpectedVersion() && request.getExpectedVersion() != layout.version()) {
            throw refused(
                    "the layout has version %d, expected %d; look at 'ridgeline layout', and decide again"
                            .formatted(layout.version(), request.getExpectedVersion()));
        }
        ClusterLayout next =
                switch (request.getChangeCase()) {
                    case ADD_NODE -> add(nodes(request.getAddNode().getNodesList()));
                    case REMOVE_NODE -> remove(nodes(request.getRemoveNode().getNodesList()));
                    case REPLACE_NODE ->
                            replace(
                                    node("node", request.getReplaceNode().getNode()),
                                    node("by", request.getReplaceNode().getBy()));
                    case BALANCE -> balance(request.getBalance());
                    case MOVE_REPLICA -> move(request.getMoveReplica());
                    case SPLIT_PARTITION -> splits.split(request.getSplitPartition());
                    case MERGE_PARTITIONS -> splits.merge(request.getMergePartitions());
                    case CHANGE_NOT_SET -> throw RefusedException.invalid("change", "is missing");
                };
        next.placements()
                .forEach((partition, nodes) -> {
                    for (NodeId node : nodes) {
                        // A child begins where its parent is, even without one of these nodes.
                        if (layout.placements().containsKey(partition)
                                && !layout.nodesOf(partition).contains(node)
                                && !running.containsKey(node)) {
                            throw refused(
                                    "node "
                                            + node
                                            + " would get replicas, but is down; start it, replace it, or"
                                            + " remove all failed nodes in one command");
                        }
                    }
                });
        return next;
    }

    /// Also takes the zones that the nodes have now, since an operator may have corrected them.
    private ClusterLayout balance(Balance request) {
        SortedMap<NodeId, String> zones = new TreeMap<>(layout.zones());
        zones.replaceAll((node, old) -> {
            Member member = running.get(node);
            return member == null ? old : member.labels().getOrDefault(FoundingMember.ZONE, old);
        });
        String preferred =
                request.hasPreferredZone() ? request.getPreferredZone() : layout.preferredZone();
        if (!preferred.isEmpty() && request.hasPreferredZone()) {
            if (!zones.containsValue(preferred)) {
                throw refused("no node is in zone %s; see 'ridgeline layout'".formatted(preferred));
            }
        }
        return Balancer.balance(layout.withZones(zones, preferred));
    }

    private ClusterLayout add(List<NodeId> nodes) {
        List<NodeId> joining =
                nodes.stream().filter(node -> !layout.nodes().contains(node)).toList();
        return joining.isEmpty() ? layout : Balancer.balance(withNodes(joining, List.of()));
    }

    private ClusterLayout remove(List<NodeId> nodes) {
        List<NodeId> leaving =
                nodes.stream().filter(node -> !layout.removed().contains(node)).toList();
        leaving.forEach(this::requireInLayout);
        int left = layout.nodes().size() - leaving.size();
        if (left < layout.replicas()) {
            throw RefusedException.of(
                    ErrorCode.WOULD_LOSE_REDUNDANCY,
                    "nothing was changed: %d nodes would be left for %d replicas;"
                                    .formatted(left, layout.replicas())
                            + " add a node first, or use 'ridgeline node replace'");
        }
        return leaving.isEmpty() ? layout : Balancer.complete(withNodes(List.of(), leaving));
    }

    private ClusterLayout replace(NodeId old, NodeId by) {
        boolean hasJoined = layout.nodes().contains(by);
        if (hasJoined && layout.removed().contains(old)) {
            return layout;
        }
        requireInLayout(old);
        if (hasJoined) {
            throw refused(
                    "node %s is in the layout already; name a new node, or use 'ridgeline node remove %s'"
                            .formatted(by, old));
        }
        SortedMap<PartitionId, List<NodeId>> placements = new TreeMap<>(layout.placements());
        placements.replaceAll((_, nodes) -> replacing(nodes, old, by));
        return withNodes(List.of(by), List.of(old)).withPlacements(placements);
    }

    private ClusterLayout move(MoveReplica move) {
        PartitionId partition = new PartitionId(move.getPartition());
        List<NodeId> nodes = layout.nodesOf(partition);
        if (nodes.isEmpty()) {
            throw new RefusedException(PartitionRefusals.unknown(partition));
        } else if (layout.isParent(partition)) {
            throw refused(
                    "partition %s stays on the nodes of its children %s; move those"
                            .formatted(partition, layout.lineage().childrenOf(partition)));
        }
        NodeId from = node("from", move.getFrom());
        NodeId to = node("to", move.getTo());
        requireInLayout(from);
        requireInLayout(to);
        if (nodes.contains(from) == nodes.contains(to)) {
            throw refused(
                    "partition %s is on %s; move it from one of these nodes to another node"
                            .formatted(partition, nodes));
        }
        SortedMap<PartitionId, List<NodeId>> placements = new TreeMap<>(layout.placements());
        placements.put(partition, replacing(nodes, from, to));
        return layout.withPlacements(placements);
    }

    private static List<NodeId> replacing(List<NodeId> nodes, NodeId old, NodeId by) {
        return nodes.stream().map(node -> node.equals(old) ? by : node).toList();
    }

    /// {@return the layout with other nodes, but the same placements}
    private ClusterLayout withNodes(List<NodeId> joining, List<NodeId> leaving) {
        SortedMap<NodeId, String> zones = new TreeMap<>(layout.zones());
        SortedSet<NodeId> removed = new TreeSet<>(layout.removed());
        for (NodeId node : joining) {
            Member member = running.get(node);
            if (member == null) {
                throw refused(
                        "node "
                                + node
                                + " is not connected to the cluster; start it with this release, and"
                                + " wait until 'ridgeline status' shows it as alive");
            }
            zones.put(node, member.labels().getOrDefault(FoundingMember.ZONE, ""));
            removed.remove(node);
        }
        zones.keySet().removeAll(leaving);
        removed.addAll(leaving);
        int replicas =
                leaving.isEmpty()
                        ? Math.clamp(replicasWanted, layout.replicas(), zones.size())
                        : layout.replicas();
        return new ClusterLayout(
                layout.history(),
                layout.version(),
                replicas,
                zones,
                removed,
                layout.placements(),
                layout.lineage(),
                layout.numbers(),
                layout.preferredZone());
    }

    private void requireInLayout(NodeId node) {
        if (!layout.nodes().contains(node)) {
            throw refused(
                    "node %s is not in the layout; name one of %s".formatted(node, layout.nodes()));
        }
    }

    private static List<NodeId> nodes(List<String> names) {
        if (names.isEmpty()) {
            throw RefusedException.invalid("nodes", "is empty");
        }
        return names.stream().distinct().map(name -> node("nodes", name)).toList();
    }

    private static NodeId node(String field, String name) {
        try {
            return new NodeId(name);
        } catch (IllegalArgumentException _) {
            throw RefusedException.invalid(
                    field, "a name has 1 to 63 characters of a-z A-Z 0-9 . _ -");
        }
    }

    /// {@return the error for a change that is not possible now}
    static RefusedException refused(String reason) {
        return RefusedException.of(ErrorCode.COMMAND_REFUSED, "nothing was changed: " + reason);
    }
}
