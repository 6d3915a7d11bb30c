package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.segment.SegmentHeader;
import java.io.IOException;
import java.util.function.IntSupplier;

/// The disk space of a bucket that client writes must leave free, so that hard states and epoch
/// starts can be written on a full disk (H18). Only for the bucket's owner.
///
/// The reserve is allocated space after the last record: in the open segment, or in the next one if
/// the open one is too full. It suffices for several restarts on a full disk.
///
/// On a copy-on-write file system, allocated space cannot be overwritten once the disk is full.
/// There, a write gets its space by shortening the next segment.
final class DiskReserve {
    private static final int BYTES_MIN = 16 << 10;
    private static final int BYTES_MAX = 256 << 10;
    private static final int SEGMENT_SHARE = 8;
    private static final int PARTITION_BYTES = 1024;

    /// Space for small files such as the manifest.
    private static final int SMALL_FILE_BYTES = 64 << 10;

    /// The free space below which a copy-on-write file system may refuse any write.
    private static final int MARK_MARGIN_BYTES = 1 << 20;

    private static final long CHECK_INTERVAL_NANOS = 1_000_000_000;

    /// Another program can fill the disk at any moment, and within the interval a burst of appends
    /// would use up the rest. So the free space is also checked as the log grows.
    private static final int CHECKS_PER_SEGMENT = 8;

    private final Disk disk;
    private final SegmentPreallocator preallocator;
    private final int segmentBytes;
    private final Headroom headroom;
    private final IntSupplier partitions;
    private boolean isFull;
    private long usableBytes;
    private long checkedAt;
    private long checkedEnd;

    // The parts of the headroom at the last check.
    private long segmentsHeadroomBytes;
    private long followerHeadroomBytes;
    private long indexHeadroomBytes;

    /// @param partitions the number of partitions in the bucket
    DiskReserve(
            Disk disk,
            SegmentPreallocator preallocator,
            int segmentBytes,
            Headroom headroom,
            IntSupplier partitions) {
        this.headroom = headroom;
        this.disk = disk;
        this.preallocator = preallocator;
        this.segmentBytes = segmentBytes;
        this.partitions = partitions;
    }

    /// {@return the size of the reserve}
    int bytes() {
        return Math.clamp(segmentBytes / SEGMENT_SHARE, BYTES_MIN, BYTES_MAX)
                + PARTITION_BYTES * partitions.getAsInt();
    }

    /// {@return the length of both headers of a new segment}
    int segmentHeaderBytes() {
        return 2 * SegmentHeader.copyBytes(partitions.getAsInt());
    }

    /// {@return the size that a new segment needs to have the reserve}
    int segmentBytesMin() {
        return segmentHeaderBytes() + 2 * bytes();
    }

    boolean isInNextSegment() {
        return preallocator.allocatedBytes() >= segmentBytesMin();
    }

    /// Allocates the reserve in the next segment.
    ///
    /// @throws Disk.FullException if there is not enough space
    void allocateInNextSegment() throws IOException {
        preallocator.allocate(segmentBytesMin());
    }

    /// Gives the space of the next segment back to the disk, except for the reserve.
    ///
    /// @return false if there was no such space
    boolean releaseNextSegment() throws IOException {
        return preallocator.release(segmentBytesMin());
    }

    /// Notes that a write has failed for lack of space.
    void diskIsFull() {
        isFull = true;
    }

