package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.CompactedFile;
import io.ridgeline.storage.file.segment.Location;
import io.ridgeline.storage.file.segment.SegmentSanitizer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Sanitizes a segment that is not packed. It reads the segment once to learn whether anything must
/// be destroyed, and if so, again to write the copy that replaces it.
final class BatchErasure implements SegmentErasure {
    private static final int STEP_BYTES = 1 << 20;

    private final BucketFolder folder;

    private final SegmentFileCache segments;
    private final Manifest.Segment segment;
    private final ErasureRequest request;
    private final ErasurePolicy policy;
    private final DiskReserve reserve;
    private final LongSupplier syncedEnd;

    private final DiskFile original;

    /// Whether the current pass reads the whole segment.
    private boolean isWhole;

    private SegmentSanitizer sanitizer;
    private @Nullable SegmentCopy copy;
    private CompactedFile.@Nullable Writer writer;

    BatchErasure(ErasureJob.Parts parts, Manifest.Segment segment, ErasureRequest request)
            throws IOException {
        this.reserve = parts.reserve();
        this.folder = parts.folder();
        this.segments = parts.segments();
        this.segment = segment;
        this.request = request;
        this.policy = new ErasurePolicy(request, parts.index(), parts.entries(), segment.number());
        this.syncedEnd = parts.syncedEnd();
        this.original =
                CompactedFile.open(folder.disk(), segment.path(folder.path()), segment.salt());
        try {
            this.sanitizer = beginPass();
        } catch (IOException e) {
            original.close();
            throw e;
        }
    }

    private SegmentSanitizer beginPass() throws IOException {
        long end = syncedEnd.getAsLong();
        isWhole = Location.segment(end) > segment.number();
        return new SegmentSanitizer(
                segment.number(),
                segment.salt(),
                original,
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
        for (int bytes = 0; bytes < STEP_BYTES && sanitizer.hasNext(); ) {
            ByteBuffer piece = sanitizer.next();
            bytes += piece.remaining();
            if (writer != null) {
                writer.append(piece);
            }
        }
        if (sanitizer.hasNext()) {
            if (copy != null) {
                copy.file().sync();
            }
            return Status.WORKING;
        } else if (copy != null && writer != null) {
            writer.finish();
            replace(copy);
            return Status.DONE;
        } else if (!sanitizer.isChanged()) {
            return Status.DONE;
        }
        reserve.makeRoom(sanitizer.keptBytes(), folder.path(SegmentCopy.NAME));
        if (Location.segment(syncedEnd.getAsLong()) == segment.number()) {
            return Status.OPEN;
        }
        copy = new SegmentCopy(folder, segments);
        writer = new CompactedFile.Writer(copy.file(), (int) original.size(), segment.salt());
        sanitizer = beginPass();
        return Status.WORKING;
    }

    private void replace(SegmentCopy finished) throws IOException {
        // No recovery may take the truncations and repairs that the copy relies on for a torn
        // write.
        folder.raiseProvenEnd(syncedEnd.getAsLong());
        finished.replace(
                segment,
                request.erasingLogs().isEmpty()
                        ? FileStorage.COMPACTED_FORMAT_VERSION
                        : FileStorage.ERASED_FORMAT_VERSION);
    }

    @Override
    public void close() {
        original.close();
        if (copy != null) {
            copy.close();
        }
    }
}
