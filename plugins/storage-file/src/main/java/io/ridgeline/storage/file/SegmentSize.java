package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.packed.BlockAddress;
import io.ridgeline.storage.file.packed.PackedFile;
import java.io.IOException;
import java.util.function.IntPredicate;

/// The size of a full segment, which tells whether a rewrite is worth its cost.
///
/// @param storedBytes the size of the file; 0 if it is missing
/// @param contentBytes the same before compression
/// @param unusedBytes the space that erasures and dropped logs have left in a packed file
record SegmentSize(boolean isPacked, long storedBytes, long contentBytes, long unusedBytes) {
    /// A segment is rewritten if dropped logs take at least this share of its file.
    private static final double DROPPED_SHARE_MIN = 0.05;

    /// The same for trimmed and erased events. These recur, so this limits the write amplification:
    /// at most four bytes are written for each one that is freed.
    private static final double DELETED_SHARE_MIN = 0.2;

    /// Reads the size, and counts only replaced blocks as unused.
    static SegmentSize of(BucketFolder folder, Manifest.Segment segment) throws IOException {
        String path = segment.path(folder.path());
        if (!folder.disk().exists(path)) {
            return new SegmentSize(false, 0, 0, 0);
        }
        try (DiskFile file = folder.disk().openForReading(path)) {
            long size = file.size();
            PackedFile packed = PackedFile.open(file::read, segment.salt());
            // A new block leaves about as much space as it takes.
            return packed == null
                    ? new SegmentSize(false, size, size, 0)
                    : new SegmentSize(
                            true, size, packed.contentBytes(), size - packed.packedBytes());
        }
    }

    /// {@return the size of a packed segment, with the blocks of dropped logs as unused}
    SegmentSize withDropped(BucketFolder folder, Manifest.Segment segment, IntPredicate isDropped)
            throws IOException {
        try (DiskFile file = folder.disk().openForReading(segment.path(folder.path()))) {
            PackedFile packed = PackedFile.open(file::read, segment.salt());
            if (packed == null) {
                return this;
            }
            long unused = storedBytes - packed.tableBytes();
            for (BlockAddress block : packed.blocks()) {
                unused -= isDropped.test(block.logId()) ? 0 : block.length();
            }
            return new SegmentSize(true, storedBytes, contentBytes, unused);
        }
    }

    boolean isWorthDropping(long droppedBytes) {
        return droppedBytes >= storedBytes * DROPPED_SHARE_MIN;
    }

    /// {@return the share of the file that a rewrite would free}
    ///
    /// @param trimmedBytes the size of its trimmed events before compression
    double freeableShare(long trimmedBytes) {
        return storedBytes == 0
                ? 0
                : Math.min(
                        1,
                        (double) trimmedBytes / Math.max(1, contentBytes)
                                + (double) unusedBytes / storedBytes);
    }

    boolean isWorthPurging(long trimmedBytes) {
        return freeableShare(trimmedBytes) >= DELETED_SHARE_MIN;
    }
}
