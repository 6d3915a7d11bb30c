package io.ridgeline.storage.file;

import io.ridgeline.storage.file.manifest.BucketFolder;
import java.io.IOException;
import java.util.function.LongSupplier;

/// Replaces a full segment by a smaller copy, in small steps. Not thread-safe.
///
/// Both are equivalent for all events that are neither trimmed nor in a dropped log, so a crash may
/// leave either one.
sealed interface SegmentRewrite extends AutoCloseable permits SegmentCompaction, SegmentPacking {
    /// The parts of a bucket that a rewrite works on.
    ///
    /// @param syncedEnd the location before which all batches are synced; earlier segments never
    ///   change
    record Parts(
            BucketFolder folder,
            SegmentFileCache segments,
            TrimmedSpace trimmed,
            DiskReserve reserve,
            LongSupplier syncedEnd) {}

    /// {@return the number of the segment}
    long number();

    /// Does a piece of work.
    ///
    /// @return whether there is more to do
    boolean step() throws IOException;

    /// Deletes the file of unfinished work.
    @Override
    void close();
}
