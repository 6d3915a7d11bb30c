package io.ridgeline.storage.file.index;

import io.ridgeline.spi.event.StreamKey;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Collects the first streams of a log that have a prefix, from memory and from sorted runs. Not
/// thread-safe.
final class NameSearch {
    private final int logId;
    private final byte[] prefix;
    private final long lastIndex;
    private final int countMax;

    /// The wanted rows are above this one.
    private final NameRow after;

    private final TreeSet<NameRow> found = new TreeSet<>();

    /// The highest row that was found, once there are enough.
    private @Nullable NameRow highest;

    NameSearch(int logId, String prefix, StreamKey after, long lastIndex, int countMax) {
        this.logId = logId;
        this.prefix = NameRow.utf8(prefix);
        this.lastIndex = lastIndex;
        this.countMax = countMax;
        // No stream has an empty partition key.
        NameRow beforePrefix = new NameRow(logId, this.prefix, new byte[0], 0);
        NameRow given = NameRow.of(logId, after, 0);
        this.after = given.compareTo(beforePrefix) > 0 ? given : beforePrefix;
    }

    /// Searches the entries that are in memory.
    ///
    /// @param packed the [NewStreams] of each entry from an index on
    void addTail(byte[] @Nullable [] packed, long firstIndex) {
        for (int row = 0; row < packed.length && firstIndex + row <= lastIndex; row++) {
            byte @Nullable [] names = packed[row];
            if (names != null && NewStreams.anyMatch(names, this)) {
                NewStreams.forEach(names, logId, firstIndex + row, this::offer);
            }
        }
    }

    void add(NameTable table) {
        NameTable.Cursor cursor = table.cursorNear(after);
        boolean goesOn = true;
        while (goesOn && cursor.next()) {
            goesOn = addInOrder(cursor.row());
        }
    }

    boolean isBeforeStart(NameRow row) {
        return row.compareTo(after) <= 0;
    }

    /// Adds a row of a sorted source.
    ///
    /// @return false if no later row can be part of the result
    boolean addInOrder(NameRow row) {
        if (!isBeforeStart(row)
                && (row.logId != logId || !mayWant(row.stream, 0, row.stream.length))) {
            return false;
        }
        offer(row);
        return true;
    }

    /// {@return false if a stream with this name cannot be part of the result}
    boolean mayWant(byte[] bytes, int at, int length) {
        return length >= prefix.length
                && Arrays.equals(bytes, at, at + prefix.length, prefix, 0, prefix.length)
                && compare(bytes, at, length, after) >= 0
                && (highest == null || compare(bytes, at, length, highest) <= 0);
    }

    private static int compare(byte[] bytes, int at, int length, NameRow row) {
        return Arrays.compareUnsigned(bytes, at, at + length, row.stream, 0, row.stream.length);
    }

    private void offer(NameRow row) {
        if (row.index > lastIndex
                || isBeforeStart(row)
                || !mayWant(row.stream, 0, row.stream.length)) {
            return;
        }
        found.add(row);
        if (found.size() > countMax) {
            found.pollLast();
        }
        if (found.size() == countMax) {
            highest = found.last();
        }
    }

    List<StreamKey> result() {
        return found.stream().map(NameRow::toStreamKey).toList();
    }
}
