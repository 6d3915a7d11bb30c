package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.Disk;
import java.util.function.LongSupplier;

/// The free space that new events must leave to the background work of a bucket, so that deleting
/// and erasing can finish. Any thread may call it.
///
/// That work copies one segment or one run of the index at a time. Runs grow with the store, and so
/// does the headroom.
final class Headroom {
    /// Appends stop while the next segment can still be preallocated. So there is room for trims
    /// and for the copy of a segment even if another program takes the free space.
    private static final int SEGMENTS = 3;

    private static final long BYTES_MIN = 4 << 20;

    /// Space for trims, and for files such as the manifest.
    private static final int SMALL_FILE_BYTES = 64 << 10;

    /// The segments take at most one of this many bytes of a small disk, unless the copy of a
    /// single one needs more.
    private static final int SMALL_DISK_SHARE = 8;

    private final Disk disk;
    private final int segmentBytes;
    private final LongSupplier indexBytes;

    /// @param indexBytes the space that the index needs for an erasure
    Headroom(Disk disk, int segmentBytes, LongSupplier indexBytes) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.indexBytes = indexBytes;
    }

    /// {@return the space that a coordinator leaves free}
    long bytes() {
        return forSegments() + forIndex();
    }

    /// {@return the part for the index}
    long forIndex() {
        return indexBytes.getAsLong();
    }

    /// {@return the part for trims, and for copies of segments}
    long forSegments() {
        long diskBytes = disk.totalBytes();
        return Math.min(
                Math.max(BYTES_MIN, (long) SEGMENTS * segmentBytes),
                Math.max(diskBytes / SMALL_DISK_SHARE, Math.min(copyBytes(), diskBytes / 2)));
    }

    /// {@return the part of [#forSegments] that a follower leaves free, too} It is always less, so
    /// that a follower can store what its coordinator accepts until that learns of the lack.
    /// Otherwise, a trim would wait behind such an event.
    long forSegmentsAtFollower() {
        return Math.min(forSegments() / 4 * 3, copyBytes() + SMALL_FILE_BYTES);
    }

    /// {@return the space for the copy of a segment, with a margin for its tables}
    private long copyBytes() {
        return segmentBytes + segmentBytes / 4L;
    }
}
