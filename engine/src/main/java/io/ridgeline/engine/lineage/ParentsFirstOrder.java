package io.ridgeline.engine.lineage;

import io.ridgeline.spi.PartitionId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Decides when a reader of several partitions may begin each of them: a child only after all its
/// ancestors, so that every key keeps its order (E11). Not thread-safe.
public final class ParentsFirstOrder {
    private final Set<PartitionId> selected;
    private final boolean followsChildren;
    private final NavigableSet<PartitionId> waiting;
    private final Set<PartitionId> unfinished;

    /// The partitions that were selected or followed, in any state.
    private final Set<PartitionId> known;

    /// @param selected the partitions to read
    /// @param followsChildren whether the children of a partition are read after its end, too
    public ParentsFirstOrder(Collection<PartitionId> selected, boolean followsChildren) {
        this.selected = Set.copyOf(selected);
        this.followsChildren = followsChildren;
        this.waiting = new TreeSet<>(selected);
        this.unfinished = new HashSet<>(selected);
        this.known = new HashSet<>(selected);
    }

    /// {@return the partitions that the reader must begin now, each only once}
    ///
    /// @param lineage contains all selected children
    /// @param hasBegun tells whether a partition owns its slots
    public List<PartitionId> takeReady(Lineage lineage, Predicate<PartitionId> hasBegun) {
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<PartitionId> ready = new ArrayList<>();
        for (PartitionId partition : waiting) {
            // An end entry can arrive before the layout that names the other parent of a merge.
            if ((selected.contains(partition) || lineage.contains(partition))
                    && lineage.ancestorsOf(partition).stream().noneMatch(unfinished::contains)
                    && hasBegun.test(partition)) {
                ready.add(partition);
            }
        }
        ready.forEach(waiting::remove);
        return ready;
    }

    /// {@return the partitions that wait for no ancestor, but have not begun or are not in the
    /// lineage yet}
    public List<PartitionId> overdue(Lineage lineage) {
        return waiting.isEmpty()
                ? List.of()
                : waiting.stream()
                        .filter(each ->
                                lineage.ancestorsOf(each).stream().noneMatch(unfinished::contains))
                        .toList();
    }

    /// The reader has got all events of a partition that has ended.
    public void onFinished(PartitionId partition, PartitionEnd end) {
        unfinished.remove(partition);
        for (PartitionId child : end.children()) {
            if (followsChildren && known.add(child)) {
                waiting.add(child);
                unfinished.add(child);
            }
        }
    }

    /// {@return whether all partitions have ended and were read}
    public boolean isDone() {
        return unfinished.isEmpty();
    }
}
