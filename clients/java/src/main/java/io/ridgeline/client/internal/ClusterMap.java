package io.ridgeline.client.internal;

import io.ridgeline.api.v1.GetRoutingResponse;
import io.ridgeline.api.v1.NodeAddress;
import io.ridgeline.api.v1.PartitionCoordinator;
import io.ridgeline.api.v1.PartitionReplicas;
import io.ridgeline.api.v1.SlotRange;
import io.ridgeline.client.Lineage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The cluster as its servers have described it: its nodes, the partition of each slot, and for
/// each partition its coordinator and the nodes that hold it.
///
/// Immutable. Any part can be unknown or out of date: servers forward or refuse requests that reach
/// the wrong node, so this costs time, but never correctness.
public final class ClusterMap {
    /// The map before a server has described the cluster. Each slot is treated as a partition of
    /// its own.
    static final ClusterMap UNKNOWN =
            new ClusterMap(
                    Map.of(),
                    identity(),
                    new int[0],
                    new @Nullable Node[Slots.COUNT],
                    Collections.emptySortedMap(),
                    new Lineage(Collections.emptySortedMap()));

    private final Map<String, Node> nodes;

    /// The index of each slot's partition in `partitions` and `coordinators`.
    private final int[] indexOfSlot;

    /// The number of each partition that has slots; empty while they are unknown.
    private final int[] partitions;

    private final @Nullable Node[] coordinators;

    /// For each partition, the nodes that hold it and whose address is known; empty while this is
    /// unknown.
    private final SortedMap<Integer, List<Node>> replicas;

    private final Lineage lineage;
    private final boolean needsSeveralNodes;

    private ClusterMap(
            Map<String, Node> nodes,
            int[] indexOfSlot,
            int[] partitions,
            @Nullable Node[] coordinators,
            SortedMap<Integer, List<Node>> replicas,
            Lineage lineage) {
        this.nodes = nodes;
        this.indexOfSlot = indexOfSlot;
        this.partitions = partitions;
        this.coordinators = coordinators;
        this.replicas = replicas;
        this.lineage = lineage;
        this.needsSeveralNodes = noneHoldsAll(replicas);
    }

    /// {@return whether the cluster is known to consist of one node}
    boolean hasOneNode() {
        return nodes.size() == 1 && !replicas.isEmpty();
    }

    private static int[] identity() {
        int[] slots = new int[Slots.COUNT];
        Arrays.setAll(slots, slot -> slot);
        return slots;
    }

    private static boolean noneHoldsAll(SortedMap<Integer, List<Node>> replicas) {
        Map<Node, Integer> held = new HashMap<>();
        replicas.values().forEach(each -> each.forEach(node -> held.merge(node, 1, Integer::sum)));
        return !replicas.isEmpty()
                && held.values().stream().noneMatch(count -> count == replicas.size());
    }

    /// {@return the map that a server's answer describes} Nodes and replicas that the answer does
    /// not name are kept, because a server that has just started may not know them yet. So are
    /// splits and merges.
    ///
    /// @param nodeAt finds the node at an address; null if there is none
    /// @throws IllegalArgumentException if the answer does not cover all slots
    ClusterMap with(GetRoutingResponse routing, Function<String, @Nullable Node> nodeAt) {
        int[] newIndexOfSlot = new int[Slots.COUNT];
        List<Integer> newPartitions = new ArrayList<>();
        long slot = 0;
        for (SlotRange range : routing.getSlotsList()) {
            long end = slot + Integer.toUnsignedLong(range.getCount());
            if (end > Slots.COUNT) {
                throw new IllegalArgumentException("slots up to " + end);
            }
            int previous = -1;
            int index = -1;
            for (; slot < end; slot++) {
                // Of two owners of a slot, the later one has the higher number.
                int known = hasPartitions() ? partitions[indexOfSlot[(int) slot]] : 0;
                int owner = Math.max(known, range.getPartition());
                if (owner != previous) {
                    if (!newPartitions.contains(owner)) {
                        newPartitions.add(owner);
                    }
                    index = newPartitions.indexOf(owner);
                    previous = owner;
                }
                newIndexOfSlot[(int) slot] = index;
            }
        }
        if (slot != Slots.COUNT) {
            throw new IllegalArgumentException("only " + slot + " slots");
        }
        Map<String, Node> newNodes = new HashMap<>(nodes);
        @Nullable Node[] newCoordinators = new @Nullable Node[newPartitions.size()];
        for (PartitionCoordinator each : routing.getCoordinatorsList()) {
            Node node = each.getAddress().isEmpty() ? null : nodeAt.apply(each.getAddress());
            int index = newPartitions.indexOf(each.getPartition());
            if (node != null) {
                newNodes.put(each.getNode(), node);
                if (index >= 0) {
                    newCoordinators[index] = node;
                }
            }
        }
        for (NodeAddress each : routing.getNodesList()) {
            Node node = each.getAddress().isEmpty() ? null : nodeAt.apply(each.getAddress());
            if (node != null) {
                newNodes.put(each.getNode(), node);
            }
        }
        SortedMap<Integer, List<Node>> newReplicas = new TreeMap<>(replicas);
        SortedMap<Integer, List<Integer>> parents = new TreeMap<>(lineage.parents());
        newPartitions.forEach(each -> parents.putIfAbsent(each, List.of()));
        for (PartitionReplicas each : routing.getReplicasList()) {
            List<Node> holding = new ArrayList<>();
            for (String name : each.getNodesList()) {
                Node node = newNodes.get(name);
                if (node != null) {
                    holding.add(node);
                }
            }
            newReplicas.put(each.getPartition(), List.copyOf(holding));
            parents.put(each.getPartition(), each.getParentsList());
        }
        return new ClusterMap(
                newNodes,
                newIndexOfSlot,
                newPartitions.stream().mapToInt(Integer::intValue).toArray(),
                newCoordinators,
                newReplicas,
                parents.equals(lineage.parents()) ? lineage : new Lineage(parents));
    }

