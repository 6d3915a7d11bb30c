package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import java.io.IOException;
import java.nio.ByteBuffer;

/// Replaces the file of a packed segment by an exact copy, in steps. Not thread-safe.
///
/// A [copy-on-write][Disk#isCopyOnWrite] file system keeps overwritten bytes allocated while the
/// file uses any other part of their extent. Only deleting the file makes them free space.
final class SegmentRelocation implements AutoCloseable {
    /// The size of a step. While the disk writes one, the syncs of the writer wait.
    private static final int STEP_BYTES = 1 << 20;

    private final Manifest.Segment segment;
    private final DiskFile original;
    private final SegmentCopy copy;
    private long copiedBytes;

    /// @param original the file of the segment, which the caller closes
    SegmentRelocation(
            BucketFolder folder,
            SegmentFileCache segments,
            Manifest.Segment segment,
            DiskFile original)
            throws IOException {
        this.segment = segment;
        this.original = original;
        this.copy = new SegmentCopy(folder, segments);
    }

    /// Copies a piece.
    ///
    /// @return false once the copy has replaced the segment
    boolean step() throws IOException {
        ByteBuffer piece = ByteBuffer.allocate(STEP_BYTES);
        int count = original.read(piece, copiedBytes);
        copy.file().write(piece.flip(), copiedBytes);
        copy.file().sync();
        copiedBytes += count;
        if (count == STEP_BYTES) {
            return true;
        }
        copy.replace(segment);
        return false;
    }

    @Override
    public void close() {
        copy.close();
    }
}
