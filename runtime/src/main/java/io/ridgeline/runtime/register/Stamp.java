package io.ridgeline.runtime.register;

import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/// The metadata of a record in a [Register]: the losses that were known and accepted when it was
/// written.
///
/// Its form is: the id of the cluster; u8 1 if damaged; varint time; a varint count, and that many
/// pairs of varints for a partition and its history.
///
/// @param histories by partition; before the first split or merge, those that are 0 are left out
/// @param isDamaged whether the record was derived from a state that may have lacked a record
/// @param acceptedMicros the time of an operator's last acceptance, since 1970; 0 if it plays no
///   part
public record Stamp(
        UUID cluster,
        SortedMap<PartitionId, Integer> histories,
        boolean isDamaged,
        long acceptedMicros) {
    /// Accepts no loss.
    public static final Stamp NONE =
            new Stamp(new UUID(0, 0), Collections.emptySortedMap(), false, 0);

    /// A partition that may have lost acknowledged writes.
    ///
    /// @param isRecovery true for a last-resort recovery, false for damage without another replica
    public record Loss(PartitionId partition, boolean isRecovery) {}

    /// {@return a stamp that accepts all losses of some partitions so far}
    public static Stamp accepting(UUID cluster, Collection<Partition> partitions, long micros) {
        SortedMap<PartitionId, Integer> histories = new TreeMap<>();
        partitions.forEach(each -> histories.put(each.id(), each.published().history()));
        if (partitions.stream().allMatch(each -> each.published().end() == null)) {
            histories.values().removeIf(history -> history == 0);
        }
        return new Stamp(cluster, histories, false, micros);
    }

    public Stamp withDamage(boolean damaged) {
        return new Stamp(cluster, histories, damaged, acceptedMicros);
    }

    /// {@return the losses that it does not accept}
    ///
    /// @param partitions each after its ancestors
    public List<Loss> lossesIn(PartitionTable table, Collection<Partition> partitions) {
        List<Loss> losses = new ArrayList<>();
        Map<PartitionId, Integer> accepted =
                table.clusterId().equals(cluster) ? histories : Map.of();
        Map<PartitionId, Partition> seen = new HashMap<>();
        for (Partition partition : partitions) {
            PartitionView state = partition.published();
            // A child begins in the highest history of its parents.
            int inherited =
                    table.lineage().parentsOf(partition.id()).stream()
                            .flatMap(id ->
                                    Stream.ofNullable(
                                            seen.containsKey(id) ? seen.get(id) : table.get(id)))
                            .mapToInt(parent -> parent.published().history())
                            .max()
                            .orElse(0);
            int lost = state.historyOfLastLoss();
            if (lost > accepted.getOrDefault(partition.id(), inherited)) {
                losses.add(
                        new Loss(
                                partition.id(),
                                state.forks().stream()
                                        .anyMatch(fork -> fork.newHistory() == lost)));
            }
            seen.put(partition.id(), partition);
        }
        return losses;
    }

    ByteBuffer encode() {
        ByteWriter out = new ByteWriter(32);
        out.uuid(cluster);
        out.u8(isDamaged ? 1 : 0);
        out.varint(acceptedMicros);
        out.varint(histories.size());
        histories.forEach((partition, history) -> {
            out.varint(partition.value());
            out.varint(history);
        });
        return out.finish();
    }

    static Stamp decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        UUID cluster = in.uuid();
        boolean isDamaged = in.flag();
        long acceptedMicros = in.size();
        SortedMap<PartitionId, Integer> histories = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            histories.put(new PartitionId(in.small()), in.small());
        }
        return new Stamp(cluster, histories, isDamaged, acceptedMicros);
    }
}
