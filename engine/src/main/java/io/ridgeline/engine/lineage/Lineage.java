package io.ridgeline.engine.lineage;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Slots;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The splits and merges of a cluster, whether planned or done. Immutable.
///
/// A *parent* ends, and its *children* continue its slots. A child has a higher number than its
/// parents. A lineage only grows, and the slots of a partition never change (E1).
///
/// Layout: varint number of partitions; for each u32 partition, varint number of parents and each
/// as u32, varint number of slot ranges and each as two varints.
public final class Lineage {
    /// No partition was split or merged.
    public static final Lineage NONE = new Lineage(new TreeMap<>());

    /// The maximum number of partitions that own a slot one after the other. Each adds a lookup to
    /// every append.
    public static final int GENERATIONS_MAX = 8;

    private record Relative(List<PartitionId> parents, SlotSet slots) {}

    private final SortedMap<PartitionId, Relative> relatives;
    private final Map<PartitionId, List<PartitionId>> children = new HashMap<>();

    private Lineage(SortedMap<PartitionId, Relative> relatives) {
        this.relatives = Collections.unmodifiableSortedMap(relatives);
        relatives.forEach((child, relative) ->
                relative.parents.forEach(parent ->
                        children.computeIfAbsent(parent, _ -> new ArrayList<>()).add(child)));
        children.replaceAll((_, list) -> List.copyOf(list));
    }

    /// {@return this lineage with a partition of the founding, so that it can be split or merged}
    /// Nothing changes if it contains the partition.
    public Lineage including(PartitionId partition, SlotSet slots) {
        return contains(partition) ? this : with(partition, List.of(), slots);
    }

    /// {@return this lineage with two children, each with half of the slots of a partition}
    ///
    /// @param lower the child with the lower slots; the other one gets the next number
    public Lineage splitting(PartitionId parent, PartitionId lower) {
        SlotSet slots = slotsOf(parent);
        int[] all = slots.stream().toArray();
        int middle = all[all.length / 2];
        return with(
                        lower,
                        List.of(parent),
                        SlotSet.of(slot -> slot < middle && slots.contains(slot)))
                .with(
                        new PartitionId(lower.value() + 1),
                        List.of(parent),
                        SlotSet.of(slot -> slot >= middle && slots.contains(slot)));
    }

    /// {@return this lineage with a child that has the slots of two partitions}
    public Lineage merging(PartitionId first, PartitionId second, PartitionId child) {
        IntPredicate inFirst = slotsOf(first)::contains;
        return with(
                child, List.of(first, second), SlotSet.of(inFirst.or(slotsOf(second)::contains)));
    }

    private Lineage with(PartitionId partition, List<PartitionId> parents, SlotSet slots) {
        SortedMap<PartitionId, Relative> more = new TreeMap<>(relatives);
        more.put(partition, new Relative(parents, slots));
        return new Lineage(more);
    }

    /// {@return whether nothing was split or merged}
    public boolean isEmpty() {
        return relatives.isEmpty();
    }

    /// {@return all parents and children, ascending}
    public Set<PartitionId> partitions() {
        return relatives.keySet();
    }

    /// {@return whether a partition is a parent or a child}
    public boolean contains(PartitionId partition) {
        return relatives.containsKey(partition);
    }

    /// {@return whether this lineage has all splits and merges of another one}
    public boolean containsAll(Lineage other) {
        return relatives.entrySet().containsAll(other.relatives.entrySet());
    }

    /// {@return the slots of a parent or a child}
    public SlotSet slotsOf(PartitionId partition) {
        return Objects.requireNonNull(relatives.get(partition)).slots;
    }

    /// {@return one parent after a split, two after a merge, and none for other partitions}
    public List<PartitionId> parentsOf(PartitionId partition) {
        Relative relative = relatives.get(partition);
        return relative == null ? List.of() : relative.parents;
    }

