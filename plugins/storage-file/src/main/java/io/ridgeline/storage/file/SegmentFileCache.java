package io.ridgeline.storage.file;

import io.ridgeline.storage.file.copy.FileVersions;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.Mapping;
import io.ridgeline.storage.file.disk.Prefetcher;
import io.ridgeline.storage.file.index.EntryLocations;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.packed.PackedRecord;
import io.ridgeline.storage.file.segment.CompactedFile;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Keeps a limited number of segments open for reading. Any thread may call it.
///
/// Segments are mapped into memory. The partitions of a bucket share its segments, so the entries
/// of one partition are scattered, and a system call for each of them would cost more than all
/// other work (decision 12).
final class SegmentFileCache implements AutoCloseable {
    /// The files that stay open even if the process has no descriptors to spare.
    static final int FILES_MIN = 256;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    @FunctionalInterface
    private interface FileRead<T extends @Nullable Object> {
        T from(SegmentFile file) throws IOException;
    }

    private final Disk disk;
    private final String folder;
    private final LongSupplier openSegment;
    private final Map<Long, Manifest.Segment> segments = new HashMap<>();

    /// The open files, least recently used first.
    private final Map<Long, SegmentFile> files = new LinkedHashMap<>(16, 0.75f, true);

    private final BlockCache blocks = new BlockCache();

    private final FileVersions versions = new FileVersions();

    private int filesMax = FILES_MIN;
    private boolean closed;

    /// @param openSegment the number of the segment that is being written; 0 to map none
    SegmentFileCache(Disk disk, String folder, LongSupplier openSegment) {
        this.disk = disk;
        this.folder = folder;
        this.openSegment = openSegment;
    }

    /// Adds a segment that can be read.
    synchronized void add(Manifest.Segment segment) {
        segments.put(segment.number(), segment);
    }

    /// Reads a number of bytes, or fewer if the segment ends.
    ///
    /// @return null if the segment is packed, and has to be read by [#readBlock]
    @Nullable ByteBuffer read(long location, int length) throws IOException {
        return this.<@Nullable ByteBuffer>read(
                location, file -> file.read(Location.offset(location), length));
    }

    /// {@return the entries of the block that should have an entry; none if it is damaged} Several
    /// callers may get the same buffers.
    ///
    /// @param skipsLoader whether to touch the pages without asking for them first: in a scan, for
    ///   which the kernel should read ahead, and after a prefetch
    List<PackedRecord> readBlock(int logId, long location, boolean skipsLoader) throws IOException {
        int offset = Location.offset(location);
        return read(
                location,
                file -> {
                    List<PackedRecord> block = blocks.find(file, logId, offset);
                    if (block == null) {
                        block = file.readBlock(logId, offset, skipsLoader);
                        blocks.add(file, logId, block);
                    }
                    return block;
                });
    }

    /// {@return one entry of a packed segment; null if it is damaged} Its block is not cached.
    ///
    /// @param skipsLoader see [#readBlock]
    @Nullable PackedRecord readEntry(int logId, long location, boolean skipsLoader)
            throws IOException {
        return this.<@Nullable PackedRecord>read(
                location, file -> file.readEntry(logId, Location.offset(location), skipsLoader));
    }

    /// Has the next read of a log take its packed entries from the disk.
    void evictBlock(int logId) {
        blocks.evict(logId);
    }

    boolean isWorthPrefetching() {
        return Prefetcher.isWorthwhile(disk);
    }

    /// Starts to read the page of a packed segment's directory that has an entry.
    void prefetchDirectory(int logId, long location) throws IOException {
        SegmentFile file = acquire(Location.segment(location));
        try {
            file.prefetchDirectory(logId, Location.offset(location));
        } finally {
            release(file);
        }
    }

    /// Starts to read an entry. In a packed segment, it waits for the page of the directory.
    void prefetchEntry(int logId, long location, int length) throws IOException {
        SegmentFile file = acquire(Location.segment(location));
        try {
            file.prefetchEntry(logId, Location.offset(location), length);
        } finally {
            release(file);
        }
    }

    private <T extends @Nullable Object> T read(long location, FileRead<T> read)
            throws IOException {
        while (true) {
            SegmentFile file = acquire(Location.segment(location));
            T result;
            boolean isReplaced;
            try {
                result = read.from(file);
            } finally {
                isReplaced = release(file);
            }
            // An erasure may have overwritten the block. And after an interrupt, a file is opened
            // again by its name, which may be the new file by now.
            if (!isReplaced) {
                return result;
            }
        }
    }

    /// Copies the first entries of a result, as far as they are in mapped segments that are neither
    /// compacted nor packed.
    ///
    /// @return their unchecked bytes, one after the other; empty if a page cannot be read
    ByteBuffer copyMapped(EntryLocations locations, int bytesMax) {
        List<SegmentFile> sources = new ArrayList<>(locations.count());
        int bytes = acquireMapped(locations, bytesMax, sources);
        if (sources.isEmpty()) {
            return NOTHING;
        }
        try {
            return Mapping.access(() -> copy(locations, sources, new byte[bytes]));
        } catch (IOException e) {
            // Reading the entries one by one finds the damaged one.
            return NOTHING;
        } finally {
            releaseAll(sources);
        }
    }

