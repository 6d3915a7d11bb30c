package io.ridgeline.runtime.subscribe;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.SubscribeFrame.PartitionEnded;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.runtime.read.ReadPlan;
import io.ridgeline.runtime.read.merge.MergeStart;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.PartitionEnds;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.event.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The partitions that a subscription reads, with its progress in each. It moves on from parents to
/// their children (E11). For one thread at a time, unless noted.
final class SubscriptionPlan {
    private final PartitionTable table;
    private final LocalPartitions local;
    private final ReadPlan.Scope scope;
    private final @Nullable MergeStart merge;
    private final List<SubscribedPartition> partitions;

    /// The partitions that the merge has not begun.
    private final Map<Partition, SubscribedPartition> waiting = new HashMap<>();

    /// The partitions that are being read.
    private final List<SubscribedPartition> active = new ArrayList<>();

    /// The partitions that were read to their end. Of those of a key, only the last one is kept,
    /// until its child begins.
    private final List<SubscribedPartition> finished = new ArrayList<>();

    /// @param first the partitions at the start; of a key, only the one to begin with
    /// @param merge null unless they are merged
    SubscriptionPlan(
            LocalPartitions local,
            ReadPlan.Scope scope,
            List<SubscribedPartition> first,
            @Nullable MergeStart merge) {
        this.table = local.table();
        this.local = local;
        this.scope = scope;
        this.partitions = new CopyOnWriteArrayList<>(first);
        this.merge = merge;
        if (merge == null) {
            active.addAll(first);
        } else {
            first.forEach(each -> waiting.put(each.partition(), each));
        }
    }

    ReadPlan.Scope scope() {
        return scope;
    }

    /// {@return all partitions so far, whether they wait, are being read or are finished} The list
    /// grows. Any thread may read it.
    List<SubscribedPartition> partitions() {
        return partitions;
    }

    /// {@return the partitions to read now}
    List<SubscribedPartition> active() {
        return active;
    }

    /// {@return the start of the merge; null unless the subscription has several partitions}
    @Nullable MergeStart merge() {
        return merge;
    }

    /// Finishes the only active partition if it was read to its end, and begins the next one of a
    /// key.
    ///
    /// @param onAdded gets each child
    /// @return the ends that the subscriber must be told
    List<PartitionEnded> advance(Consumer<SubscribedPartition> onAdded) {
        while (true) {
            if (scope == ReadPlan.Scope.KEY && active.isEmpty()) {
                followKey(onAdded);
            }
            PartitionEnd end = active.isEmpty() ? null : active.getFirst().reachedEnd();
            if (end == null) {
                return List.of();
            }
            PartitionEnded ended = finish(active.getFirst(), end);
            if (scope != ReadPlan.Scope.KEY) {
                return List.of(ended);
            }
        }
    }

    /// Begins a partition whose turn has come in the merge.
    ///
    /// @param onAdded gets it if it is a child that was not among the partitions so far
    SubscribedPartition begin(Partition partition, Consumer<SubscribedPartition> onAdded) {
        SubscribedPartition begun = waiting.remove(partition);
        if (begun == null) {
            begun =
                    add(
                            SubscribedPartition.after(local.requireReadable(partition), null, -1),
                            onAdded);
        }
        active.add(begun);
        return begun;
    }

    /// Finishes a partition that was read to its end.
    PartitionEnded finish(SubscribedPartition partition, PartitionEnd end) {
        active.remove(partition);
        finished.add(partition);
        return PartitionEnds.toMessage(partition.partition().id(), end);
    }

    private void followKey(Consumer<SubscribedPartition> onAdded) {
        SubscribedPartition last = finished.getLast();
        Partition child = last.partition().childWith(Slots.slotOf(last.cursor().partitionKey()));
        if (child != null) {
            active.add(add(last.continueIn(local.requireReadable(child)), onAdded));
            finished.clear();
        }
    }

    private SubscribedPartition add(
            SubscribedPartition child, Consumer<SubscribedPartition> onAdded) {
        partitions.add(child);
        onAdded.accept(child);
        return child;
    }

    /// {@return whether the subscription has named its partitions, and all of them are finished}
    boolean isDone() {
        return (scope == ReadPlan.Scope.PARTITION || scope == ReadPlan.Scope.SOME)
                && finished.size() == partitions.size();
    }

    /// {@return whether all events from before the subscription have been read}
    boolean isCaughtUp() {
        return partitions.stream().allMatch(SubscribedPartition::isCaughtUp);
    }

    boolean hasUnreportedProgress() {
        return started().anyMatch(SubscribedPartition::hasUnreportedProgress);
    }

    /// {@return whether events of the stream were omitted since the last one that was sent}
    boolean isAfterGap() {
        return started()
                .anyMatch(each -> each.stream() != null && each.cursor().writer().isAfterGap());
    }

    /// {@return the current position, which counts as reported from now on}
    Position reportPosition() {
        return Position.newBuilder()
                .addAllPartitions(
                        started()
                                .sorted(Comparator.comparing(each -> each.partition().id()))
                                .map(SubscribedPartition::reportPosition)
                                .toList())
                .setClusterId(Ids.encode(table.clusterId()))
                .build();
    }

    /// A waiting child is no part of the position, where it would imply the ends of its parents.
    private Stream<SubscribedPartition> started() {
        return Stream.concat(finished.stream(), active.stream());
    }
}
