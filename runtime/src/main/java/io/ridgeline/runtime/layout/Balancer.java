package io.ridgeline.runtime.layout;

import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Places replicas and coordinators: over as many zones as possible first, then in equal numbers,
/// with few moves. Pure functions from one layout to the next.
///
/// The system partition has almost no data or load, so it is not counted. Parents follow their
/// children. With a preferred zone, every partition has a replica there, which coordinates it.
final class Balancer {
    private final ClusterLayout before;
    private final List<PartitionId> partitions;
    private final SortedMap<PartitionId, List<NodeId>> placements = new TreeMap<>();
    private final SortedMap<NodeId, Integer> replicaCounts = new TreeMap<>();

    /// The index of the partition that is tried first. It rotates, so that the moves affect
    /// different partitions.
    private int nextPartition;

    /// A replica, or the role of the coordinator, goes to another node.
    private record Step(PartitionId partition, NodeId from, NodeId to) {}

    private Balancer(ClusterLayout before) {
        this.before = before;

        before.placements()
                .forEach((partition, nodes) -> {
                    List<NodeId> staying = new ArrayList<>(nodes);
                    staying.retainAll(before.nodes());
                    placements.put(partition, staying);
                });
        placements.keySet().removeIf(before::isParent);
        partitions = placements.keySet().stream().filter(id -> !id.isSystem()).toList();
        before.nodes().forEach(node -> replicaCounts.put(node, 0));
        partitions.forEach(id -> nodesOf(id).forEach(node -> count(id, node, 1)));
    }

    /// {@return a layout in which every partition has all its replicas on nodes of the layout} No
    /// replica moves between these nodes.
    ///
    /// @param layout its placements may be incomplete, or name nodes that it does not contain
    static ClusterLayout complete(ClusterLayout layout) {
        Balancer balancer = new Balancer(layout);
        balancer.addMissingReplicas();
        return balancer.withEvenCoordinators();
    }

    /// {@return a [complete][#complete] layout that is as even as the zones allow}
    static ClusterLayout balance(ClusterLayout layout) {
        Balancer balancer = new Balancer(layout);
        balancer.addMissingReplicas();
        balancer.removeSurplusSystemReplicas();
        balancer.placements.keySet().forEach(balancer::spreadOverZones);
        balancer.placements.keySet().forEach(balancer::reachPreferredZone);
        balancer.levelNewReplicas();
        balancer.level(balancer.replicaCounts, balancer::keepsZones, balancer::move);
        return balancer.withEvenCoordinators();
    }

    private List<NodeId> nodesOf(PartitionId partition) {
        return Objects.requireNonNull(placements.get(partition));
    }

    private void count(PartitionId partition, NodeId node, int change) {
        if (!partition.isSystem()) {
            replicaCounts.merge(node, change, Integer::sum);
        }
    }

    private boolean shareZone(NodeId node, NodeId other) {
        return Objects.equals(before.zones().get(node), before.zones().get(other));
    }

    /// {@return the number of replicas of a partition in the zone of a node}
    private long inZone(PartitionId partition, NodeId node) {
        return nodesOf(partition).stream().filter(other -> shareZone(node, other)).count();
    }

    /// {@return an order of nodes in which the best one for a further replica comes first}
    private Comparator<NodeId> byLoad(PartitionId partition) {
        return Comparator.<NodeId>comparingLong(node -> inZone(partition, node))
                .thenComparing(node -> !before.isPreferred(node) || inZone(partition, node) > 0)
                .thenComparingInt(node -> replicaCounts.getOrDefault(node, 0));
    }

    private Optional<NodeId> bestTarget(PartitionId partition) {
        return before.nodes().stream()
                .filter(node -> !nodesOf(partition).contains(node))
                .min(byLoad(partition));
    }

    private void addMissingReplicas() {
        int system = before.systemReplicas();
        placements.forEach((partition, nodes) -> {
            while (nodes.size() < (partition.isSystem() ? system : before.replicas())) {
                NodeId target = bestTarget(partition).orElseThrow();
                nodes.add(target);
                count(partition, target, 1);
            }
        });
        levelNewReplicas();
    }

    private void removeSurplusSystemReplicas() {
        List<NodeId> nodes = nodesOf(ClusterLayout.SYSTEM);
        while (nodes.size() > before.systemReplicas()) {
            nodes.remove(Collections.max(nodes.reversed(), byLoad(ClusterLayout.SYSTEM)));
        }
    }

    /// With more zones than replicas, a partition may have none there.
    private void reachPreferredZone(PartitionId partition) {
        NodeId to = bestTarget(partition).filter(before::isPreferred).orElse(null);
        if (to != null && inZone(partition, to) == 0) {
            take(new Step(partition, Collections.max(nodesOf(partition), byLoad(partition)), to));
        }
    }

    private void take(Step step) {
        move(step);
        count(step.partition(), step.from(), -1);
        count(step.partition(), step.to(), 1);
    }

    /// Replicas that must be copied anyway can go to another node at no cost.
    private void levelNewReplicas() {
        level(
                replicaCounts,
                step -> !before.nodesOf(step.partition()).contains(step.from()) && keepsZones(step),
                this::move);
    }