    /// {@return the size of the entries whose files were added to `sources`}
    private synchronized int acquireMapped(
            EntryLocations locations, int bytesMax, List<SegmentFile> sources) {
        int bytes = 0;
        long segment = -1;
        @Nullable SegmentFile file = null;
        for (int i = 0; i < locations.count() && locations.entry(i) == null && !closed; i++) {
            long location = locations.location(i);
            int length = locations.length(i);
            if (location == Location.MISSING) {
                break;
            } else if (Location.segment(location) != segment) {
                segment = Location.segment(location);
                file = files.get(segment);
            }
            if (file == null
                    || length > bytesMax - bytes
                    || !file.hasMapped(Location.offset(location), length)) {
                break;
            }
            file.users++;
            sources.add(file);
            bytes += length;
        }
        return bytes;
    }

    private static ByteBuffer copy(EntryLocations locations, List<SegmentFile> sources, byte[] to) {
        boolean isScan = locations.isScan();
        int at = 0;
        for (int i = 0; i < sources.size(); i++) {
            if (!isScan) {
                sources.get(i)
                        .pages
                        .load(Location.offset(locations.location(i)), locations.length(i));
            }
            MemorySegment.copy(
                    Objects.requireNonNull(sources.get(i).mapped),
                    ValueLayout.JAVA_BYTE,
                    Location.offset(locations.location(i)),
                    to,
                    at,
                    locations.length(i));
            at += locations.length(i);
        }
        return ByteBuffer.wrap(to);
    }

    private synchronized void releaseAll(List<SegmentFile> sources) {
        for (SegmentFile file : sources) {
            release(file);
        }
    }

    /// Renames a copy of a segment to the segment's name. The old file is closed, and its space
    /// freed, when its last read ends.
    synchronized void replace(Manifest.Segment segment, String copy) throws IOException {
        versions.beginChange(segment.name());
        try {
            disk.rename(copy, segment.path(folder));
        } finally {
            versions.endChange(segment.name());
        }
        reopen(segment.number());
    }

    /// {@return the counts of changes, by which a copy of the bucket notices them}
    FileVersions versions() {
        return versions;
    }

    /// Has all reads of a segment use its file as it is now, also those that are running.
    synchronized void reopen(long number) {
        @Nullable SegmentFile old = files.remove(number);
        if (old != null) {
            old.isReplaced = true;
            if (old.users == 0) {
                close(old);
            }
        }
    }

    private synchronized SegmentFile acquire(long number) throws IOException {
        if (closed) {
            throw new IOException("closed");
        }
        @Nullable SegmentFile file = files.get(number);
        if (file == null || file.isOutgrown) {
            reopen(number);
            file = open(number);
        }
        file.users++;
        if (!Mapping.NATIVE && file.mapped == null && mayMap(number, file)) {
            file.map();
        }
        return file;
    }

    private boolean mayMap(long number, SegmentFile file) {
        long open = openSegment.getAsLong();
        return !file.hasMappingFailed
                && (number < open || (number == open && file.file.isMappingLive()));
    }

    private SegmentFile open(long number) throws IOException {
        Manifest.Segment segment = segments.get(number);
        if (segment == null) {
            throw new IOException("no segment " + number);
        }
        SegmentFile file =
                new SegmentFile(
                        CompactedFile.open(disk, segment.path(folder), segment.salt()),
                        segment.salt());
        if (!file.isInDoubt) {
            makeRoomFor(file);
            files.put(number, file);
        }
        return file;
    }

    /// Makes room for another file: raises the limit if possible, and otherwise closes files.
    private void makeRoomFor(SegmentFile next) {
        // The directory of a compacted segment takes too much heap for that.
        if (files.size() >= filesMax && next.compacted == null && disk.takeSpareDescriptor()) {
            filesMax++;
        }
        Iterator<SegmentFile> eldest = files.values().iterator();
        while (files.size() >= filesMax && eldest.hasNext()) {
            SegmentFile file = eldest.next();
            if (file.users == 0) {
                close(file);
                eldest.remove();
            }
        }
    }

    /// {@return whether the file was replaced while it was in use}
    private synchronized boolean release(SegmentFile file) {
        file.users--;
        if ((closed || file.isReplaced || file.isInDoubt) && file.users == 0) {
            close(file);
        }
        return file.isReplaced;
    }

    private void close(SegmentFile file) {
        // Its block may have content that is about to be destroyed.
        blocks.evict(file);
        file.close();
    }

    @Override
    public synchronized void close() {
        closed = true;
        for (SegmentFile file : files.values()) {
            if (file.users == 0) {
                close(file);
            }
        }
    }
}
