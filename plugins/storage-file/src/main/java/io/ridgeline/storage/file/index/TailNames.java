package io.ridgeline.storage.file.index;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The [NewStreams] of the first rows of a [LogTail], which the pages of a listing share. They are
/// sorted when they are searched for the second time, so neither an append nor a single search pays
/// for that. The order takes 8 bytes for each stream. Thread-safe.
final class TailNames {
    private final byte[] @Nullable [] packed;
    private final int logId;
    private final long firstIndex;
    private boolean wasSearched;

    /// For each stream, its row in the upper half, and its offset in the lower one.
    private long @Nullable [] order;

    /// @param packed the names of each entry from an index on, which must not change
    TailNames(byte[] @Nullable [] packed, int logId, long firstIndex) {
        this.packed = packed;
        this.logId = logId;
        this.firstIndex = firstIndex;
    }

    /// {@return the index after the last row}
    long indexEnd() {
        return firstIndex + packed.length;
    }

    void addTo(NameSearch search) {
        long[] sorted = orderIfWorthwhile();
        if (sorted == null) {
            search.addTail(packed, firstIndex);
            return;
        }
        int low = 0;
        int high = sorted.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (search.isBeforeStart(rowAt(sorted[middle]))) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        while (low < sorted.length && search.addInOrder(rowAt(sorted[low]))) {
            low++;
        }
    }

    private NameRow rowAt(long place) {
        int row = (int) (place >>> Integer.SIZE);
        return NewStreams.rowAt(
                Objects.requireNonNull(packed[row]), (int) place, logId, firstIndex + row);
    }

    private synchronized long @Nullable [] orderIfWorthwhile() {
        if (order == null && wasSearched) {
            order = sort();
        }
        wasSearched = true;
        return order;
    }

    private long[] sort() {
        record Placed(NameRow name, long place) {}
        List<Placed> all = new ArrayList<>();
        for (int row = 0; row < packed.length; row++) {
            byte @Nullable [] names = packed[row];
            long upper = (long) row << Integer.SIZE;
            if (names != null) {
                NewStreams.forEachWithOffset(
                        names,
                        logId,
                        firstIndex + row,
                        (name, offset) -> all.add(new Placed(name, upper | offset)));
            }
        }
        all.sort(Comparator.comparing(Placed::name));
        return all.stream().mapToLong(Placed::place).toArray();
    }
}
