package io.ridgeline.storage.file;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.storage.file.disk.Mapping;
import io.ridgeline.storage.file.disk.PageCacheMisses;
import io.ridgeline.storage.file.index.EntryLocations;
import io.ridgeline.storage.file.index.EntryRef;
import io.ridgeline.storage.file.manifest.EntryLocation;
import io.ridgeline.storage.file.packed.PackedRecord;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Reads entries at known locations, and verifies them. Any thread may call it.
///
/// It knows the new locations of repaired entries, because sorted runs still have the old ones.
final class EntryReader {
    /// The largest gap between two entries that are read at once.
    private static final int GAP_BYTES_MAX = 4096;

    private static final int READ_BYTES_MAX = 1 << 20;

    private final SegmentFileCache segments;

    /// Repaired entries by their [EntryRef].
    private final Map<Long, EntryLocation> repairs = new ConcurrentHashMap<>();

    /// Those of the repaired entries that are not written yet.
    private final Map<Long, Entry> unwritten = new ConcurrentHashMap<>();

    EntryReader(SegmentFileCache segments) {
        this.segments = segments;
    }

    /// Adds an entry that was repaired earlier.
    void addRepair(EntryLocation location) {
        repairs.put(EntryRef.of(location.logId(), location.index()), location);
    }

    /// Adds an entry that is being repaired, and will be at a location with the next sync.
    void addRepair(EntryLocation location, Entry entry) {
        unwritten.put(EntryRef.of(location.logId(), location.index()), entry);
        addRepair(location);
    }

    /// Notes that all repaired entries are on disk.
    void synced() {
        unwritten.clear();
    }

    boolean isRepaired(long entryRef) {
        return repairs.containsKey(entryRef);
    }

    /// {@return the new location of an entry; null unless it was repaired}
    @Nullable EntryLocation repair(long entryRef) {
        return repairs.get(entryRef);
    }

    List<EntryLocation> repairs() {
        return List.copyOf(repairs.values());
    }

    /// Reads entries of a log.
    ///
    /// @return the entries before the first one that is damaged; all if none is
    List<Entry> read(PartitionId partition, int logId, EntryLocations locations) {
        List<Entry> found = new ArrayList<>(locations.count());
        boolean isPrefetched = prefetch(logId, locations);
        readMapped(partition, locations, found);
        int next = found.size();
        while (next < locations.count()) {
            @Nullable Entry cached = locations.entry(next);
            if (cached != null) {
                found.add(cached);
                next++;
                continue;
            }
            int end = groupEnd(locations, next);
            int read = readGroup(partition, logId, locations, next, end, isPrefetched, found);
            if (read < end - next) {
                @Nullable Entry repaired =
                        readRepaired(partition, logId, locations.index(next + read));
                if (repaired == null) {
                    return found;
                }
                found.add(repaired);
                read++;
            }
            next += read;
        }
        return found;
    }

    /// Reads entries like [#read(PartitionId, int, EntryLocations)], but not from a cached block.
    List<Entry> readStored(PartitionId partition, int logId, EntryLocations locations) {
        segments.evictBlock(logId);
        return read(partition, logId, locations);
    }

    /// Requests scattered entries from the disk together, while lookups wait for it.
    ///
    /// @return whether it has done so
    private boolean prefetch(int logId, EntryLocations locations) {
        if (locations.count() <= 1 || !segments.isWorthPrefetching() || locations.isScan()) {
            return false;
        }
        int[] onDisk = new int[locations.count()];
        int count = 0;
        for (int i = 0; i < onDisk.length; i++) {
            if (locations.entry(i) == null && locations.location(i) != Location.MISSING) {
                onDisk[count++] = i;
            }
        }
        // Natively, requests occupy threads, so one entry shows whether the others are worth that.
        if (count <= 1 || (Mapping.NATIVE && !waitsForDisk(logId, locations, onDisk[0]))) {
            return false;
        }
        onDisk = Arrays.copyOf(onDisk, count);
        try {
            for (int i : onDisk) {
                segments.prefetchDirectory(logId, locations.location(i));
            }
            for (int i : onDisk) {
                segments.prefetchEntry(logId, locations.location(i), locations.length(i));
            }
            return true;
        } catch (IOException _) {
            // Reading the entries finds the damaged one.
            return false;
        }
    }

