package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.packed.PackedFile;
import io.ridgeline.storage.file.segment.CompactedFile;
import io.ridgeline.storage.file.segment.Location;
import io.ridgeline.storage.file.segment.LogScan;
import io.ridgeline.storage.file.segment.Records;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Prepares the end of a log for writing after a restart (C11): writes the last batch again if it
/// may not be durable, and removes torn data.
///
/// If nothing is lost, this happens in place and takes no space. The last batch is overwritten with
/// the same bytes, and torn data with zeros. So a power cut meanwhile does no harm, and old bytes
/// cannot reappear after new ones.
///
/// Otherwise the log continues in a new segment. Its header tells which replicas are blank, and
/// damaged data stays behind in the old segment.
final class TailRewriter {
    private final BucketFolder folder;
    private final Disk disk;
    private final int segmentBytes;
    private final LogWriter writer;
    private final SegmentPreallocator preallocator;
    private final LogScan.End end;
    private final boolean hasDiskFailed;
    private final LogScan.@Nullable UnprovenBatch last;

    /// Receives the records of the last batch with their new locations.
    @FunctionalInterface
    interface RecordSink {
        void record(ByteBuffer bytes, int at, int length, long location) throws IOException;
    }

    /// @param hasDiskFailed whether a sync has failed; then readable bytes may not be on the disk,
    ///   zeros included
    TailRewriter(
            BucketFolder folder,
            int segmentBytes,
            LogWriter writer,
            SegmentPreallocator preallocator,
            LogScan.End end,
            boolean hasDiskFailed) {
        this.folder = folder;
        this.disk = folder.disk();
        this.segmentBytes = segmentBytes;
        this.writer = writer;
        this.preallocator = preallocator;
        this.end = end;
        this.hasDiskFailed = hasDiskFailed;
        this.last = end.unproven();
    }

    /// {@return the segment of the last batch or, if that is later, of the last proven one}
    private long lastSegment() {
        return last == null
                ? end.segment()
                : Math.max(end.segment(), Location.segment(last.location()));
    }

    /// {@return false if the log ends in a compacted or packed segment, because all later ones are
    /// lost}
    boolean canContinueInPlace() throws IOException {
        for (Manifest.Segment segment : folder.manifest().segments()) {
            if (segment.number() == lastSegment()) {
                try (DiskFile file =
                        CompactedFile.open(disk, segment.path(folder.path()), segment.salt())) {
                    return !(file instanceof CompactedFile)
                            && PackedFile.open(file, segment.salt()) == null;
                }
            }
        }
        return true;
    }

    void continueInPlace(RecordSink sink) throws IOException {
        long number = lastSegment();
        @Nullable OpenSegment segment = reopen(number);
        if (segment == null) {
            writer.resume(null, end.end(), end);
        } else {
            int from = rewriteLastBatch(segment, sink);
            if (hasDiskFailed) {
                segment.clear(from, true);
            } else if (Location.segment(end.tornAt()) == number) {
                segment.clear(Math.max(from, Location.offset(end.tornAt())), false);
            }
            // Everything that a former process wrote must be durable before new records follow.
            segment.sync();
        }
        List<Manifest.Segment> later = segmentsAfter(number);
        keepPreallocated(later, number);
        delete(later);
    }

    /// {@return the offset after the last batch}
    private int rewriteLastBatch(OpenSegment segment, RecordSink sink) throws IOException {
        if (last == null) {
            writer.resume(segment, end.end(), end);
            return end.end();
        }
        writer.resume(segment, Location.offset(last.location()), end);
        if (last.segment() != null) {
            writer.rewriteHeader(last.segment().encode());
        }
        ByteBuffer records = last.body();
        boolean hasControls = false;
        for (int at = 0; at < records.limit(); ) {
            int length = Records.length(records, at, records.limit());
            boolean isPadding = Records.kind(records, at) == Records.PADDING;
            boolean isControl = Records.isControl(records, at);
            hasControls |= isControl;
            // The writer itself adds the padding before a copy of control records.
            if (!isPadding || !hasControls) {
                long location = writer.putAllocated(records.slice(at, length), isControl);
                if (!isPadding) {
                    sink.record(records, at, length, location);
                }
            }
            at += length;
        }
        writer.flush();
        return Location.offset(writer.writtenEnd());
    }

    /// @param isKept tests the records of the last batch, which are named by their offset
    void continueInNewSegment(IntPredicate isKept, RecordSink sink) throws IOException {
        writer.resume(reopen(end.segment()), end.end(), end);
        List<Manifest.Segment> later = segmentsAfter(end.segment());
        keepPreallocated(later, lastSegment());
        ByteBuffer records = last == null ? ByteBuffer.allocate(0) : last.body();
        writer.beginNextSegment(records.limit());
        boolean isEmpty = true;
        for (int at = 0; at < records.limit(); ) {
            int length = Records.length(records, at, records.limit());
            if (Records.kind(records, at) != Records.PADDING && isKept.test(at)) {
                long location =
                        writer.put(records.slice(at, length), Records.isControl(records, at));
                sink.record(records, at, length, location);
                isEmpty = false;
            }
            at += length;
        }
        if (isEmpty) {
            writer.put(Records.padding(Records.HEADER_BYTES), false);
        }
        writer.flush();
        delete(later);
    }

    private @Nullable OpenSegment reopen(long number) throws IOException {
        for (Manifest.Segment segment : folder.manifest().segments()) {
            if (segment.number() == number) {
                return OpenSegment.reopen(folder, segment, segmentBytes);
            }
        }
        return null;
    }

    private List<Manifest.Segment> segmentsAfter(long number) {
        List<Manifest.Segment> later = new ArrayList<>(folder.manifest().segments());
        later.removeIf(segment -> segment.number() <= number);
        return later;
    }

    /// Keeps the last segment as the next one if it was never used, or if its first write is torn.
    /// So a start does not need space for another segment.
    private void keepPreallocated(List<Manifest.Segment> later, long after) throws IOException {
        if (later.isEmpty()
                || later.getLast().number() <= after
                || !disk.exists(later.getLast().path(folder.path()))) {
            return;
        }
        OpenSegment next = OpenSegment.reopen(folder, later.removeLast(), segmentBytes);
        if (hasDiskFailed || end.torn().contains(next.number())) {
            next.clear(0, hasDiskFailed);
        }
        next.sync();
        preallocator.resume(next);
    }

    /// Deletes segments whose first write is torn, or whose records were written again. Their
    /// numbers are not used for other segments before.
    private void delete(List<Manifest.Segment> unused) throws IOException {
        if (unused.isEmpty()) {
            return;
        }
        folder.update(manifest -> {
            List<Manifest.Segment> rest = new ArrayList<>(manifest.segments());
            rest.removeAll(unused);
            return manifest.withSegments(rest);
        });
        for (Manifest.Segment segment : unused) {
            disk.delete(segment.path(folder.path()));
        }
    }
}
