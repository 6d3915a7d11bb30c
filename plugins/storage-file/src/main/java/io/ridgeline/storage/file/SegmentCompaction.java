package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.CompactedFile;
import io.ridgeline.storage.file.segment.EntryEraser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Frees space in a segment that is not to be packed, and keeps its batches (decisions 23 and 32).
/// It reads the segment twice: to measure the space to free, and to write a [CompactedFile].
final class SegmentCompaction implements SegmentRewrite {
    /// The size of a step. While the disk writes one, the syncs of the writer wait.
    private static final int STEP_BYTES = 1 << 20;

    private final Parts parts;
    private final BucketFolder folder;
    private final Manifest.Segment segment;
    private final SegmentSize size;
    private final IntPredicate isDropped;
    private final DiskFile original;
    private final EntryPurger purger;
    private @Nullable EntryEraser eraser;
    private @Nullable SegmentCopy copy;
    private CompactedFile.@Nullable Writer writer;

    SegmentCompaction(
            Parts parts, Manifest.Segment segment, SegmentSize size, IntPredicate isDropped)
            throws IOException {
        this.parts = parts;
        this.folder = parts.folder();
        this.segment = segment;
        this.size = size;
        this.isDropped = isDropped;
        purger = new EntryPurger(parts.trimmed().logs());
        original = CompactedFile.open(folder.disk(), segment.path(folder.path()), segment.salt());
    }

    @Override
    public long number() {
        return segment.number();
    }

    @Override
    public boolean step() throws IOException {
        if (eraser == null) {
            eraser =
                    new EntryEraser(
                            segment.number(), segment.salt(), original, isDropped, purger::purge);
        }
        for (int bytes = 0; bytes < STEP_BYTES && eraser.hasNext(); ) {
            ByteBuffer piece = eraser.next();
            bytes += piece.remaining();
            if (writer != null) {
                writer.append(piece);
            }
        }
        if (eraser.hasFailed()) {
            return end(0);
        }
        if (eraser.hasNext()) {
            if (copy != null) {
                copy.file().sync();
            }
            return true;
        }
        if (copy == null || writer == null) {
            return beginCopy(eraser.erasedBytes(), eraser.purgedBytes());
        }
        writer.finish();
        copy.replace(segment, FileStorage.COMPACTED_FORMAT_VERSION);
        return end(0);
    }

    /// {@return false if a copy would free too little}
    private boolean beginCopy(long erasedBytes, long purgedBytes) throws IOException {
        if (!size.isWorthDropping(erasedBytes) && !size.isWorthPurging(purgedBytes)) {
            return end(purgedBytes);
        }
        parts.reserve()
                .makeRoom(
                        size.storedBytes() - erasedBytes - purgedBytes,
                        folder.path(SegmentCopy.NAME));
        copy = new SegmentCopy(folder, parts.segments());
        writer = new CompactedFile.Writer(copy.file(), (int) original.size(), segment.salt());
        eraser = null;
        return true;
    }

    /// @param unpurgedBytes the size of the trimmed events that stay because they are too few
    private boolean end(long unpurgedBytes) {
        parts.trimmed().measured(segment.number(), unpurgedBytes);
        return false;
    }

    @Override
    public void close() {
        original.close();
        if (copy != null) {
            copy.close();
        }
    }
}