    private boolean waitsForDisk(int logId, EntryLocations locations, int i) {
        long startedAt = System.nanoTime();
        readAt(null, logId, locations.index(i), locations.location(i), locations.length(i));
        return PageCacheMisses.isSlow(System.nanoTime() - startedAt);
    }

    /// Reads the first entries, as far as they are intact and in mapped segments. They are copied
    /// in one go, however scattered they are, so that the processor waits for several of them at
    /// once.
    private void readMapped(PartitionId partition, EntryLocations locations, List<Entry> found) {
        ByteBuffer bytes = segments.copyMapped(locations, READ_BYTES_MAX);
        for (int i = 0, offset = 0; offset < bytes.limit(); offset += locations.length(i++)) {
            @Nullable Entry entry =
                    decode(partition, bytes, offset, locations.length(i), locations.index(i));
            if (entry == null) {
                return;
            }
            found.add(entry);
        }
    }

    /// {@return the end of the group that begins at `start` and is read at once}
    private static int groupEnd(EntryLocations locations, int start) {
        long low = locations.location(start);
        long high = low + locations.length(start);
        int end = start + 1;
        while (end < locations.count() && locations.entry(end) == null) {
            long location = locations.location(end);
            long locationEnd = location + locations.length(end);
            long newLow = Math.min(low, location);
            long newHigh = Math.max(high, locationEnd);
            if (Location.segment(location) != Location.segment(low)
                    || location > high + GAP_BYTES_MAX
                    || locationEnd < low - GAP_BYTES_MAX
                    || newHigh - newLow > READ_BYTES_MAX) {
                break;
            }
            low = newLow;
            high = newHigh;
            end++;
        }
        return end;
    }

    /// {@return the number of entries before the first one that is damaged} In a packed segment, it
    /// continues after the group.
    private int readGroup(
            PartitionId partition,
            int logId,
            EntryLocations locations,
            int start,
            int end,
            boolean isPrefetched,
            List<Entry> found) {
        long low = Long.MAX_VALUE;
        long high = 0;
        for (int i = start; i < end; i++) {
            low = Math.min(low, locations.location(i));
            high = Math.max(high, locations.location(i) + locations.length(i));
        }
        if (low == Location.MISSING) {
            return 0;
        }
        ByteBuffer bytes;
        try {
            bytes = segments.read(low, (int) (high - low));
        } catch (IOException e) {
            // The first entry may still be readable by itself.
            return end - start > 1
                    ? readGroup(partition, logId, locations, start, start + 1, isPrefetched, found)
                    : 0;
        }
        if (bytes == null) {
            return readPacked(
                    partition, logId, locations, start, isPrefetched || locations.isScan(), found);
        }
        for (int i = start; i < end; i++) {
            int offset = (int) (locations.location(i) - low);
            @Nullable Entry entry =
                    decode(partition, bytes, offset, locations.length(i), locations.index(i));
            if (entry == null) {
                return i - start;
            }
            found.add(entry);
        }
        return end - start;
    }

    /// Reads entries for as long as they are intact, and in the same packed segment.
    ///
    /// @return their number
    private int readPacked(
            PartitionId partition,
            int logId,
            EntryLocations locations,
            int start,
            boolean skipsLoader,
            List<Entry> found) {
        long segment = Location.segment(locations.location(start));
        int next = start;
        while (isInSegment(locations, next, segment)) {
            List<PackedRecord> block =
                    locations.isIsolated(next)
                            ? readEntry(logId, locations.location(next), skipsLoader)
                            : readBlock(logId, locations.location(next), skipsLoader);
            int read = readFrom(block, partition, locations, next, found);
            if (read == 0) {
                break;
            }
            next += read;
        }
        return next - start;
    }

    private static boolean isInSegment(EntryLocations locations, int i, long segment) {
        return i < locations.count()
                && locations.entry(i) == null
                && Location.segment(locations.location(i)) == segment;
    }

