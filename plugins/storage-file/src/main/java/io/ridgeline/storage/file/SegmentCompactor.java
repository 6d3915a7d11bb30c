package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.DroppedLogs;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.CompactedFile;
import io.ridgeline.storage.file.segment.EntryEraser;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Frees the disk space of dropped logs: replaces full segments, one at a time, by copies without
/// their entries (decision 23). For one thread at a time, except for [#drop] and [#isDue].
///
/// A segment and its copy are equivalent for all other logs, so a crash may leave either one.
final class SegmentCompactor implements AutoCloseable {
    /// A segment is rewritten if dropped logs take at least this share of its file.
    private static final double DROPPED_SHARE_MIN = 0.05;

    /// The size of a step. While the disk writes one, the syncs of the writer wait.
    private static final int STEP_BYTES = 1 << 20;

    private static final long RETRY_NANOS = 10_000_000_000L;

    private final BucketFolder folder;
    private final Disk disk;
    private final SegmentFileCache segments;
    private final LongSupplier openSegment;

    /// The ids of dropped logs, until they are in the manifest.
    private final AtomicReference<@Nullable BitSet> unsaved = new AtomicReference<>();

    private volatile long retryAt;
    private @Nullable Rewrite rewrite;

    /// @param openSegment the segment of the last sync; earlier ones never change
    SegmentCompactor(BucketFolder folder, SegmentFileCache segments, LongSupplier openSegment) {
        this.folder = folder;
        this.disk = folder.disk();
        this.segments = segments;
        this.openSegment = openSegment;
        this.retryAt = disk.nanoTime();
    }

    /// Sets the ids of all logs that no crash can bring back.
    void drop(BitSet logIds) {
        if (!logIds.equals(folder.manifest().dropped().ids())) {
            unsaved.set(logIds);
        }
    }

    /// {@return whether [#step] has work to do}
    boolean isDue() {
        DroppedLogs dropped = folder.manifest().dropped();
        long last = Math.min(dropped.lastSegment(), openSegment.getAsLong() - 1);
        return (unsaved.get() != null || dropped.nextSegment() <= last)
                && disk.nanoTime() - retryAt >= 0;
    }

    /// Does a piece of work.
    ///
    /// @return false if there was nothing to do, or the disk has refused it
    boolean step() {
        if (!isDue()) {
            return false;
        }
        try {
            @Nullable BitSet logIds = unsaved.get();
            if (logIds != null) {
                folder.update(manifest ->
                        manifest.withDropped(
                                manifest.dropped().with(logIds, openSegment.getAsLong())));
                unsaved.compareAndSet(logIds, null);
            } else if (rewrite == null) {
                beginSegment();
            } else if (!rewrite.step()) {
                advance(rewrite.dropped);
                close();
            }
            return true;
        } catch (IOException e) {
            // Usually the disk has no space for the copy. The segment is as it was.
            close();
            retryAt = disk.nanoTime() + RETRY_NANOS;
            return false;
        }
    }

    private void beginSegment() throws IOException {
        Manifest manifest = folder.manifest();
        for (Manifest.Segment segment : manifest.segments()) {
            if (segment.number() == manifest.dropped().nextSegment()
                    && disk.exists(segment.path(folder.path()))) {
                rewrite = new Rewrite(segment, manifest.dropped());
                return;
            }
        }
        advance(manifest.dropped());
    }

    /// Continues with the next segment, unless more logs were dropped meanwhile.
    private void advance(DroppedLogs done) throws IOException {
        folder.update(manifest ->
                manifest.dropped().equals(done) ? manifest.withDropped(done.advance()) : manifest);
    }

    /// Gives up the current segment, if there is one. It begins anew with the next step.
    @Override
    public void close() {
        if (rewrite != null) {
            rewrite.close();
            rewrite = null;
        }
    }

    /// Reads a segment twice: to measure the dropped entries, and to write the copy.
    private final class Rewrite {
        private final Manifest.Segment segment;
        private final DroppedLogs dropped;
        private final String copyPath = folder.path("compacted.new");
        private final DiskFile original;
        private @Nullable EntryEraser eraser;
        private @Nullable DiskFile copy;
        private CompactedFile.@Nullable Writer writer;

        Rewrite(Manifest.Segment segment, DroppedLogs dropped) throws IOException {
            this.segment = segment;
            this.dropped = dropped;
            this.original = CompactedFile.open(disk, segment.path(folder.path()), segment.salt());
        }

        /// {@return whether there is more to do}
        boolean step() throws IOException {
            if (eraser == null) {
                eraser =
                        new EntryEraser(
                                segment.number(), segment.salt(), original, dropped::contains);
            }
            for (int bytes = 0; bytes < STEP_BYTES && eraser.hasNext(); ) {
                ByteBuffer piece = eraser.next();
                bytes += piece.remaining();
                if (writer != null) {
                    writer.append(piece);
                }
            }
            if (eraser.hasFailed()) {
                return false;
            }
            if (eraser.hasNext()) {
                if (copy != null) {
                    copy.sync();
                }
                return true;
            }
            if (writer == null) {
                return beginCopy(eraser.erasedBytes());
            }
            writer.finish();
            FileStorage.allowCompactedSegments(disk);
            segments.replace(segment, copyPath);
            disk.syncFolder(folder.path());
            return false;
        }

        /// {@return false if a copy would free too little}
        private boolean beginCopy(long erasedBytes) throws IOException {
            long storedBytes =
                    original instanceof CompactedFile compacted
                            ? compacted.stored().size()
                            : original.size();
            if (erasedBytes < storedBytes * DROPPED_SHARE_MIN) {
                return false;
            }
            if (disk.usableBytes() < storedBytes - erasedBytes) {
                throw new Disk.FullException("no space for " + copyPath);
            }
            disk.delete(copyPath);
            copy = disk.open(copyPath, true);
            writer = new CompactedFile.Writer(copy, (int) original.size(), segment.salt());
            eraser = null;
            return true;
        }

        void close() {
            original.close();
            if (copy != null) {
                copy.close();
                ChecksummedFile.deleteIfPossible(disk, copyPath);
            }
        }
    }
}
