package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.CompactedFile;
import io.ridgeline.storage.file.segment.SegmentPieces;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Copies a segment that is not packed to a [CompactedFile], in steps. The first pass only reads,
/// so that the caller can decide whether the second one is needed.
final class TwoPassCopy implements AutoCloseable {
    /// The size of a step. While the disk writes one, the syncs of the writer wait.
    private static final int STEP_BYTES = 1 << 20;

    private final BucketFolder folder;
    private final SegmentFileCache segments;
    private final Manifest.Segment segment;
    private final DiskFile original;
    private @Nullable SegmentCopy copy;
    private CompactedFile.@Nullable Writer writer;

    TwoPassCopy(BucketFolder folder, SegmentFileCache segments, Manifest.Segment segment)
            throws IOException {
        this.folder = folder;
        this.segments = segments;
        this.segment = segment;
        original = CompactedFile.open(folder.disk(), segment.path(folder.path()), segment.salt());
    }

    DiskFile original() {
        return original;
    }

    /// Takes the pieces of one step. In the second pass, it writes them, and syncs them unless they
    /// are the last ones.
    void step(SegmentPieces pieces) throws IOException {
        for (int bytes = 0; bytes < STEP_BYTES && pieces.hasNext(); ) {
            ByteBuffer piece = pieces.next();
            bytes += piece.remaining();
            if (writer != null) {
                writer.append(piece);
            }
        }
        if (copy != null && pieces.hasNext()) {
            copy.file().sync();
        }
    }

    void beginSecondPass() throws IOException {
        copy = new SegmentCopy(folder, segments);
        writer = new CompactedFile.Writer(copy.file(), (int) original.size(), segment.salt());
    }

    boolean isInSecondPass() {
        return writer != null;
    }

    /// Ends the second pass.
    ///
    /// @return the synced copy, which can replace the segment
    SegmentCopy finish() throws IOException {
        Objects.requireNonNull(writer).finish();
        return Objects.requireNonNull(copy);
    }

    @Override
    public void close() {
        original.close();
        if (copy != null) {
            copy.close();
        }
    }
}