    /// {@return two children for a split, one for a merge, and none for other partitions}
    public List<PartitionId> childrenOf(PartitionId partition) {
        return children.getOrDefault(partition, List.of());
    }

    /// {@return the child that continues a slot of a partition; null if there is none}
    public @Nullable PartitionId childOf(PartitionId partition, int slot) {
        return withSlot(childrenOf(partition), slot);
    }

    private @Nullable PartitionId withSlot(List<PartitionId> partitions, int slot) {
        for (PartitionId partition : partitions) {
            if (slotsOf(partition).contains(slot)) {
                return partition;
            }
        }
        return null;
    }

    /// {@return the parents of a partition, their parents, and so on}
    public SortedSet<PartitionId> ancestorsOf(PartitionId partition) {
        SortedSet<PartitionId> ancestors = new TreeSet<>(parentsOf(partition));
        parentsOf(partition).forEach(parent -> ancestors.addAll(ancestorsOf(parent)));
        return ancestors;
    }

    /// {@return a partition of the founding from which this one descends, or the partition itself}
    /// They are in the same bucket.
    public PartitionId rootOf(PartitionId partition) {
        return parentsOf(partition).isEmpty() ? partition : rootOf(parentsOf(partition).getFirst());
    }

    /// {@return 1 for a partition of the founding, and else one more than the highest of its
    /// parents}
    public int generationOf(PartitionId partition) {
        return 1 + parentsOf(partition).stream().mapToInt(this::generationOf).max().orElse(0);
    }

    /// {@return placements in which each parent is on the nodes of all its children} (E8)
    ///
    /// @param placements those of parents are ignored
    public SortedMap<PartitionId, List<NodeId>> placeParents(
            SortedMap<PartitionId, List<NodeId>> placements) {
        SortedMap<PartitionId, List<NodeId>> all = new TreeMap<>(placements);
        for (PartitionId parent : new TreeSet<>(children.keySet()).reversed()) {
            all.put(
                    parent,
                    childrenOf(parent).stream()
                            .flatMap(child -> all.getOrDefault(child, List.of()).stream())
                            .distinct()
                            .toList());
        }
        return all;
    }

    /// Writes the lineage.
    public void encode(ByteWriter out) {
        out.varint(relatives.size());
        relatives.forEach((partition, relative) -> {
            out.u32(partition.value());
            out.varint(relative.parents.size());
            relative.parents.forEach(parent -> out.u32(parent.value()));
            out.varint(relative.slots.ranges().size());
            for (SlotSet.Range range : relative.slots.ranges()) {
                out.varint(range.first());
                out.varint(range.end());
            }
        });
    }

    /// {@return the lineage that [#encode] has written}
    ///
    /// @throws MalformedDataException if it is damaged
    public static Lineage decode(ByteReader in) {
        SortedMap<PartitionId, Relative> relatives = new TreeMap<>();
        for (int left = in.count(8); left > 0; left--) {
            PartitionId partition = new PartitionId(in.u32());
            List<PartitionId> parents = new ArrayList<>();
            for (int count = in.count(Integer.BYTES); count > 0; count--) {
                parents.add(new PartitionId(in.u32()));
            }
            if (!relatives.headMap(partition).keySet().containsAll(parents)) {
                throw new MalformedDataException(
                        "partition " + partition + " has the parents " + parents);
            }
            List<SlotSet.Range> ranges = new ArrayList<>();
            for (int count = in.count(2); count > 0; count--) {
                ranges.add(new SlotSet.Range(in.place(Slots.COUNT), in.place(Slots.COUNT + 1)));
            }
            relatives.put(partition, new Relative(List.copyOf(parents), new SlotSet(ranges)));
        }
        return new Lineage(relatives);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Lineage lineage && relatives.equals(lineage.relatives);
    }

    @Override
    public int hashCode() {
        return relatives.hashCode();
    }

    @Override
    public String toString() {
        return new TreeMap<>(children).toString();
    }
}
