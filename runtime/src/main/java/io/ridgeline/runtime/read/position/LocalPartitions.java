package io.ridgeline.runtime.read.position;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Slots;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds the partitions of a read, and checks that this node can serve them. All methods throw
/// [RefusedException] if it cannot. Thread-safe.
public final class LocalPartitions {
    private final NodeContext context;
    private final Replicas replicas;

    /// The replicas that a call may read.
    public interface Replicas {
        /// Only those of this node.
        Replicas HERE =
                new Replicas() {
                    @Override
                    public Partition of(Partition local) {
                        return local;
                    }

                    @Override
                    public void prepare(Collection<Partition> partitions) {}
                };

        /// {@return the call's view of a partition, always the same}
        Partition of(Partition local);

        /// Makes views readable if possible. May block on other nodes.
        void prepare(Collection<Partition> partitions);
    }

    /// Finds only the replicas of this node.
    public LocalPartitions(NodeContext context) {
        this(context, Replicas.HERE);
    }

    /// Finds the given replicas, which then count as local.
    public LocalPartitions(NodeContext context, Replicas replicas) {
        this.context = context;
        this.replicas = replicas;
    }

    /// {@return a partition of clients; null if there is none with this number}
    public @Nullable Partition find(PartitionId id) {
        Partition partition = table().get(id);
        return partition == null ? null : replicas.of(partition);
    }

    /// {@return all partitions, unless the node is starting or stopping}
    public PartitionTable table() {
        context.requireNotStopping();
        return context.partitions();
    }

    /// {@return a partition of clients}
    public Partition partition(int number) {
        PartitionId id = new PartitionId(number);
        Partition partition = find(id);
        if (partition == null) {
            throw new RefusedException(PartitionRefusals.unknown(id));
        }
        return partition;
    }

    /// {@return the partitions that have had a key, oldest first, readable or not}
    public List<Partition> allOfKey(String partitionKey) {
        List<Partition> all = table().allOfSlot(Slots.slotOf(partitionKey));
        all.replaceAll(replicas::of);
        return all;
    }

    /// {@return all partitions that have begun, sorted, readable or not} Does not block.
    public List<Partition> all() {
        return table().all().stream().map(replicas::of).toList();
    }

    /// {@return whether a partition is read from the replica of another node}
    public boolean isFetched(Partition partition) {
        Partition local = table().get(partition.id());
        return local != null && !local.servesReads() && partition.servesReads();
    }

    /// {@return the partitions of a key, which must be readable here}
    public KeyPartitions localPartitionsOfKey(String partitionKey) {
        if (partitionKey.isEmpty()) {
            throw RefusedException.invalid("partition_key", "is empty");
        }
        KeyPartitions ofKey = new KeyPartitions(allOfKey(partitionKey));
        requireLocal(ofKey.owner());
        for (Partition ancestor : ofKey.ancestors()) {
            lastSequenceOfEnded(requireReadable(ancestor));
        }
        return ofKey;
    }

    /// {@return the given partition, which must be readable here}
    public Partition requireReadable(Partition partition) {
        ConfirmedLog.readableState(requireLocal(partition));
        return partition;
    }

    /// {@return the partitions with the given numbers, sorted and without duplicates; all
    /// partitions if the list is empty}
    public Collection<Partition> partitions(List<Integer> numbers) {
        List<Partition> selected =
                numbers.isEmpty()
                        ? all()
                        : numbers.stream()
                                .distinct()
                                .map(this::partition)
                                .sorted(Comparator.comparing(Partition::id))
                                .toList();
        replicas.prepare(selected);
        return selected;
    }

    /// {@return the [#partitions] with the given numbers, which must have a replica here}
    public Collection<Partition> localPartitions(List<Integer> numbers) {
        Collection<Partition> selected = partitions(numbers);
        selected.forEach(this::requireLocal);
        return selected;
    }

    /// {@return the given partition}
    ///
    /// @throws RefusedException if this node has no replica of it, or if it is being restored
    public Partition requireLocal(Partition partition) {
        replicas.prepare(List.of(partition));
        if (!partition.hasBegun()) {
            throw new RefusedException(ReadRefusals.planned(partition.id()));
        } else if (!partition.servesReads()) {
            Refusal refusal =
                    PartitionRefusals.notReplica(
                            partition.id(), partition.replicas(), context.addresses());
            throw new RefusedException(
                    replicas.equals(Replicas.HERE) ? refusal : refusal.with("unreachable", true));
        } else if (partition.published().isRestoring()) {
            throw new RefusedException(ReadRefusals.restoring(partition.id()));
        }
        return partition;
    }

    /// {@return the last sequence of a parent, whose end this node must know}
    public static long lastSequenceOfEnded(Partition parent) {
        PartitionEnd end = parent.published().end();
        if (end == null) {
            throw new RefusedException(PartitionRefusals.unreadable(parent.id()));
        }
        return end.lastSequence();
    }
}
