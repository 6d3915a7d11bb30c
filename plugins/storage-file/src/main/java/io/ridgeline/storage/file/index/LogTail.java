package io.ridgeline.storage.file.index;

import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.storage.file.segment.Location;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The entries at the end of a log that are in no sorted run yet, one row for each index. Not
/// thread-safe.
final class LogTail {
    private static final int CAPACITY_MIN = 16;

    /// The number of rows after the [TailNames] from which on they are copied anew.
    private static final int UNSORTED_ROWS_MAX = 256;

    private long firstIndex;
    private int count;
    private long[] locations = new long[CAPACITY_MIN];
    private int[] lengths = new int[CAPACITY_MIN];
    private int[] eventCounts = new int[CAPACITY_MIN];
    private long[] firstSequences = new long[CAPACITY_MIN];
    private long[] epochs = new long[CAPACITY_MIN];
    private byte[] kinds = new byte[CAPACITY_MIN];
    private @Nullable Entry[] entries = new @Nullable Entry[CAPACITY_MIN];

    /// The [FilterKeys] of each entry; null if it has no events, or is missing.
    private long[] @Nullable [] filterKeys = new long[CAPACITY_MIN][];

    /// The [NewStreams] of each entry; null if it has none.
    private byte[] @Nullable [] newStreams = new byte[CAPACITY_MIN][];

    /// A copy of the first rows of [#newStreams]; null until a search, and once one has changed.
    private @Nullable TailNames names;

    /// @param firstIndex the index of the first entry that will be added
    LogTail(long firstIndex) {
        this.firstIndex = firstIndex;
    }

    long firstIndex() {
        return firstIndex;
    }

    /// {@return the index after the last row}
    long indexEnd() {
        return firstIndex + count;
    }

    boolean contains(long index) {
        return index >= firstIndex && index < firstIndex + count;
    }

    /// Adds a row at the end.
    ///
    /// @param firstSequence the sequence of the first event, or of the next event if there is none
    /// @param entry the entry, to be cached; null if it is to be read from disk
    void add(
            long location,
            int length,
            int eventCount,
            long firstSequence,
            long epoch,
            int kind,
            @Nullable Entry entry) {
        if (count == locations.length) {
            resize(count * 2);
        }
        set(count++, location, length, eventCount, firstSequence, epoch, kind, entry);
    }

    private void set(
            int row,
            long location,
            int length,
            int eventCount,
            long firstSequence,
            long epoch,
            int kind,
            @Nullable Entry entry) {
        locations[row] = location;
        lengths[row] = length;
        eventCounts[row] = eventCount;
        firstSequences[row] = firstSequence;
        epochs[row] = epoch;
        kinds[row] = (byte) kind;
        entries[row] = entry;
        filterKeys[row] = null;
        newStreams[row] = null;
        onNamesChanged(firstIndex + row);
    }

    /// Sets the keys by which searches find an entry, after its row was added or replaced.
    void setSearchKeys(long index, long[] filters, byte @Nullable [] streams) {
        filterKeys[row(index)] = filters;
        newStreams[row(index)] = streams;
        onNamesChanged(index);
    }

    private void onNamesChanged(long index) {
        if (names != null && index < names.indexEnd()) {
            names = null;
        }
    }

    long @Nullable [] filterKeys(long index) {
        return filterKeys[row(index)];
    }

    /// {@return whether an entry has a key of kind [PostingKind#FILTERS]} A missing entry has all,
    /// so that no search passes it.
    boolean mayHaveFilterKey(long index, long key) {
        int row = (int) (index - firstIndex);
        long @Nullable [] keys = filterKeys[row];
        return keys == null
                ? locations[row] == Location.MISSING
                : Arrays.binarySearch(keys, key) >= 0;
    }

    /// {@return the [NewStreams] of all rows, as a copy}
    byte[] @Nullable [] newStreams() {
        return newStreamsFrom(firstIndex);
    }

    /// {@return the [NewStreams] of the rows from an index on, as a copy}
    byte[] @Nullable [] newStreamsFrom(long index) {
        return Arrays.copyOfRange(newStreams, (int) (index - firstIndex), count);
    }

