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
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Frees the disk space of dropped logs and trimmed events: replaces full segments, one at a time,
/// by copies without them (decisions 23 and 32). For one thread at a time, except for [#drop] and
/// [#isDue].
///
/// A segment and its copy are equivalent for all other events, so a crash may leave either one.
final class SegmentCompactor implements AutoCloseable {
    /// The name of the file that is to replace a segment.
    static final String COPY = "compacted.new";

    /// A segment is rewritten if dropped logs take at least this share of its file.
    private static final double DROPPED_SHARE_MIN = 0.05;

    /// The same for trimmed events. Trims recur, so this limits the write amplification: at most
    /// four bytes are written for each one that is freed.
    private static final double TRIMMED_SHARE_MIN = 0.2;

    /// The size of a step. While the disk writes one, the syncs of the writer wait.
    private static final int STEP_BYTES = 1 << 20;

    private static final long RETRY_NANOS = 10_000_000_000L;

    private final BucketFolder folder;
    private final Disk disk;
    private final SegmentFileCache segments;
    private final TrimmedSpace trimmed;
    private final DiskReserve reserve;
    private final LongSupplier openSegment;

    /// The sizes of the files of full segments with trimmed events.
    private final Map<Long, Long> storedSizes = new HashMap<>();

    /// No segment before this one has enough trimmed events for a rewrite.
    private volatile long checkedEnd;

    /// The ids of dropped logs, until they are in the manifest.
    private final AtomicReference<@Nullable BitSet> unsaved = new AtomicReference<>();

    private volatile long retryAt;
    private volatile @Nullable Rewrite rewrite;

    /// @param openSegment the segment of the last sync; earlier ones never change
    SegmentCompactor(
            BucketFolder folder,
            SegmentFileCache segments,
            TrimmedSpace trimmed,
            DiskReserve reserve,
            LongSupplier openSegment) {
        this.reserve = reserve;
        this.trimmed = trimmed;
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

    /// {@return whether a segment is being rewritten, which nobody else may replace then}
    boolean hasSegment() {
        return rewrite != null;
    }

    /// Notes that the file of a segment may have another size.
    void sizeChanged(long segment) {
        storedSizes.remove(segment);
    }

    /// {@return whether [#step] has work to do}
    boolean isDue() {
        return isRewriteDue() || trimmed.isDue();
    }

    private boolean isRewriteDue() {
        boolean isCheckDue = trimmed.hasLogs() && checkedEnd < openSegment.getAsLong();
        return (unsaved.get() != null || rewrite != null || hasDroppedEntries() || isCheckDue)
                && disk.nanoTime() - retryAt >= 0;
    }

    private boolean hasDroppedEntries() {
        DroppedLogs dropped = folder.manifest().dropped();
        return dropped.nextSegment()
                <= Math.min(dropped.lastSegment(), openSegment.getAsLong() - 1);
    }

    /// Does a piece of work.
    ///
    /// @return false if there was nothing to do, or the disk has refused it
    boolean step() {
        if (!isRewriteDue()) {
            boolean hasCounted = trimmed.step();
            if (hasCounted) {
                checkedEnd = 0;
            }
            return hasCounted;
        }
        try {
            @Nullable BitSet logIds = unsaved.get();
            if (logIds != null) {
                folder.update(manifest ->
                        manifest.withDropped(
                                manifest.dropped().with(logIds, openSegment.getAsLong())));
                unsaved.compareAndSet(logIds, null);
            } else if (rewrite != null) {
                continueRewrite(rewrite);
            } else if (hasDroppedEntries()) {
                beginSegment();
            } else {
                beginMostTrimmed();
            }
            return true;
        } catch (IOException e) {
            // Usually the disk has no space for the copy. The segment is as it was.
            close();
            retryAt = disk.nanoTime() + RETRY_NANOS;
            return false;
        }
    }

    private void continueRewrite(Rewrite current) throws IOException {
        long number = current.segment.number();
        storedSizes.remove(number);
        if (!current.step()) {
            trimmed.measured(number, current.unpurgedBytes);
            if (number == current.dropped.nextSegment() && hasDroppedEntries()) {
                advance(current.dropped);
            }
            close();
        }
    }

    /// Begins with the segment that has the highest share of trimmed events, if that is high
    /// enough.
    private void beginMostTrimmed() throws IOException {
        long end = openSegment.getAsLong();
        Manifest manifest = folder.manifest();
        Manifest.@Nullable Segment best = null;
        double bestShare = 0;
        for (Manifest.Segment segment : manifest.segments()) {
            @Nullable Long bytes = trimmed.estimates().get(segment.number());
            if (bytes != null && segment.number() < end) {
                long size = storedSize(segment);
                if (isWorthPurging(bytes, size) && bytes > bestShare * size) {
                    best = segment;
                    bestShare = (double) bytes / size;
                }
            }
        }
        if (best == null) {
            checkedEnd = end;
        } else {
            rewrite = new Rewrite(best, manifest.dropped());
        }
    }

    private static boolean isWorthPurging(long trimmedBytes, long storedBytes) {
        return storedBytes > 0 && trimmedBytes >= storedBytes * TRIMMED_SHARE_MIN;
    }

    /// {@return the size of a segment's file; 0 if it is missing}
    private long storedSize(Manifest.Segment segment) throws IOException {
        if (!storedSizes.containsKey(segment.number())
                && disk.exists(segment.path(folder.path()))) {
            try (DiskFile file = disk.openForReading(segment.path(folder.path()))) {
                storedSizes.put(segment.number(), file.size());
            }
        }
        return storedSizes.getOrDefault(segment.number(), 0L);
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

    /// Reads a segment twice: to measure the space to free, and to write the copy.
    private final class Rewrite {
        private final Manifest.Segment segment;
        private final DroppedLogs dropped;
        private final String copyPath = folder.path(COPY);
        private final DiskFile original;
        private final EntryPurger purger = new EntryPurger(trimmed.logs());
        private @Nullable EntryEraser eraser;
        private @Nullable DiskFile copy;
        private CompactedFile.@Nullable Writer writer;

        /// The size of the trimmed events that stay because they are too few.
        private long unpurgedBytes;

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
                                segment.number(),
                                segment.salt(),
                                original,
                                dropped::contains,
                                purger::purge);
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
                return beginCopy(eraser.erasedBytes(), eraser.purgedBytes());
            }
            writer.finish();
            FileStorage.raiseFormat(disk, FileStorage.COMPACTED_FORMAT_VERSION);
            segments.replace(segment, copyPath);
            disk.syncFolder(folder.path());
            return false;
        }

        /// {@return false if a copy would free too little}
        private boolean beginCopy(long erasedBytes, long purgedBytes) throws IOException {
            long storedBytes = storedSize(segment);
            if (erasedBytes < storedBytes * DROPPED_SHARE_MIN
                    && !isWorthPurging(purgedBytes, storedBytes)) {
                unpurgedBytes = purgedBytes;
                return false;
            }
            reserve.makeRoom(storedBytes - erasedBytes - purgedBytes, copyPath);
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
