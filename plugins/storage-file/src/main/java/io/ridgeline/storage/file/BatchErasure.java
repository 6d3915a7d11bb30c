package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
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

/// Sanitizes one segment. It reads the segment once to learn whether anything must be destroyed,
/// and if so, again to write the copy that replaces it. Not thread-safe.
final class SegmentErasure implements AutoCloseable {
    private static final int STEP_BYTES = 1 << 20;

    /// The result of a step.
    enum Status {
        WORKING,
        /// The segment must be rewritten, but is still being written.
        OPEN,
        DONE
    }

    private final BucketFolder folder;
    private final Disk disk;
    private final SegmentFileCache segments;
    private final Manifest.Segment segment;
    private final ErasureRequest request;
    private final ErasurePolicy policy;
    private final DiskReserve reserve;
    private final LongSupplier syncedEnd;
    private final String copyPath;
    private final DiskFile original;

    /// Whether the current pass reads the whole segment.
    private boolean isWhole;

    private SegmentSanitizer sanitizer;
    private @Nullable DiskFile copy;
    private CompactedFile.@Nullable Writer writer;

    /// @param syncedEnd the location before which all batches are synced
    SegmentErasure(
            BucketFolder folder,
            SegmentFileCache segments,
            Manifest.Segment segment,
            ErasureRequest request,
            ErasurePolicy policy,
            DiskReserve reserve,
            LongSupplier syncedEnd)
            throws IOException {
        this.reserve = reserve;
        this.folder = folder;
        this.disk = folder.disk();
        this.segments = segments;
        this.segment = segment;
        this.request = request;
        this.policy = policy;
        this.syncedEnd = syncedEnd;
        this.copyPath = folder.path(SegmentCompactor.COPY);
        this.original = CompactedFile.open(disk, segment.path(folder.path()), segment.salt());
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

    long number() {
        return segment.number();
    }

    /// {@return whether the segment is settled, once the work is done}
    boolean isSettled() {
        return isWhole && policy.isSettled();
    }

    Status step() throws IOException {
        for (int bytes = 0; bytes < STEP_BYTES && sanitizer.hasNext(); ) {
            ByteBuffer piece = sanitizer.next();
            bytes += piece.remaining();
            if (writer != null) {
                writer.append(piece);
            }
        }
        if (sanitizer.hasNext()) {
            if (copy != null) {
                copy.sync();
            }
            return Status.WORKING;
        } else if (writer != null) {
            writer.finish();
            replace();
            return Status.DONE;
        } else if (!sanitizer.isChanged()) {
            return Status.DONE;
        }
        reserve.makeRoom(sanitizer.keptBytes(), copyPath);
        if (Location.segment(syncedEnd.getAsLong()) == segment.number()) {
            return Status.OPEN;
        }
        disk.delete(copyPath);
        copy = disk.open(copyPath, true);
        writer = new CompactedFile.Writer(copy, (int) original.size(), segment.salt());
        sanitizer = beginPass();
        return Status.WORKING;
    }

    private void replace() throws IOException {
        FileStorage.raiseFormat(
                disk,
                request.erasingLogs().isEmpty()
                        ? FileStorage.COMPACTED_FORMAT_VERSION
                        : FileStorage.ERASED_FORMAT_VERSION);
        // No recovery may take the truncations and repairs that the copy relies on for a torn
        // write.
        long provenEnd = syncedEnd.getAsLong();
        if (folder.manifest().provenEnd() < provenEnd) {
            folder.update(manifest -> manifest.withProvenEnd(provenEnd));
        }
        segments.replace(segment, copyPath);
        disk.syncFolder(folder.path());
    }

    @Override
    public void close() {
        original.close();
        if (copy != null) {
            copy.close();
            ChecksummedFile.deleteIfPossible(disk, copyPath);
        }
    }
}