    /// {@return a map in which the node has a name}
    ClusterMap withNode(String name, Node node) {
        if (nodes.get(name) == node) {
            return this;
        }
        Map<String, Node> more = new HashMap<>(nodes);
        more.put(name, node);
        return new ClusterMap(more, indexOfSlot, partitions, coordinators, replicas, lineage);
    }

    /// {@return a map in which the node coordinates a partition}
    ClusterMap withCoordinator(int partition, Node node) {
        for (int index = 0; index < partitions.length; index++) {
            if (partitions[index] == partition) {
                return withCoordinatorAt(index, node);
            }
        }
        return this;
    }

    /// {@return a map in which the node coordinates the partition of a slot}
    ClusterMap withCoordinatorOfSlot(int slot, Node node) {
        return withCoordinatorAt(indexOfSlot[slot], node);
    }

    /// {@return a map in which the node does not coordinate the partition of a slot}
    ClusterMap withoutCoordinatorOfSlot(int slot, Node node) {
        int index = indexOfSlot[slot];
        return coordinators[index] == node ? withCoordinatorAt(index, null) : this;
    }

    private ClusterMap withCoordinatorAt(int index, @Nullable Node node) {
        if (coordinators[index] == node) {
            return this;
        }
        @Nullable Node[] changed = coordinators.clone();
        changed[index] = node;
        return new ClusterMap(nodes, indexOfSlot, partitions, changed, replicas, lineage);
    }

    /// {@return a map in which the node coordinates nothing}
    ClusterMap withoutCoordinator(Node node) {
        @Nullable Node[] changed = coordinators.clone();
        for (int index = 0; index < changed.length; index++) {
            if (changed[index] == node) {
                changed[index] = null;
            }
        }
        return new ClusterMap(nodes, indexOfSlot, partitions, changed, replicas, lineage);
    }

    /// {@return the node with a name; null if it is unknown}
    @Nullable Node node(String name) {
        return nodes.get(name);
    }

    /// {@return whether the partition of each slot is known}
    boolean hasPartitions() {
        return partitions.length > 0;
    }

    /// {@return the numbers of all partitions, ended or not; empty while they are unknown}
    public SortedSet<Integer> partitions() {
        return lineage.partitions();
    }

    /// {@return the splits and merges}
    public Lineage lineage() {
        return lineage;
    }

    boolean contains(int partition) {
        return lineage.parents().containsKey(partition);
    }

    /// {@return a test for the partitions that may have events of a slot} These are its partition,
    /// the ancestors of that, and all that this map does not know.
    IntPredicate mayHold(int slot) {
        Integer current = partitionOf(slot);
        if (current == null) {
            return any -> true;
        }
        Set<Integer> ancestors = lineage.ancestorsOf(List.of(current));
        return each -> each == current || ancestors.contains(each) || !contains(each);
    }

    /// {@return the partition of a slot; null if it is unknown}
    public @Nullable Integer partitionOf(int slot) {
        return hasPartitions() ? partitions[indexOfSlot[slot]] : null;
    }

    /// {@return the coordinator of a slot's partition; null if it is unknown}
    @Nullable Node coordinatorOf(int slot) {
        return coordinators[indexOfSlot[slot]];
    }

    /// {@return the node that coordinates more than half of the partitions; null if none is known
    /// to}
    @Nullable Node mainCoordinator() {
        Map<Node, Integer> counts = new HashMap<>();
        for (Node node : coordinators) {
            if (node != null && 2 * counts.merge(node, 1, Integer::sum) > coordinators.length) {
                return node;
            }
        }
        return null;
    }

    /// {@return whether no node holds all partitions}
    boolean needsSeveralNodes() {
        return needsSeveralNodes;
    }

    /// {@return the nodes that hold a partition; empty if they are unknown}
    List<Node> replicasOf(int partition) {
        return replicas.getOrDefault(partition, List.of());
    }
}
