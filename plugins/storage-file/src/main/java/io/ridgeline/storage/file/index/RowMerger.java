package io.ridgeline.storage.file.index;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Merges the sorted rows of several tables into a new one, in small steps.
///
/// @param <C> a cursor over the rows of a table
final class RowMerger<C> {
    /// Takes the merged rows.
    interface Output<C> {
        /// Adds the current row of a cursor.
        void add(C cursor) throws IOException;
    }

    /// The cursors that have rows left.
    private final List<C> open;

    private final Predicate<C> next;
    private final Comparator<C> order;
    private final Output<C> out;

    /// @param cursors each before its first row
    /// @param next moves a cursor to its next row, and tells whether there is one
    RowMerger(Stream<C> cursors, Predicate<C> next, Comparator<C> order, Output<C> out) {
        this.open = cursors.filter(next).collect(Collectors.toCollection(ArrayList::new));
        this.next = next;
        this.order = order;
        this.out = out;
    }

    /// Merges some rows.
    ///
    /// @return whether there are more
    boolean step(int rowsMax) throws IOException {
        for (int left = rowsMax; left > 0 && !open.isEmpty(); left--) {
            // There are too few cursors for a priority queue to pay off.
            C lowest = open.getFirst();
            for (int i = 1; i < open.size(); i++) {
                lowest = order.compare(open.get(i), lowest) < 0 ? open.get(i) : lowest;
            }
            out.add(lowest);
            if (!next.test(lowest)) {
                open.remove(lowest);
            }
        }
        return !open.isEmpty();
    }
}
