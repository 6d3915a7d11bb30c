package io.ridgeline.runtime.subscribe;

import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.SubscribeFrame.PartitionEnded;
import io.ridgeline.engine.lineage.ParentsFirstOrder;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.runtime.read.ReadPlan;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.PartitionEnds;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The partitions that a subscription reads, with its progress in each. It moves on from parents to
/// their children (E11). For one thread at a time, unless noted.
final class SubscriptionPlan {
    private final PartitionTable table;
    private final LocalPartitions local;
    private final ReadPlan.Scope scope;
    private final ParentsFirstOrder order;
    private final List<SubscribedPartition> partitions;

    /// The partitions that are being read.
    private final List<SubscribedPartition> active = new ArrayList<>();

    /// The partitions that were read to their end. Of those of a key, only the last one is kept,
    /// until its child begins.
    private final List<SubscribedPartition> finished = new ArrayList<>();

    /// @param first the partitions at the start; of a key, only the one to begin with
    SubscriptionPlan(LocalPartitions local, ReadPlan.Scope scope, List<SubscribedPartition> first) {
        this.table = local.table();
        this.local = local;
        this.scope = scope;
        this.partitions = new CopyOnWriteArrayList<>(first);
        this.order =
                new ParentsFirstOrder(
                        first.stream().map(each -> each.partition().id()).toList(),
                        scope == ReadPlan.Scope.ALL);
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

    /// Finishes the partitions that were read to their end, and begins those that may follow.
    ///
    /// @param onAdded gets each child that was not among the partitions so far
    /// @return the ends that the subscriber must be told
    List<PartitionEnded> advance(Consumer<SubscribedPartition> onAdded) {
        List<PartitionEnded> ends = new ArrayList<>(0);
        do {
            for (PartitionId ready : order.takeReady(table.lineage(), this::hasBegun)) {
                active.add(
                        partitions.stream()
                                .filter(each -> each.partition().id().equals(ready))
                                .findFirst()
                                .orElseGet(() ->
                                        add(
                                                SubscribedPartition.after(
                                                        local.requireReadable(
                                                                Objects.requireNonNull(
                                                                        table.get(ready))),
                                                        null,
                                                        -1),
                                                onAdded)));
            }
            if (scope == ReadPlan.Scope.KEY && active.isEmpty()) {
                followKey(onAdded);
            }
        } while (finishOne(ends));
        return scope == ReadPlan.Scope.KEY ? List.of() : ends;
    }

    private boolean hasBegun(PartitionId id) {
        Partition partition = table.get(id);
        return partition != null && partition.hasBegun();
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

    /// {@return whether a partition was finished}
    private boolean finishOne(List<PartitionEnded> ends) {
        for (int i = 0; i < active.size(); i++) {
            SubscribedPartition each = active.get(i);
            PartitionEnd end = each.reachedEnd();
            if (end != null) {
                finished.add(active.remove(i));
                order.onFinished(each.partition().id(), end);
                ends.add(PartitionEnds.toMessage(each.partition().id(), end));
                return true;
            }
        }
        return false;
    }

    /// {@return whether the subscription has named its partitions, and all of them are finished}
    boolean isDone() {
        return scope != ReadPlan.Scope.KEY && order.isDone();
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
                .setClusterId(Uuids.encode(table.clusterId()))
                .build();
    }

    /// A waiting child is no part of the position, where it would imply the ends of its parents.
    private Stream<SubscribedPartition> started() {
        return Stream.concat(finished.stream(), active.stream());
    }
}
