package io.ridgeline.runtime.layout;

import static io.ridgeline.runtime.layout.LayoutPlanner.refused;

import io.ridgeline.api.v1.MergePartitions;
import io.ridgeline.api.v1.SplitPartition;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.ClusterRecord;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;

/// Checks a split or merge, and computes the layout that plans it. Has no side effects. Its methods
/// return an equal layout if the change has been made already, and throw [RefusedException] if it
/// is not possible.
///
/// @param logVersions the version of each log; 0 if no node has reported it
record SplitPlanner(
        ClusterLayout layout, ClusterRecord record, ToIntFunction<PartitionId> logVersions) {
    /// Page tokens have room for nine digits.
    private static final int NUMBER_MAX = 999_999_999;

    ClusterLayout split(SplitPartition request) {
        PartitionId parent = existing(request.getPartition());
        if (layout.lineage().childrenOf(parent).size() == 2) {
            return layout;
        }
        Lineage lineage = withParent(layout.lineage(), parent);
        if (lineage.slotsOf(parent).stream().count() < 2) {
            throw refused("partition " + parent + " has a single slot, so it cannot be split");
        }
        PartitionId lower =
                request.hasFirstChild() ? unused("first_child", request.getFirstChild()) : next();
        List<NodeId> nodes = layout.nodesOf(parent);
        // Another node is to coordinate the second child, which spreads the load.
        List<NodeId> rotated = new ArrayList<>(nodes);
        Collections.rotate(rotated, -1);
        return layout.withChildren(
                lineage.splitting(parent, lower),
                Map.of(lower, nodes, new PartitionId(lower.value() + 1), rotated));
    }

    ClusterLayout merge(MergePartitions request) {
        PartitionId first = existing(request.getFirst());
        PartitionId second = existing(request.getSecond());
        if (first.equals(second)) {
            throw RefusedException.invalid("second", "is the same partition as first");
        }
        for (PartitionId child : layout.lineage().childrenOf(first)) {
            if (Set.copyOf(layout.lineage().parentsOf(child)).equals(Set.of(first, second))) {
                return layout;
            }
        }
        Lineage lineage = withParent(withParent(layout.lineage(), first), second);
        requireSameBucket(first, second);
        PartitionId child = request.hasChild() ? unused("child", request.getChild()) : next();
        return layout.withChildren(
                lineage.merging(first, second, child), Map.of(child, layout.nodesOf(first)));
    }

    private PartitionId existing(int number) {
        PartitionId partition = new PartitionId(number);
        if (partition.isSystem()) {
            throw refused("the system partition cannot be split or merged");
        } else if (layout.nodesOf(partition).isEmpty()) {
            throw new RefusedException(PartitionRefusals.unknown(partition));
        }
        return partition;
    }

    /// {@return a lineage that contains a partition which may end}
    private Lineage withParent(Lineage lineage, PartitionId parent) {
        if (layout.isParent(parent)) {
            throw refused(
                    "partition %s continues in %s; name that instead"
                            .formatted(parent, lineage.childrenOf(parent)));
        } else if (lineage.generationOf(parent) >= Lineage.GENERATIONS_MAX) {
            throw refused(
                    "the keys of partition %s have been in %d partitions, which is the maximum; export them into a new cluster to go further"
                            .formatted(parent, Lineage.GENERATIONS_MAX));
        } else if (logVersions.applyAsInt(parent) == 0) {
            throw refused(
                    "no node reports the log of partition %s; start its nodes %s, or wait until 'ridgeline layout' shows that it has begun"
                            .formatted(parent, layout.nodesOf(parent)));
        }

        return lineage.including(
                parent, SlotSet.of(slot -> record.partitionOfSlot(slot).equals(parent)));
    }

    /// One thread runs a bucket, and a child looks up its ancestors on that thread.
    private void requireSameBucket(PartitionId first, PartitionId second) {
        int bucket = layout.bucketOf(first, record);
        if (layout.bucketOf(second, record) != bucket) {
            List<PartitionId> candidates =
                    layout.placements().keySet().stream()
                            .filter(other ->
                                    !other.isSystem()
                                            && !other.equals(first)
                                            && !layout.isParent(other))
                            .filter(other -> layout.bucketOf(other, record) == bucket)
                            .limit(8)
                            .toList();
            throw refused(
                    "partitions %s and %s are in different buckets; %s"
                            .formatted(
                                    first,
                                    second,
                                    candidates.isEmpty()
                                            ? "partition " + first + " is alone in its bucket"
                                            : "merge " + first + " with one of " + candidates));
        }
    }

    private PartitionId next() {
        return unused("partition", highestNumber() + 1);
    }

    private int highestNumber() {
        return layout.placements().headMap(ClusterLayout.SYSTEM).lastKey().value();
    }

    private PartitionId unused(String field, int number) {
        if (number <= highestNumber() || number >= NUMBER_MAX) {
            throw RefusedException.invalid(
                    field,
                    "is %s; use a number above %d and below %d"
                            .formatted(
                                    Integer.toUnsignedString(number), highestNumber(), NUMBER_MAX));
        }
        return new PartitionId(number);
    }
}
