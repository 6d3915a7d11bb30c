package io.ridgeline.storage.file.index;

import io.ridgeline.spi.storage.Entry;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The locations of the entries that a query returns, in order. Not thread-safe.
public final class EntryLocations {
    private static final int CAPACITY_MIN = 16;

    /// The size of an entry by which their number in a result is estimated.
    private static final int EXPECTED_ENTRY_BYTES = 1024;

    /// A result with this many entries, at this mean distance or less, is a part of a scan. The
    /// entries between them belong to other partitions, whose readers will need them, too.
    private static final int SCAN_ENTRIES_MIN = 32;

    private static final long SCAN_DISTANCE_BYTES_MAX = 64 << 10;

    /// A longer distance counts as this one, such as that to the next segment.
    private static final long COUNTED_DISTANCE_BYTES_MAX =
            SCAN_ENTRIES_MIN * SCAN_DISTANCE_BYTES_MAX;

    /// Entries whose indexes differ by this much are not in the same packed block.
    private static final int ISOLATED_FROM_INDEXES = 256;

    private final int bytesMax;
    private long bytes;
    private long distanceBytes;
    private int count;
    private long[] indexes = new long[CAPACITY_MIN];
    private long[] locations = new long[CAPACITY_MIN];
    private int[] lengths = new int[CAPACITY_MIN];
    private @Nullable Entry[] entries = new @Nullable Entry[CAPACITY_MIN];

    /// @param bytesMax the total size at which the result is complete; it has one entry at least
    public EntryLocations(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /// {@return whether the result can take another entry}
    public boolean hasRoom() {
        return count == 0 || bytes < bytesMax;
    }

    /// {@return an estimate of the number of further entries that the result can take}
    int expectedRoom() {
        return (int) ((bytesMax - bytes) / EXPECTED_ENTRY_BYTES);
    }

    void add(long index, long location, int length, @Nullable Entry entry) {
        if (count == indexes.length) {
            indexes = Arrays.copyOf(indexes, count * 2);
            locations = Arrays.copyOf(locations, count * 2);
            lengths = Arrays.copyOf(lengths, count * 2);
            entries = Arrays.copyOf(entries, count * 2);
        }
        if (count > 0) {
            distanceBytes +=
                    Math.min(Math.abs(location - locations[count - 1]), COUNTED_DISTANCE_BYTES_MAX);
        }
        indexes[count] = index;
        locations[count] = location;
        lengths[count] = length;
        entries[count] = entry;
        count++;
        bytes += length;
    }

    /// {@return whether the entries lie so close together that the kernel should read ahead}
    public boolean isScan() {
        return count >= SCAN_ENTRIES_MIN && distanceBytes < count * SCAN_DISTANCE_BYTES_MAX;
    }

    /// {@return whether the i-th entry is far from its neighbours in the result} A single entry is
    /// not, since its reader may go on with the next one of the log.
    public boolean isIsolated(int i) {
        return count > 1 && isGap(i) && isGap(i + 1);
    }

    private boolean isGap(int before) {
        return before == 0
                || before == count
                || Math.abs(indexes[before] - indexes[before - 1]) >= ISOLATED_FROM_INDEXES;
    }

    /// {@return the number of entries}
    public int count() {
        return count;
    }

    /// {@return the log index of the i-th entry}
    public long index(int i) {
        return indexes[i];
    }

    /// {@return the location of the i-th entry}
    public long location(int i) {
        return locations[i];
    }

    /// {@return the length of the i-th entry in bytes}
    public int length(int i) {
        return lengths[i];
    }

    /// {@return the i-th entry itself if it is in memory}
    public @Nullable Entry entry(int i) {
        return entries[i];
    }
}
