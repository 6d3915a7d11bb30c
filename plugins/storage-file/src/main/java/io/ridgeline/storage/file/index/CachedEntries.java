package io.ridgeline.storage.file.index;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The entries that are cached in memory, in the order in which they were added. Not thread-safe.
///
/// Each entry is a row of plain numbers, so that removing an old entry does not load it into the
/// processor's cache once more.
final class CachedEntries {
    /// The heap for the dozen objects of a decoded entry. The garbage collector copies them several
    /// times, so thousands of small entries would double each of its pauses.
    private static final int OBJECT_BYTES = 1 << 10;

    private @Nullable PartitionIndex[] partitions = new @Nullable PartitionIndex[64];
    private long[] indexes = new long[64];
    private int[] lengths = new int[64];

    /// The position of the oldest entry. The arrays are a ring, and their length a power of two.
    private int first;

    private int count;
    private long bytes;

    void add(PartitionIndex partition, long index, int lengthBytes) {
        if (count == indexes.length) {
            grow();
        }
        int row = first + count & indexes.length - 1;
        partitions[row] = partition;
        indexes[row] = index;
        lengths[row] = lengthBytes + OBJECT_BYTES;
        count++;
        bytes += lengths[row];
    }

    private void grow() {
        int capacity = indexes.length;
        // The rows before the first one follow the last one.
        partitions = Arrays.copyOf(partitions, 2 * capacity);
        indexes = Arrays.copyOf(indexes, 2 * capacity);
        lengths = Arrays.copyOf(lengths, 2 * capacity);
        System.arraycopy(partitions, 0, partitions, capacity, first);
        System.arraycopy(indexes, 0, indexes, capacity, first);
        System.arraycopy(lengths, 0, lengths, capacity, first);
    }

    /// Removes the oldest entries from memory, as far as they are on disk.
    ///
    /// @param bytesMax the heap that the remaining entries may take
    /// @param writtenEnd entries before this location are on disk
    void evict(long bytesMax, long writtenEnd) {
        while (bytes > bytesMax && count > 0) {
            @Nullable PartitionIndex partition = partitions[first];
            if (partition != null && !partition.evict(indexes[first], writtenEnd)) {
                return;
            }
            partitions[first] = null;
            bytes -= lengths[first];
            first = first + 1 & indexes.length - 1;
            count--;
        }
    }
}
