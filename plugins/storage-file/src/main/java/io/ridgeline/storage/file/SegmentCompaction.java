package io.ridgeline.storage.file;

import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.EntryEraser;
import java.io.IOException;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Frees space in a segment that is not to be packed, and keeps its batches (decision 23). It reads
/// the segment twice: to measure the space to free, and to write the copy.
final class SegmentCompaction implements SegmentRewrite {
    private final Parts parts;
    private final BucketFolder folder;
    private final Manifest.Segment segment;
    private final SegmentSize size;
    private final IntPredicate isDropped;
    private final TwoPassCopy copy;
    private final EntryPurger purger;
    private @Nullable EntryEraser eraser;

    SegmentCompaction(
            Parts parts, Manifest.Segment segment, SegmentSize size, IntPredicate isDropped)
            throws IOException {
        this.parts = parts;
        this.folder = parts.folder();
        this.segment = segment;
        this.size = size;
        this.isDropped = isDropped;
        purger = new EntryPurger(parts.trimmed().logs());
        copy = new TwoPassCopy(folder, parts.segments(), segment);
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
                            segment.number(),
                            segment.salt(),
                            copy.original(),
                            isDropped,
                            purger::purge);
        }
        copy.step(eraser);
        if (eraser.hasFailed()) {
            return end(0);
        }
        if (eraser.hasNext()) {
            return true;
        }
        if (!copy.isInSecondPass()) {
            return beginCopy(eraser.erasedBytes(), eraser.purgedBytes());
        }
        copy.finish().replace(segment);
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
        copy.beginSecondPass();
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
        copy.close();
    }
}