    /// {@return the names of all rows but the newest ones}
    TailNames names(int logId) {
        if (names == null
                || indexEnd() - names.indexEnd() > Math.max(UNSORTED_ROWS_MAX, count / 8)) {
            names = new TailNames(newStreams(), logId, firstIndex);
        }
        return names;
    }

    /// Replaces a row.
    void replace(
            long index,
            long location,
            int length,
            int eventCount,
            long firstSequence,
            long epoch,
            int kind,
            @Nullable Entry entry) {
        set(row(index), location, length, eventCount, firstSequence, epoch, kind, entry);
    }

    /// Corrects the sequences after a missing entry that was replaced. Entries without events have
    /// the sequence of the next event, which only the new entry tells.
    ///
    /// @return whether all entries after it are known and have no events
    boolean correctSequencesAfter(long index) {
        int row = row(index);
        long next = firstSequences[row] + eventCounts[row];
        while (++row < count) {
            if (eventCounts[row] > 0) {
                return false;
            }
            firstSequences[row] = next;
            if (locations[row] == Location.MISSING) {
                return false;
            }
        }
        return true;
    }

    /// {@return whether the last rows do not tell the next sequence, since they have no events and
    /// the entry before them is missing}
    boolean isNextSequenceUnknown() {
        int row = count - 1;
        while (row >= 0 && eventCounts[row] == 0 && locations[row] != Location.MISSING) {
            row--;
        }
        return row >= 0 && locations[row] == Location.MISSING;
    }

    /// {@return whether the location of an entry is unknown}
    boolean isMissing(long index) {
        return locations[row(index)] == Location.MISSING;
    }

    /// {@return the first missing entry from an index on; −1 if there is none}
    long nextMissing(long from) {
        for (long index = Math.max(from, firstIndex); contains(index); index++) {
            if (locations[(int) (index - firstIndex)] == Location.MISSING) {
                return index;
            }
        }
        return -1;
    }

    /// {@return the sequence of the first known event after an index; [Long#MAX_VALUE] if there is
    /// none}
    long nextKnownSequence(long index) {
        long next = index + 1;
        while (contains(next) && eventCount(next) == 0) {
            next++;
        }
        return contains(next) ? firstSequence(next) : Long.MAX_VALUE;
    }

    /// {@return whether epoch and sequences of an entry agree with those around the missing entry
    /// that it is to replace}
    boolean canReplaceMissing(Entry entry) {
        int row = row(entry.index());
        if (row > 0 && epochs[row - 1] > entry.epoch()) {
            return false;
        }
        int next = row + 1;
        while (next < count && locations[next] == Location.MISSING) {
            next++;
        }
        if (next < count && epochs[next] < entry.epoch()) {
            return false;
        }
        return !entry.hasEvents()
                || (entry.transaction().firstSequence() >= firstSequences[row]
                        && entry.transaction().lastSequence() < nextKnownSequence(entry.index()));
    }

    private void resize(int capacity) {
        locations = Arrays.copyOf(locations, capacity);
        lengths = Arrays.copyOf(lengths, capacity);
        eventCounts = Arrays.copyOf(eventCounts, capacity);
        firstSequences = Arrays.copyOf(firstSequences, capacity);
        epochs = Arrays.copyOf(epochs, capacity);
        kinds = Arrays.copyOf(kinds, capacity);
        entries = Arrays.copyOf(entries, capacity);
        filterKeys = Arrays.copyOf(filterKeys, capacity);
        newStreams = Arrays.copyOf(newStreams, capacity);
    }

    /// Removes the rows after an index.
    void truncateAfter(long lastIndex) {
        int kept = (int) Math.max(0, lastIndex + 1 - firstIndex);
        if (kept < count) {
            Arrays.fill(entries, kept, count, null);
            Arrays.fill(filterKeys, kept, count, null);
            Arrays.fill(newStreams, kept, count, null);
            onNamesChanged(lastIndex + 1);
            count = kept;
        }
    }