    /// Reads entries for as long as they are intact, and in a block.
    ///
    /// @return their number
    private static int readFrom(
            List<PackedRecord> block,
            PartitionId partition,
            EntryLocations locations,
            int start,
            List<Entry> found) {
        long segment = Location.segment(locations.location(start));
        int end = start;
        while (isInSegment(locations, end, segment)
                && PackedRecord.covers(block, Location.offset(locations.location(end)))) {
            end++;
        }
        // Only a result with all entries of a block may keep it in memory.
        boolean isShared = end - start == block.size();
        for (int i = start; i < end; i++) {
            ByteBuffer bytes = bytesOf(block, locations.location(i), isShared);
            Entry entry =
                    bytes == null
                            ? null
                            : decodeShortened(
                                    partition, bytes, locations.length(i), locations.index(i));
            if (entry == null) {
                return i - start;
            }
            found.add(entry);
        }
        return end - start;
    }

    /// {@return one entry of a block; none if it is damaged}
    private List<PackedRecord> readEntry(int logId, long location, boolean skipsLoader) {
        try {
            PackedRecord entry = segments.readEntry(logId, location, skipsLoader);
            return entry == null ? List.of() : List.of(entry);
        } catch (IOException e) {
            return List.of();
        }
    }

    private List<PackedRecord> readBlock(int logId, long location, boolean skipsLoader) {
        try {
            return segments.readBlock(logId, location, skipsLoader);
        } catch (IOException e) {
            return List.of();
        }
    }

    /// {@return the bytes of an entry; unless they are shared, as a copy}
    private static @Nullable ByteBuffer bytesOf(
            List<PackedRecord> block, long location, boolean isShared) {
        for (PackedRecord record : block) {
            if (record.offset() == Location.offset(location)) {
                return isShared ? record.bytes().duplicate() : record.copy().bytes();
            }
        }
        return null;
    }

    /// Reads a single entry.
    ///
    /// @param partition the partition of the entry; null if it is unknown
    /// @return the entry, or null if it is damaged
    @Nullable Entry read(
            @Nullable PartitionId partition, int logId, long index, long location, int length) {
        @Nullable Entry entry = readAt(partition, logId, index, location, length);
        return entry == null ? readRepaired(partition, logId, index) : entry;
    }

    private @Nullable Entry readRepaired(@Nullable PartitionId partition, int logId, long index) {
        long entryRef = EntryRef.of(logId, index);
        @Nullable Entry entry = unwritten.get(entryRef);
        if (entry != null) {
            return entry;
        }
        @Nullable EntryLocation repair = repairs.get(entryRef);
        return repair == null
                ? null
                : readAt(partition, logId, index, repair.location(), repair.length());
    }

    private @Nullable Entry readAt(
            @Nullable PartitionId partition, int logId, long index, long location, int length) {
        ByteBuffer bytes;
        try {
            bytes = segments.read(location, length);
        } catch (IOException e) {
            return null;
        }
        if (bytes != null) {
            return decode(partition, bytes, 0, length, index);
        }
        ByteBuffer packed = bytesOf(readBlock(logId, location, false), location, false);
        return packed == null ? null : decodeShortened(partition, packed, length, index);
    }

    /// Decodes an entry in a buffer, whose position it changes.
    private static @Nullable Entry decode(
            @Nullable PartitionId partition, ByteBuffer bytes, int offset, int length, long index) {
        return offset + length > bytes.limit()
                ? null
                : decodeShortened(partition, bytes.position(offset), length, index);
    }

    /// Decodes the entry at the position of a buffer, which may end before the entry's original
    /// length.
    private static @Nullable Entry decodeShortened(
            @Nullable PartitionId partition, ByteBuffer bytes, int length, long index) {
        try {
            Entry entry = Entry.decode(bytes);
            if (entry.index() != index
                    || (partition != null && !entry.partition().equals(partition))) {
                return null;
            }
            if (entry.lengthBytes() == length) {
                return entry;
            }
            // Shortened after it was indexed. A copy does not keep the padding after it in memory.
            return (entry.isPurged() || entry.isErased()) && entry.lengthBytes() < length
                    ? Entry.decode(
                            ByteBuffer.allocate(entry.lengthBytes()).put(entry.encoded()).flip())
                    : null;
        } catch (MalformedDataException e) {
            return null;
        }
    }
}
