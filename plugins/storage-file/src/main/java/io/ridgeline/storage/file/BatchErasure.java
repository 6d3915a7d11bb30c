package io.ridgeline.storage.file;

import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.Location;
import io.ridgeline.storage.file.segment.SegmentSanitizer;
import java.io.IOException;
import java.util.function.LongSupplier;

/// Sanitizes a segment that is not packed. It reads the segment once to learn whether anything must
/// be destroyed, and if so, again to write the copy that replaces it.
final class BatchErasure implements SegmentErasure {
    private final BucketFolder folder;
    private final Manifest.Segment segment;
    private final ErasureRequest request;
    private final ErasurePolicy policy;
    private final DiskReserve reserve;
    private final LongSupplier syncedEnd;
    private final TwoPassCopy copy;

    /// Whether the current pass reads the whole segment.
    private boolean isWhole;

    private SegmentSanitizer sanitizer;

    BatchErasure(ErasureJob.Parts parts, Manifest.Segment segment, ErasureRequest request)
            throws IOException {
        this.reserve = parts.reserve();
        this.folder = parts.folder();
        this.segment = segment;
        this.request = request;
        this.policy = new ErasurePolicy(request, parts.index(), parts.entries(), segment.number());
        this.syncedEnd = parts.syncedEnd();
        this.copy = new TwoPassCopy(folder, parts.segments(), segment);
        try {
            this.sanitizer = beginPass();
        } catch (IOException e) {
            copy.close();
            throw e;
        }
    }

    private SegmentSanitizer beginPass() throws IOException {
        long end = syncedEnd.getAsLong();
        isWhole = Location.segment(end) > segment.number();
        return new SegmentSanitizer(
                segment.number(),
                segment.salt(),
                copy.original(),
                isWhole ? Long.MAX_VALUE : Location.offset(end),
                request.droppedLogs()::get,
                policy);
    }

    @Override
    public long number() {
        return segment.number();
    }

    @Override
    public boolean isSettled() {
        return isWhole && policy.isSettled();
    }

    @Override
    public Status step() throws IOException {
        copy.step(sanitizer);
        if (sanitizer.hasNext()) {
            return Status.WORKING;
        } else if (copy.isInSecondPass()) {
            replace(copy.finish());
            return Status.DONE;
        } else if (!sanitizer.isChanged()) {
            return Status.DONE;
        }
        reserve.makeRoom(sanitizer.keptBytes(), folder.path(SegmentCopy.NAME));
        if (Location.segment(syncedEnd.getAsLong()) == segment.number()) {
            return Status.OPEN;
        }
        copy.beginSecondPass();
        sanitizer = beginPass();
        return Status.WORKING;
    }

    private void replace(SegmentCopy finished) throws IOException {
        // No recovery may take the truncations and repairs that the copy relies on for a torn
        // write.
        folder.raiseProvenEnd(syncedEnd.getAsLong());
        finished.replace(segment);
    }

    @Override
    public void close() {
        copy.close();
    }
}