    /// Removes the rows before an index, which is the new first one.
    void dropBefore(long index) {
        int dropped = Math.clamp(index - firstIndex, 0, count);
        int kept = count - dropped;
        LogTail rest = new LogTail(index);
        rest.resize(Math.max(CAPACITY_MIN, Integer.highestOneBit(kept) * 2));
        copyTo(rest, dropped, kept);
        locations = rest.locations;
        lengths = rest.lengths;
        eventCounts = rest.eventCounts;
        firstSequences = rest.firstSequences;
        epochs = rest.epochs;
        kinds = rest.kinds;
        entries = rest.entries;
        filterKeys = rest.filterKeys;
        newStreams = rest.newStreams;
        names = null;
        firstIndex = index;
        count = kept;
    }

    /// {@return a copy of the rows up to an index, without cached entries}
    LogTail copyThrough(long index) {
        LogTail copy = new LogTail(firstIndex);
        int rows = Math.clamp(index + 1 - firstIndex, 0, count);
        copy.resize(Math.max(CAPACITY_MIN, rows));
        copyTo(copy, 0, rows);
        Arrays.fill(copy.entries, null);
        return copy;
    }

    private void copyTo(LogTail other, int from, int rows) {
        System.arraycopy(locations, from, other.locations, 0, rows);
        System.arraycopy(lengths, from, other.lengths, 0, rows);
        System.arraycopy(eventCounts, from, other.eventCounts, 0, rows);
        System.arraycopy(firstSequences, from, other.firstSequences, 0, rows);
        System.arraycopy(epochs, from, other.epochs, 0, rows);
        System.arraycopy(kinds, from, other.kinds, 0, rows);
        System.arraycopy(entries, from, other.entries, 0, rows);
        System.arraycopy(filterKeys, from, other.filterKeys, 0, rows);
        System.arraycopy(newStreams, from, other.newStreams, 0, rows);
        other.count = rows;
    }

    private int row(long index) {
        if (!contains(index)) {
            throw new IllegalArgumentException(
                    "index " + index + " is not in " + firstIndex + " to " + (indexEnd() - 1));
        }
        return (int) (index - firstIndex);
    }

    long location(long index) {
        return locations[row(index)];
    }

    int length(long index) {
        return lengths[row(index)];
    }

    int eventCount(long index) {
        return eventCounts[row(index)];
    }

    /// {@return the sequence of the first event, or of the next event if the entry has none}
    long firstSequence(long index) {
        return firstSequences[row(index)];
    }

    /// {@return the sequence that follows the events up to an index}
    long nextSequenceAfter(long index) {
        int row = row(index);
        return firstSequences[row] + eventCounts[row];
    }

    long epoch(long index) {
        return epochs[row(index)];
    }

    int kind(long index) {
        return kinds[row(index)];
    }

    /// Adds the location of an entry to the result of a query, with the entry if it is cached.
    void addTo(EntryLocations found, long index) {
        int row = row(index);
        found.add(index, locations[row], lengths[row], entries[row]);
    }

    /// Removes an entry from the cache, unless it is not written yet and can be read from nowhere
    /// else.
    ///
    /// @param writtenEnd entries before this location are on disk
    /// @return whether the entry is not cached any more
    boolean evict(long index, long writtenEnd) {
        if (contains(index)) {
            int row = row(index);
            if (locations[row] >= writtenEnd && entries[row] != null) {
                return false;
            }
            entries[row] = null;
        }
        return true;
    }

    /// {@return the last index whose first sequence is not above a sequence; −1 if there is none}
    long indexOfSequence(long sequence) {
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (firstSequences[middle] <= sequence) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        // Entries without events share their sequence with the next entry that has events.
        return high < 0 ? -1 : firstIndex + high;
    }

    /// {@return the index of the last configuration entry up to an index; −1 if there is none}
    long lastConfiguration(long lastIndex) {
        long index = Math.min(lastIndex, indexEnd() - 1);
        while (index >= firstIndex
                && kinds[(int) (index - firstIndex)] != EntryKind.CONFIGURATION.code()) {
            index--;
        }
        return index < firstIndex ? -1 : index;
    }
}
