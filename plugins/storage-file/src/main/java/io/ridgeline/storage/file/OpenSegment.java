package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.Zeros;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;
import java.nio.ByteBuffer;

/// A segment that is open for writing. Its space is allocated in advance, by writing zeros. For one
/// thread at a time.
final class OpenSegment implements AutoCloseable {
    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(1 << 20).asReadOnlyBuffer();

    private final Manifest.Segment segment;
    private final DiskFile file;
    private int capacity;
    private int allocatedEnd;

    private OpenSegment(Manifest.Segment segment, DiskFile file, int capacity, int allocatedEnd) {
        this.segment = segment;
        this.file = file;
        this.capacity = capacity;
        this.allocatedEnd = allocatedEnd;
    }

    /// Creates the file of a new segment.
    static OpenSegment create(BucketFolder folder, Manifest.Segment segment, int capacity)
            throws IOException {
        DiskFile file = folder.disk().open(segment.path(folder.path()), true);
        return new OpenSegment(segment, file, capacity, 0);
    }

    /// Opens the file of a segment that a former process has written.
    static OpenSegment reopen(BucketFolder folder, Manifest.Segment segment, int capacity)
            throws IOException {
        DiskFile file = folder.disk().open(segment.path(folder.path()), false);
        int size = (int) file.size();
        return new OpenSegment(segment, file, Math.max(size, capacity), size);
    }

    Manifest.Segment segment() {
        return segment;
    }

    long number() {
        return segment.number();
    }

    /// {@return the size at which the segment is full}
    int capacity() {
        return capacity;
    }

    void ensureCapacity(int bytes) {
        capacity = Math.max(capacity, bytes);
    }

    /// {@return the offset up to which space is allocated}
    int allocatedEnd() {
        return allocatedEnd;
    }

    boolean isAllocated() {
        return allocatedEnd >= capacity;
    }

    /// Allocates space up to an offset, and a little more if the disk has it.
    ///
    /// @throws Disk.FullException if there is not enough space up to the offset
    void allocate(int end) throws IOException {
        // The reserve grows with the number of partitions, and can outgrow a segment that exists
        // already.
        ensureCapacity(end);
        while (allocatedEnd < end) {
            int chunk = Math.min(ZEROS.capacity(), capacity - allocatedEnd);
            int needed = Math.min(chunk, end - allocatedEnd);
            try {
                writeZeros(chunk);
            } catch (Disk.FullException e) {
                if (needed == chunk) {
                    throw e;
                }
                writeZeros(needed);
            }
        }
    }

    private void writeZeros(int bytes) throws IOException {
        file.fill(ZEROS.duplicate().limit(bytes), allocatedEnd);
        allocatedEnd += bytes;
    }

    /// Overwrites everything from an offset on with zeros.
    ///
    /// @param always whether to write zeros even where zeros can be read
    void clear(int from, boolean always) throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(ZEROS.capacity());
        long size = file.size();
        for (long at = from; at < size; at += ZEROS.capacity()) {
            int length = (int) Math.min(ZEROS.capacity(), size - at);
            piece.clear().limit(length);
            if (always || !isZero(piece, at)) {
                file.write(ZEROS.duplicate().limit(length), at);
            }
        }
    }

    private boolean isZero(ByteBuffer piece, long at) {
        try {
            file.read(piece, at);
        } catch (IOException e) {
            // Writing may repair a bad sector.
            return false;
        }
        return Zeros.isZero(piece, 0, piece.position());
    }

    void write(ByteBuffer from, int offset) throws IOException {
        int end = offset + from.remaining();
        file.write(from, offset);
        allocatedEnd = Math.max(allocatedEnd, end);
    }

    void sync() throws IOException {
        file.sync();
    }

    /// Gives space back to the disk.
    ///
    /// @return false if the file is not longer than `bytesKept`
    boolean release(int bytesKept) throws IOException {
        // If an allocation failed, the file may be longer than the space that counts as allocated.
        if (file.size() <= bytesKept) {
            return false;
        }
        file.truncate(bytesKept);
        allocatedEnd = Math.min(allocatedEnd, bytesKept);
        return true;
    }

    @Override
    public void close() {
        file.close();
    }
}
