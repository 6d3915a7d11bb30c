package io.ridgeline.admin;

import io.ridgeline.api.v1.Layout;
import io.ridgeline.api.v1.ReplicaMove;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The layout of a cluster, which says which nodes should hold each partition, and the progress of
/// the moves towards it.
///
/// @param version the version of the layout; 0 until the first change
/// @param nodes the nodes that may hold partitions, sorted by name
/// @param partitions sorted by number, with [#SYSTEM_PARTITION] last
/// @param remainingMoves the moves that are not complete, in the partitions that have a coordinator
/// @param remainingTime the estimated time to copy their bytes
/// @param settled whether all moves, splits and merges are known to be complete, so that removed
///   nodes can be stopped
/// @param preferredZone the zone whose nodes should coordinate; empty if none is preferred
public record LayoutStatus(
        long version,
        List<Node> nodes,
        List<Partition> partitions,
        List<Move> remainingMoves,
        Duration remainingTime,
        boolean settled,
        String preferredZone) {
    /// The partition that stores the layout: 2147483648 as an unsigned number.
    public static final int SYSTEM_PARTITION = Integer.MIN_VALUE;

    /// Creates a status with unmodifiable copies of the lists.
    public LayoutStatus {
        nodes = List.copyOf(nodes);
        partitions = List.copyOf(partitions);
        remainingMoves = List.copyOf(remainingMoves);
    }

    /// {@return the partition with a number; empty if there is none}
    public Optional<Partition> partition(int number) {
        return partitions.stream().filter(each -> each.partition() == number).findFirst();
    }

    /// {@return whether a partition has ended in a split or merge, so that its children take the
    /// writes}
    public boolean hasEnded(Partition parent) {
        return parent.children().stream()
                .flatMap(child -> partition(child).stream())
                .anyMatch(child -> !child.planned());
    }

    /// A node that may hold partitions.
    ///
    /// @param node its name
    /// @param zone empty if it has none
    /// @param responds whether it has reported the state of its replicas
    public record Node(String node, String zone, boolean responds) {}

    /// The placement of a partition on nodes, and its parents and children.
    ///
    /// @param partition its number
    /// @param nodes the nodes that should hold it, the preferred coordinator first
    /// @param coordinator the node that coordinates it now; empty if none is known
    /// @param members the nodes that count towards its quorums now; empty without a coordinator
    /// @param parents the partitions whose keys it continues, or will continue
    /// @param children the partitions that continue its keys, or will continue them
    /// @param planned whether it waits for its parents to end, which take the writes until then
    /// @param bucket its bucket; only partitions of the same bucket can be merged
    public record Partition(
            int partition,
            List<String> nodes,
            String coordinator,
            List<String> members,
            List<Integer> parents,
            List<Integer> children,
            boolean planned,
            int bucket) {
        /// Creates a partition with unmodifiable copies of the lists.
        public Partition {
            nodes = List.copyOf(nodes);
            members = List.copyOf(members);
            parents = List.copyOf(parents);
            children = List.copyOf(children);
        }
    }

    /// The move of a replica from one node to another.
    ///
    /// @param partition the number of its partition
    /// @param from the node that deletes its copy; empty if none does
    /// @param to the node that gets a copy; empty if none does
    /// @param bytes the estimated number of bytes to copy
    public record Move(int partition, String from, String to, long bytes) {
        static Move of(ReplicaMove move) {
            return new Move(move.getPartition(), move.getFrom(), move.getTo(), move.getBytes());
        }
    }

    static LayoutStatus of(Layout message) {
        return new LayoutStatus(
                message.getVersion(),
                message.getNodesList().stream()
                        .map(it -> new Node(it.getNode(), it.getZone(), it.getResponds()))
                        .toList(),
                message.getPartitionsList().stream()
                        .map(it ->
                                new Partition(
                                        it.getPartition(),
                                        it.getNodesList(),
                                        it.getCoordinator(),
                                        it.getMembersList(),
                                        it.getParentsList(),
                                        it.getChildrenList(),
                                        it.getPlanned(),
                                        it.getBucket()))
                        .toList(),
                message.getRemainingMovesList().stream().map(Move::of).toList(),
                Duration.ofMillis(message.getRemainingMillis()),
                message.getSettled(),
                message.getPreferredZone());
    }
}
