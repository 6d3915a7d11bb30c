package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.Mapping;
import io.ridgeline.storage.file.disk.PageCacheMisses;
import io.ridgeline.storage.file.disk.PageLoader;
import io.ridgeline.storage.file.disk.Prefetcher;
import io.ridgeline.storage.file.packed.BlockAddress;
import io.ridgeline.storage.file.packed.PackedFile;
import io.ridgeline.storage.file.packed.PackedRecord;
import io.ridgeline.storage.file.segment.CompactedFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A plain, compacted or packed segment that is open for reading. Any thread may read it. The lock
/// of its [SegmentFileCache] guards [#map], [#close] and the fields that are neither final nor
/// volatile.
final class SegmentFile {
    /// A longer read takes noticeable time even from the page cache.
    private static final int LOOKUP_BYTES_MAX = 8 << 10;

    final DiskFile file;

    /// Null unless the segment is compacted.
    final @Nullable CompactedFile compacted;

    /// Null unless the segment is packed.
    final @Nullable PackedFile packed;

    final Mapping mapping = new Mapping();
    volatile @Nullable MemorySegment mapped;

    /// Whether the file has grown beyond its mapping, as the open segment can.
    volatile boolean isOutgrown;

    PageLoader pages = new PageLoader(MemorySegment.NULL);
    boolean hasMappingFailed;
    boolean isReplaced;
    boolean isInDoubt;
    int users;

    SegmentFile(DiskFile file, long salt) {
        PackedFile found = null;
        try {
            found = PackedFile.openOrThrow(file, salt);
        } catch (IOException _) {
            // The rest of a plain segment may be readable. The next read finds out again.
            isInDoubt = true;
        }
        this.packed = found;
        this.compacted = file instanceof CompactedFile view ? view : null;
        this.file = compacted == null ? file : compacted.stored();
    }

    void map() {
        try {
            MemorySegment whole = mapping.map(file);
            pages = new PageLoader(whole);
            mapped = whole;
        } catch (IOException e) {
            // The number of mappings is limited. The file can be read without one.
            hasMappingFailed = true;
        }
    }

    boolean hasMapped(long offset, int length) {
        return compacted == null
                && packed == null
                && mapped != null
                && offset + length <= mapped.byteSize();
    }

    @Nullable ByteBuffer read(int offset, int length) throws IOException {
        if (packed != null) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.allocate(length);
        if (compacted == null) {
            readStored(bytes, offset);
        } else {
            compacted.read(this::readStored, bytes, offset);
        }
        return bytes.flip();
    }

    /// @param skipsLoader see [SegmentFileCache#readBlock]
    List<PackedRecord> readBlock(int logId, int offset, boolean skipsLoader) throws IOException {
        return packed == null
                ? List.of()
                : packed.through((to, at) -> readStored(to, at, skipsLoader))
                        .blockWith(logId, offset);
    }

    /// @param skipsLoader see [SegmentFileCache#readBlock]
    @Nullable PackedRecord readEntry(int logId, int offset, boolean skipsLoader)
            throws IOException {
        return packed == null
                ? null
                : packed.through((to, at) -> readStored(to, at, skipsLoader)).entry(logId, offset);
    }

    void prefetchDirectory(int logId, int offset) {
        PackedFile.Extent page = packed == null ? null : packed.directoryPageOf(logId, offset);
        if (page != null) {
            prefetchStored(page.position(), page.length());
        }
    }

    /// Call [#prefetchDirectory] first.
    void prefetchEntry(int logId, int offset, int length) throws IOException {
        if (packed != null) {
            BlockAddress block =
                    packed.through((to, at) -> readStored(to, at, true)).addressOf(logId, offset);
            if (block != null) {
                prefetchStored(block.position(), block.length());
            }
        } else if (compacted == null) {
            prefetchStored(offset, length);
        } else if (offset < compacted.size()) {
            // Only the block's table has the exact place, but the entry often shares its page.
            prefetchStored(compacted.blockPosition(offset), length);
        }
    }

    private void prefetchStored(long offset, int length) {
        MemorySegment source = mapped;
        if (Mapping.NATIVE) {
            int count = Math.clamp(length, 0, LOOKUP_BYTES_MAX);
            Prefetcher.request(() -> readTimed(ByteBuffer.allocate(count), offset));
        } else if (source != null && length > 0 && offset + length <= source.byteSize()) {
            pages.request(offset, length);
        }
    }

    private int readStored(ByteBuffer to, long offset) throws IOException {
        return readStored(to, offset, false);
    }

    private int readStored(ByteBuffer to, long offset, boolean skipsLoader) throws IOException {
        MemorySegment source = mapped;
        int count = to.remaining();
        if (source == null) {
            return Mapping.NATIVE && !skipsLoader ? readTimed(to, offset) : file.read(to, offset);
        } else if (offset + count > source.byteSize()) {
            int read = file.read(to, offset);
            // An erasure adds blocks to a packed file, and has it opened again when it is done.
            if (packed == null && read > 0 && offset + read > source.byteSize()) {
                isOutgrown = true;
            }
            return read;
        }
        Mapping.access(() -> {
            if (!skipsLoader) {
                pages.load(offset, count);
            }
            return MemorySegment.ofBuffer(to).copyFrom(source.asSlice(offset, count));
        });
        to.position(to.position() + count);
        return count;
    }

    /// Without a mapping, only the time tells whether the pages were in memory.
    private int readTimed(ByteBuffer to, long offset) throws IOException {
        long startedAt = System.nanoTime();
        int count = file.read(to, offset);
        if (count <= LOOKUP_BYTES_MAX) {
            PageCacheMisses.onUnmappedRead(System.nanoTime() - startedAt);
        }
        return count;
    }

    void close() {
        mapping.close();
        file.close();
    }
}
