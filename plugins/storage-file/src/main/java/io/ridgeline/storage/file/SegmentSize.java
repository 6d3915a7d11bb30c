package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.packed.BlockAddress;
import io.ridgeline.storage.file.packed.PackedFile;
import java.io.IOException;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// The size of a full segment, which tells whether a rewrite is worth its cost.
///
/// @param storedBytes the size of the file
/// @param contentBytes the same before compression
/// @param unusedBytes the space that erasures and dropped logs have left in a packed file
record SegmentSize(boolean isPacked, long storedBytes, long contentBytes, long unusedBytes) {
    /// A segment is rewritten if dropped logs take at least this share of its file.
    private static final double DROPPED_SHARE_MIN = 0.05;

    /// The same for trimmed and erased events. These recur, so this limits the write amplification:
    /// at most four bytes are written for each one that is freed.
    private static final double DELETED_SHARE_MIN = 0.2;

    /// Reads the size.
    ///
    /// @param isDropped tests the id of a log; null to count the blocks of all logs as used, which
    ///   saves reading most directories
    static SegmentSize of(
            BucketFolder folder, Manifest.Segment segment, @Nullable IntPredicate isDropped)
            throws IOException {
        try (DiskFile file = folder.disk().openForReading(segment.path(folder.path()))) {
            long size = file.size();
            PackedFile packed = PackedFile.open(file, segment.salt());
            if (packed == null) {
                return new SegmentSize(false, size, size, 0);
            }
            long unused = 0;
            if (isDropped != null || size > packed.packedBytes()) {
                unused = size - packed.tableBytes();
                for (BlockAddress block : packed.blocks()) {
                    unused -=
                            isDropped != null && isDropped.test(block.logId()) ? 0 : block.length();
                }
            }
            return new SegmentSize(true, size, packed.contentBytes(), unused);
        }
    }

    boolean isWorthDropping(long droppedBytes) {
        return droppedBytes >= storedBytes * DROPPED_SHARE_MIN;
    }

    /// {@return the share of the file that a rewrite would free}
    ///
    /// @param trimmedBytes the size of its trimmed events before compression
    double freeableShare(long trimmedBytes) {
        // A damaged file may be empty.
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