    private void spreadOverZones(PartitionId partition) {
        while (true) {
            NodeId from = Collections.max(nodesOf(partition), byLoad(partition));
            NodeId to = bestTarget(partition).orElse(from);
            if (inZone(partition, from) - inZone(partition, to) < 2) {
                return;
            }
            take(new Step(partition, from, to));
        }
    }

    private boolean keepsZones(Step step) {
        PartitionId partition = step.partition();
        long stayingMin = before.isPreferred(step.from()) ? 1 : 0;
        return !nodesOf(partition).contains(step.to())
                && (shareZone(step.from(), step.to())
                        || inZone(partition, step.from())
                                > Math.max(stayingMin, inZone(partition, step.to())));
    }

    private void move(Step step) {
        Collections.replaceAll(nodesOf(step.partition()), step.from(), step.to());
    }

    private ClusterLayout withEvenCoordinators() {
        placements.values().forEach(this::putPreferredFirst);
        SortedMap<NodeId, Integer> counts = new TreeMap<>();
        before.nodes().forEach(node -> counts.put(node, 0));
        partitions.forEach(id -> counts.merge(nodesOf(id).getFirst(), 1, Integer::sum));
        level(
                counts,
                step -> {
                    List<NodeId> nodes = nodesOf(step.partition());
                    return nodes.getFirst().equals(step.from())
                            && nodes.contains(step.to())
                            && before.isPreferred(step.from()) == before.isPreferred(step.to());
                },
                step -> {
                    List<NodeId> nodes = nodesOf(step.partition());
                    Collections.swap(nodes, 0, nodes.indexOf(step.to()));
                });
        return before.withPlacements(placements);
    }

    private void putPreferredFirst(List<NodeId> nodes) {
        nodes.stream()
                .filter(before::isPreferred)
                .findFirst()
                .ifPresent(node -> Collections.swap(nodes, 0, nodes.indexOf(node)));
    }

    /// Takes steps along augmenting paths, until none leads from a node to one whose count is lower
    /// by two or more.
    private void level(
            SortedMap<NodeId, Integer> counts, Predicate<Step> isAllowed, Consumer<Step> take) {
        // Searching for nodes that cannot be reached is slow, so they are remembered. Steps can
        // open new paths, so the last search starts afresh.
        Map<NodeId, Set<NodeId>> unreachable = new HashMap<>();
        boolean isFresh = true;
        while (true) {
            List<Step> path =
                    counts.entrySet().stream()
                            .sorted(Map.Entry.<NodeId, Integer>comparingByValue().reversed())
                            .map(Map.Entry::getKey)
                            .map(node -> path(node, counts, isAllowed, unreachable))
                            .filter(found -> !found.isEmpty())
                            .findFirst()
                            .orElse(List.of());
            if (path.isEmpty() && isFresh) {
                return;
            }
            isFresh = path.isEmpty();
            if (isFresh) {
                unreachable.clear();
            }
            for (Step step : path) {
                take.accept(step);
                counts.merge(step.from(), -1, Integer::sum);
                counts.merge(step.to(), 1, Integer::sum);
                nextPartition = Collections.binarySearch(partitions, step.partition()) + 1;
            }
        }
    }

    /// {@return a shortest path to the node with the lowest count that can be reached; empty if
    /// that would not make the counts more even}
    private List<Step> path(
            NodeId start,
            SortedMap<NodeId, Integer> counts,
            Predicate<Step> isAllowed,
            Map<NodeId, Set<NodeId>> unreachable) {
        Set<NodeId> unreached = new TreeSet<>(counts.keySet());
        unreached.removeAll(unreachable.getOrDefault(start, Set.of()));
        int lowest =
                unreached.stream().mapToInt(node -> counts.getOrDefault(node, 0)).min().orElse(0);
        int bestCount = counts.getOrDefault(start, 0) - 1;
        NodeId best = start;
        Map<NodeId, Step> via = new HashMap<>();
        unreached.remove(start);
        Queue<NodeId> queue = new ArrayDeque<>(List.of(start));
        while (!queue.isEmpty()) {
            NodeId from = queue.remove();
            for (int i = 0; i < partitions.size() && bestCount > lowest; i++) {
                PartitionId partition = partitions.get((nextPartition + i) % partitions.size());
                if (!nodesOf(partition).contains(from)) {
                    continue;
                }
                for (NodeId to : List.copyOf(unreached)) {
                    Step step = new Step(partition, from, to);
                    if (isAllowed.test(step)) {
                        unreached.remove(to);
                        via.put(to, step);
                        queue.add(to);
                        if (counts.getOrDefault(to, 0) < bestCount) {
                            best = to;
                            bestCount = counts.getOrDefault(to, 0);
                        }
                    }
                }
            }
        }
        if (bestCount > lowest) {
            unreachable.computeIfAbsent(start, _ -> new HashSet<>()).addAll(unreached);
        }
        List<Step> path = new ArrayList<>();
        for (Step step = via.get(best); step != null; step = via.get(step.from())) {
            path.add(step);
        }
        return path;
    }
}
