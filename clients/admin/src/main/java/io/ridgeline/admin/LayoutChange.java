package io.ridgeline.admin;

import io.ridgeline.api.v1.AddNode;
import io.ridgeline.api.v1.Balance;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.MergePartitions;
import io.ridgeline.api.v1.MoveReplica;
import io.ridgeline.api.v1.RemoveNode;
import io.ridgeline.api.v1.ReplaceNode;
import io.ridgeline.api.v1.SplitPartition;
import java.util.List;

/// A change of the layout, which assigns partitions to nodes. Pass it to [Admin#changeLayout] or
/// [Admin#planLayout]. Immutable.
public final class LayoutChange {
    private final ChangeLayoutRequest request;

    private LayoutChange(ChangeLayoutRequest.Builder request) {
        this.request = request.build();
    }

    /// {@return a change that gives new nodes their share of the partitions}
    ///
    /// @param nodes the names of running members of the cluster
    public static LayoutChange add(String... nodes) {
        return new LayoutChange(
                ChangeLayoutRequest.newBuilder()
                        .setAddNode(AddNode.newBuilder().addAllNodes(List.of(nodes))));
    }

    /// {@return a change that moves all replicas of a node to a new one}
    ///
    /// @param node the name of the old node, which may have failed
    /// @param by the name of the new node: a running member that is not in the layout
    public static LayoutChange replace(String node, String by) {
        return new LayoutChange(
                ChangeLayoutRequest.newBuilder()
                        .setReplaceNode(ReplaceNode.newBuilder().setNode(node).setBy(by)));
    }

    /// {@return a change that moves all replicas of some nodes to the others} It is refused with
    /// [io.ridgeline.client.ErrorCode#WOULD_LOSE_REDUNDANCY] if fewer nodes than replicas would be
    /// left.
    ///
    /// @param nodes the names of the nodes, which may have failed
    public static LayoutChange remove(String... nodes) {
        return new LayoutChange(
                ChangeLayoutRequest.newBuilder()
                        .setRemoveNode(RemoveNode.newBuilder().addAllNodes(List.of(nodes))));
    }

    /// {@return a change that spreads replicas and coordinators evenly}
    public static LayoutChange balance() {
        return new LayoutChange(
                ChangeLayoutRequest.newBuilder().setBalance(Balance.getDefaultInstance()));
    }

    /// {@return a balance that keeps the coordinators in one zone, for as long as it is healthy}
    /// Later changes keep this preference.
    ///
    /// @param zone the zone of the applications; empty to prefer none
    public static LayoutChange preferZone(String zone) {
        return new LayoutChange(
                ChangeLayoutRequest.newBuilder()
                        .setBalance(Balance.newBuilder().setPreferredZone(zone)));
    }

    /// {@return a change that moves one replica}
    ///
    /// @param partition the number of its partition
    /// @param from the node that has it
    /// @param to a node of the layout that does not hold the partition
    public static LayoutChange move(int partition, String from, String to) {
        return new LayoutChange(
                ChangeLayoutRequest.newBuilder()
                        .setMoveReplica(
                                MoveReplica.newBuilder()
                                        .setPartition(partition)
                                        .setFrom(from)
                                        .setTo(to)));
    }

    /// {@return a change that splits a partition: it ends the partition, and continues its keys in
    /// two new ones}
    ///
    /// @param partition the number of the parent
    public static LayoutChange split(int partition) {
        return new LayoutChange(
                ChangeLayoutRequest.newBuilder()
                        .setSplitPartition(SplitPartition.newBuilder().setPartition(partition)));
    }

    /// {@return a change that merges two partitions of a bucket: it ends both, and continues their
    /// keys in a new one}
    ///
    /// @param first the parent on whose nodes the child begins
    /// @param second the other parent, which moves there first
    public static LayoutChange merge(int first, int second) {
        return new LayoutChange(
                ChangeLayoutRequest.newBuilder()
                        .setMergePartitions(
                                MergePartitions.newBuilder().setFirst(first).setSecond(second)));
    }

    /// {@return a copy of this split or merge that sets the partition number of its first child} A
    /// restore needs this to recreate the original numbers.
    ///
    /// @param number above all numbers in use; the second child of a split gets the next one
    /// @throws IllegalStateException for other changes
    public LayoutChange firstChild(int number) {
        ChangeLayoutRequest.Builder numbered = request.toBuilder();
        if (request.hasSplitPartition()) {
            numbered.getSplitPartitionBuilder().setFirstChild(number);
        } else if (request.hasMergePartitions()) {
            numbered.getMergePartitionsBuilder().setChild(number);
        } else {
            throw new IllegalStateException("only a split or a merge has children");
        }
        return new LayoutChange(numbered);
    }

    /// {@return a copy of this change that is refused with
    /// [io.ridgeline.client.ErrorCode#COMMAND_REFUSED] unless the layout has the given version} By
    /// default, any version is accepted.
    ///
    /// @param version the version before the change
    public LayoutChange ifVersion(long version) {
        return new LayoutChange(request.toBuilder().setExpectedVersion(version));
    }

    ChangeLayoutRequest request(boolean dryRun) {
        return request.toBuilder().setDryRun(dryRun).build();
    }
}
