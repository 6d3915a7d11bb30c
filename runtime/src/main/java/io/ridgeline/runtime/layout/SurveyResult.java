package io.ridgeline.runtime.layout;

import io.ridgeline.api.v1.Layout;
import io.ridgeline.api.v1.LayoutNode;
import io.ridgeline.api.v1.PlacedPartition;
import io.ridgeline.api.v1.ReplicaMove;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.ClusterRecord;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The replicas that exist, and their distance from a layout.
final class SurveyResult {
    private final Set<NodeId> asked;
    private final Set<NodeId> late;
    private final Set<NodeId> cleaning;
    private final Map<PartitionId, List<ReplicaReport>> reports;

    /// @param asked the nodes that are connected
    /// @param late those of them that did not answer in time
    /// @param cleaning those without replicas that are still destroying their removed logs
    SurveyResult(
            Set<NodeId> asked,
            Set<NodeId> late,
            Set<NodeId> cleaning,
            List<ReplicaReport> reports) {
        this.cleaning = cleaning;
        this.asked = asked;
        this.late = late;
        this.reports = reports.stream().collect(Collectors.groupingBy(ReplicaReport::partition));
    }

    private Stream<ReplicaReport> of(PartitionId partition) {
        return reports.getOrDefault(partition, List.of()).stream();
    }

    private Optional<ReplicaReport> of(PartitionId partition, NodeId node) {
        return of(partition).filter(report -> report.node().equals(node)).findFirst();
    }

    private Optional<ReplicaReport> coordinator(PartitionId partition) {
        return of(partition)
                .filter(report -> report.coordinatedEpoch() > 0)
                .max(Comparator.comparingLong(ReplicaReport::coordinatedEpoch));
    }

    /// {@return the version of a log; 0 if no node has reported one}
    int logVersion(PartitionId partition) {
        return of(partition).mapToInt(ReplicaReport::logVersion).max().orElse(0);
    }

    /// {@return the moves that lead from one layout to another}
    List<ReplicaMove> moves(ClusterLayout before, ClusterLayout after) {
        List<ReplicaMove> moves = new ArrayList<>();
        after.placements()
                .forEach((partition, nodes) -> {
                    List<NodeId> old = before.nodesOf(partition);
                    // A new child has nothing to copy.
                    if (!old.isEmpty()) {
                        moves.addAll(pair(partition, without(old, nodes), without(nodes, old)));
                    }
                });
        return moves;
    }

    private static List<NodeId> without(List<NodeId> nodes, List<NodeId> others) {
        return nodes.stream().filter(node -> !others.contains(node)).distinct().toList();
    }

    private List<ReplicaMove> pair(PartitionId partition, List<NodeId> from, List<NodeId> to) {
        List<ReplicaMove> moves = new ArrayList<>();
        for (int i = 0; i < Math.max(from.size(), to.size()); i++) {
            ReplicaMove.Builder move = ReplicaMove.newBuilder().setPartition(partition.value());
            if (i < from.size()) {
                move.setFrom(from.get(i).name());
            }
            if (i < to.size()) {
                move.setTo(to.get(i).name()).setBytes(missingBytes(partition, to.get(i)));
            }
            moves.add(move.build());
        }
        return moves;
    }

    private long missingBytes(PartitionId partition, NodeId node) {
        long copied = of(partition, node).map(ReplicaReport::entries).orElse(0L);
        return coordinator(partition)
                .map(log -> Math.max(0, log.entries() - copied) * log.entryBytes())
                .orElse(0L);
    }

    /// A move is complete once the new replica votes, and the old one is deleted or its node is
    /// down. A node that is down or drained is not waited for, unless it is to replace a member.
    private List<ReplicaMove> remainingMoves(ReplicaReport coordinator, List<NodeId> placed) {
        PartitionId partition = coordinator.partition();
        List<NodeId> members = coordinator.members();
        List<NodeId> holders =
                Stream.concat(members.stream(), of(partition).map(ReplicaReport::node)).toList();
        List<NodeId> joining = new ArrayList<>();
        for (NodeId node : placed) {
            boolean isAvailable = asked.contains(node) && !coordinator.drained().contains(node);
            boolean isMissing =
                    members.contains(node)
                            ? of(partition, node).filter(report -> !report.voter()).isPresent()
                            : isAvailable || !placed.containsAll(members);
            if (isMissing) {
                joining.add(node);
            }
        }
        return pair(partition, without(holders, placed), joining);
    }

    /// {@return a layout with its progress}
    ///
    /// @param copyRate the bytes per second that a node receives for new replicas
    Layout describe(ClusterLayout layout, ClusterRecord record, long copyRate) {
        Layout.Builder message =
                Layout.newBuilder()
                        .setVersion(layout.version())
                        .setPreferredZone(layout.preferredZone());
        layout.zones()
                .forEach((node, zone) ->
                        message.addNodes(
                                LayoutNode.newBuilder()
                                        .setNode(node.name())
                                        .setZone(zone)
                                        .setResponds(
                                                asked.contains(node) && !late.contains(node))));
        boolean isKnown = late.isEmpty();
        for (PartitionId partition : layout.placements().keySet()) {
            List<NodeId> nodes = layout.nodesOf(partition);
            PlacedPartition.Builder placed =
                    message.addPartitionsBuilder()
                            .setPartition(partition.value())
                            .addAllNodes(names(nodes))
                            .addAllParents(numbers(layout.lineage().parentsOf(partition)))
                            .addAllChildren(numbers(layout.lineage().childrenOf(partition)))
                            .setPlanned(isPlanned(layout, partition))
                            .setBucket(layout.bucketOf(partition, record));
            ReplicaReport coordinator = coordinator(partition).orElse(null);
            if (coordinator != null) {
                placed.setCoordinator(coordinator.node().name())
                        .addAllMembers(names(coordinator.members()));
                message.addAllRemainingMoves(remainingMoves(coordinator, nodes));
            } else if (layout.version() > 0) {
                isKnown = false;
            }
        }
        return message.setSettled(
                        isKnown && cleaning.isEmpty() && message.getRemainingMovesCount() == 0)
                .setRemainingMillis(copyMillis(message.getRemainingMovesList(), copyRate))
                .build();
    }

    /// A child has no log before its parents have ended. Its own children show that it had one.
    private boolean isPlanned(ClusterLayout layout, PartitionId partition) {
        return !layout.lineage().parentsOf(partition).isEmpty()
                && !layout.isParent(partition)
                && logVersion(partition) == 0;
    }

    private static List<Integer> numbers(List<PartitionId> partitions) {
        return partitions.stream().map(PartitionId::value).toList();
    }

    private static List<String> names(List<NodeId> nodes) {
        return nodes.stream().map(NodeId::name).toList();
    }

    /// {@return the time that the node with the most bytes to receive needs}
    static long copyMillis(List<ReplicaMove> moves, long copyRate) {
        Map<String, Long> received = new HashMap<>();
        moves.forEach(move -> received.merge(move.getTo(), move.getBytes(), Long::sum));
        return Math.ceilDiv(1_000 * received.values().stream().reduce(0L, Math::max), copyRate);
    }
}