    /// {@return the size up to which any record of a client can be written}
    long clientBytesFree(LogWriter writer) {
        long now = disk.nanoTime();
        boolean isDue = checkedAt == 0 || now - checkedAt > CHECK_INTERVAL_NANOS;
        boolean hasGrown = writer.writtenEnd() - checkedEnd > segmentBytes / CHECKS_PER_SEGMENT;
        long lowBytes = 3L * segmentBytes + 2 * segmentsHeadroomBytes + indexHeadroomBytes;
        if (isDue || hasGrown || usableBytes < lowBytes) {
            indexHeadroomBytes = headroom.forIndex();
            checkedEnd = writer.writtenEnd();
            try {
                usableBytes = disk.usableBytes();
            } catch (IOException e) {
                usableBytes = 0;
            }
        }
        if (isDue) {
            checkedAt = now == 0 ? 1 : now;
            isFull = false;
            segmentsHeadroomBytes = headroom.forSegments();
            followerHeadroomBytes = headroom.forSegmentsAtFollower();
        }
        long unallocated = isFull ? 0 : Math.max(0, usableBytes - SMALL_FILE_BYTES);
        long free = clientBytesFree(writer, unallocated);
        if (disk.isCopyOnWrite()) {
            free = Math.min(free, unallocated + releasableBytes() - bytes() - writer.dirtyBytes());
        }
        return Math.max(0, free);
    }

    private long releasableBytes() {
        return Math.max(0, preallocator.allocatedBytes() - segmentBytesMin());
    }

    /// {@return whether a record of a client may be added to the allocated space of the log}
    boolean canOverwrite(LogWriter writer, int recordBytes) {
        return !disk.isCopyOnWrite() || clientBytesFree(writer) >= recordBytes;
    }

    /// {@return whether a mark may be written, which is not worth shortening the next segment}
    boolean canWriteMark() throws IOException {
        return !disk.isCopyOnWrite() || disk.usableBytes() >= MARK_MARGIN_BYTES;
    }

    /// Makes room after the disk has refused to overwrite allocated space.
    ///
    /// @return whether the write should be repeated
    boolean makeRoomToOverwrite() throws IOException {
        diskIsFull();
        return disk.isCopyOnWrite() && releaseNextSegment();
    }

    /// {@return the part of [#clientBytesFree] that leaves the headroom for deleting}
    long appendBytesFree(LogWriter writer) {
        long free = clientBytesFree(writer);
        return Math.clamp(usableBytes - segmentsHeadroomBytes - indexHeadroomBytes, 0, free);
    }

    /// {@return the part of [#clientBytesFree] that leaves the space for one rewrite} The allocated
    /// space of the open segment is of no use to a rewrite, so it counts in any case.
    long replicatedBytesFree(LogWriter writer) {
        long free = clientBytesFree(writer);
        long spare = usableBytes - followerHeadroomBytes - indexHeadroomBytes;
        return Math.clamp(Math.max(spare, writer.bytesAllocated()), 0, free);
    }

    /// Gives the next segment's space back if the disk lacks some for a rewrite. Any thread may
    /// call it.
    ///
    /// @throws Disk.FullException if that does not suffice
    void makeRoom(long bytes, String path) throws IOException {
        if (disk.usableBytes() < bytes + SMALL_FILE_BYTES) {
            releaseNextSegment();
        }
        if (disk.usableBytes() < bytes) {
            throw new Disk.FullException("no space for " + path);
        }
    }

    /// @param unallocated the number of bytes by which files can still grow
    private long clientBytesFree(LogWriter writer, long unallocated) {
        int reserve = bytes();
        long inNextSegment = preallocator.allocatedBytes();
        long next =
                inNextSegment
                        + unallocated
                        - segmentHeaderBytes()
                        - 3L * SegmentHeader.PAGE_BYTES
                        - reserve;
        long here = writer.bytesToCapacity();
        if (here == 0) {
            return next;
        }
        long space = writer.bytesAllocated() + unallocated;
        if (isInNextSegment()) {
            long all = space + Math.max(0, inNextSegment - segmentBytesMin());
            return all < here ? all : Math.max(here, next);
        }
        if (space < here) {
            return space - reserve;
        }
        // After a record that fills the open segment, the reserve moves to the next one.
        long rest = unallocated - (segmentBytesMin() - inNextSegment);
        if (rest < 0) {
            return here - reserve;
        }
        long withReserveInNext = writer.bytesAllocated() + rest;
        return withReserveInNext < here
                ? Math.max(here - reserve, withReserveInNext)
                : Math.max(here, next);
    }
}
