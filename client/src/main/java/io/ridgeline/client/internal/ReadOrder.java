package io.ridgeline.client.internal;

import io.ridgeline.client.Lineage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/// Decides when a reader of several nodes may begin each partition: once it has finished all
/// parents, so that each key keeps its order. For one thread.
///
/// A partition is finished if a server has reported its end, if the reader's position names a
/// descendant, or if it had ended before a subscription began at the end.
final class ReadOrder {
    private final Cursor cursor;
    private final Set<Integer> begun = new HashSet<>();

    /// The partitions that had ended when the reader began at the end.
    private final Set<Integer> past = new HashSet<>();

    private ClusterMap reviewedMap = ClusterMap.UNKNOWN;
    private int reviewedEnds;

    ReadOrder(Cursor cursor, ClusterMap map) {
        this.cursor = cursor;
        Set<Integer> atEnd = new HashSet<>();
        if (!cursor.isAnchored()) {
            Set<Integer> followed = new HashSet<>(cursor.position().partitions().keySet());
            map.partitions().stream().filter(cursor.ends()::contains).forEach(followed::add);
            followed.addAll(map.lineage().descendantsOf(followed));
            for (int partition : map.partitions()) {
                if (!followed.contains(partition)) {
                    (map.hasSlots(partition) ? atEnd : past).add(partition);
                }
            }
        }
        cursor.expect(atEnd);
    }

    /// {@return whether [#takeDue] may find partitions that it has not found before}
    boolean hasChanged(ClusterMap map) {
        return !map.lineage().equals(reviewedMap.lineage())
                || cursor.ends().partitions().size() != reviewedEnds;
    }

    /// {@return the partitions to begin now} Each is returned once.
    SortedSet<Integer> takeDue(ClusterMap map) {
        reviewedMap = map;
        reviewedEnds = cursor.ends().partitions().size();
        // An end that arrives before any position was there before the reader: the map was old.
        cursor.ends().partitions().stream()
                .filter(ended -> !cursor.knows(ended))
                .forEach(past::add);
        Set<Integer> finished = new HashSet<>(past);
        for (int implied : map.lineage().ancestorsOf(cursor.position().partitions().keySet())) {
            // If it has slots, the map lacks one of its children, which its end will name.
            if (!map.hasSlots(implied)) {
                finished.add(implied);
            }
        }
        SortedSet<Integer> due = new TreeSet<>();
        for (Lineage lineage : List.of(map.lineage(), cursor.ends().begun())) {
            lineage.parents()
                    .forEach((partition, parents) -> {
                        if (!isFinished(partition, finished)
                                && parents.stream().allMatch(it -> isFinished(it, finished))
                                && begun.add(partition)) {
                            due.add(partition);
                            begin(partition, parents);
                        }
                    });
        }
        return due;
    }

    private void begin(int partition, List<Integer> parents) {
        if (parents.isEmpty()) {
            return;
        }
        if (past.containsAll(parents)) {
            cursor.expectChild(partition, parents);
        } else {
            cursor.beginChild(partition, parents);
        }
    }

    private boolean isFinished(int partition, Set<Integer> unreported) {
        return unreported.contains(partition) || cursor.ends().contains(partition);
    }
}
