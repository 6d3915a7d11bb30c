package io.ridgeline.runtime.shard;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The partitions of a bucket as the rest of the node sees them. It applies layouts and the shard's
/// reports to them. Used on the shard's thread, or before the start.
final class BucketPartitions {

    private final Map<PartitionId, Partition> partitions = new HashMap<>();

    /// The partitions that have changed in this turn.
    private final List<Partition> published = new ArrayList<>();

    /// The children that have begun in this turn.
    private final List<Partition> begun = new ArrayList<>();

    private BiConsumer<Partition, Lineage> childListener = (_, _) -> {};
    private @Nullable ClusterLayout layout;
    private boolean hasClosed;

    /// The version of the layout for the shard. It rises even if a recovery has lost versions.
    private long layoutVersion;

    /// {@return the partitions by number; the map grows with splits and merges}
    Map<PartitionId, Partition> byId() {
        return partitions;
    }

    void setChildListener(BiConsumer<Partition, Lineage> only) {
        childListener = only;
    }

    /// Passes a layout to the shard, and updates the routing hints.
    void place(ClusterLayout next, Shard shard, long now) {
        if (next.isNewerThan(layout)) {
            layout = next;
            layoutVersion = Math.max(layoutVersion + 1, next.version());
            addChildren(next.lineage());
        } else if (!next.equals(layout)) {
            return;
        }
        SortedMap<PartitionId, List<NodeId>> nodes = new TreeMap<>(next.placements());
        nodes.keySet().retainAll(partitions.keySet());
        partitions.forEach(
                (id, partition) -> partition.place(next.nodesOf(id), shard.remoteCoordinator(id)));
        shard.onPreferredNodes(next.preferredNodes(), now);
        shard.onLayout(layoutVersion, nodes, next.lineage(), now);
    }

    private void addChildren(Lineage lineage) {
        for (PartitionId id : lineage.partitions()) {
            List<Partition> parents =
                    lineage.parentsOf(id).stream()
                            .flatMap(parent -> Stream.ofNullable(partitions.get(parent)))
                            .toList();
            if (!parents.isEmpty() && !partitions.containsKey(id)) {
                Partition child = Partition.childOf(parents, id, lineage.slotsOf(id));
                partitions.put(id, child);
                childListener.accept(child, lineage);
            }
        }
    }

    void onPublished(PartitionId id, PartitionView state) {
        Partition partition = partitions.get(id);
        if (partition != null) {
            partition.publish(state);
            published.add(partition);
        }
    }

    void onClosed(ClosedTime closed) {
        Partition partition = partitions.get(closed.partition());
        hasClosed |= partition != null && partition.onClosed(closed);
    }

    /// {@return whether a later time was closed since the last call}
    boolean takeHasClosed() {
        boolean had = hasClosed;
        hasClosed = false;
        return had;
    }

    void onEvent(EngineEvent event) {
        Partition partition = partitions.get(event.partition());
        if (partition == null) {
            return;
        }
        if (event instanceof EngineEvent.Forwarded forwarded && !partition.isLocal()) {
            partition.onForwarded(forwarded.to());
        } else if (event instanceof EngineEvent.LockOverdue overdue) {
            partition.onLockOverdue(overdue.lock());
        } else if (event instanceof EngineEvent.TimerSet timer) {
            partition.onTimerSet(timer.lastSequence());
        } else if (event instanceof EngineEvent.KeyedStreamBegun keyed) {
            partition.onKeyedStream(keyed.stream());
        } else if (event instanceof EngineEvent.Begun) {
            begun.add(partition);
        } else if (event instanceof EngineEvent.BecameBlank
                && partition.published().watermark().index() > 0) {
            partition.onDeleting();
        } else if (event instanceof EngineEvent.ReplicaRemoved) {
            partition.onRemoved();
            published.add(partition);
        }
    }

    /// {@return whether a child has begun in this turn}
    boolean hasNewChild() {
        return !begun.isEmpty();
    }

    /// Tells the readers of the changes in this turn.
    void finishTurn(Shard shard, boolean storageFailed) {
        for (int i = 0; i < published.size(); i++) {
            announce(published.get(i), shard, storageFailed);
        }
        published.clear();
        if (!begun.isEmpty()) {
            // Readers move on to a child as soon as it has begun, so its state comes first.
            begun.forEach(Partition::onBegun);
            begun.forEach(child -> child.parents().forEach(Partition::notifyListeners));
            begun.clear();
        }
    }

    private void announce(Partition partition, Shard shard, boolean storageFailed) {
        if (partition.published().role() != Role.NONE) {
            // Before the first layout, only a deleted or drained replica counts as a learner.
            if (layout != null || partition.isLearner() || !partition.published().readable()) {
                partition.setLearner(!shard.isMember(partition.id()));
            }
            LogReader reader =
                    partition.isLocal() || storageFailed ? null : shard.reader(partition.id());
            if (reader != null) {
                partition.onOpened(reader);
            }
        }
        partition.notifyListeners();
    }
}
