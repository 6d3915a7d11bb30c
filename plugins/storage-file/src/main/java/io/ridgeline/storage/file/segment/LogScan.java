package io.ridgeline.storage.file.segment;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.packed.PackedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads the log of a bucket, from a segment with an intact header to the end. It tells apart
/// records that are proven durable, perhaps durable, torn, or damaged (C11, C12). It changes
/// nothing.
///
/// A batch is written only after the previous one was synced. So anything that is readable after an
/// unreadable place proves that this place was durable: it is damaged. If nothing after it is
/// readable, it is torn. The copy of a batch's control records is an exception, since both are
/// written together.
public final class LogScan {
    /// Receives the content of a log in order.
    public interface Visitor {
        /// A segment begins. Its header has the state of all partitions at this point.
        void header(SegmentHeader header);

        /// An intact record. The bytes are valid only during the call.
        void record(ByteBuffer bytes, int at, int length, long location) throws IOException;

        /// A damaged record, for which [#gap] is called next. Its bytes are only a hint.
        default void damagedRecord(ByteBuffer bytes, int at) {}

        /// Records of any partitions are missing here.
        ///
        /// @param withControls whether control records may be missing, too
        /// @param where a description of the location
        void gap(boolean withControls, String where);
    }

    /// A segment to read.
    ///
    /// @param number the number of the segment
    /// @param salt the salt of the segment
    /// @param file the open file, or null if it is missing
    public record Source(long number, long salt, @Nullable DiskFile file) {
        SegmentReader reader(DiskFile open) throws IOException {
            return new SegmentReader(number, salt, open);
        }

        @Nullable PackedFile packed() throws IOException {
            return file == null ? null : PackedFile.open(file, salt);
        }
    }

    /// The end of a log.
    ///
    /// @param segment the last segment that is proven to be in use; 0 if there is none
    /// @param end the offset in it after the last proven batch
    /// @param batchNumber the number of the last proven batch
    /// @param lastControl the number of the last proven batch with control records
    /// @param previousBatch the checksum of the last proven batch's header
    /// @param unproven an intact last batch that may not be durable; null if there is none
    /// @param isDamaged whether durable data at the end cannot be read
    /// @param tornAt the location of a torn write; 0 if there is none
    /// @param torn the segments whose first write is torn
    /// @param isIdle whether the bucket was idle at last, which a mark after the last batch shows
    /// @param bytes the number of bytes read
    /// @param notes observations that are normal after a crash
    public record End(
            long segment,
            int end,
            long batchNumber,
            long lastControl,
            int previousBatch,
            @Nullable UnprovenBatch unproven,
            boolean isDamaged,
            long tornAt,
            Set<Long> torn,
            boolean isIdle,
            long bytes,
            List<String> notes) {}

    /// An intact batch that nothing proves durable.
    ///
    /// @param location the location of the batch
    /// @param batch its header
    /// @param body its records
    /// @param segment the header of its segment if the batch is the first one there; both were
    ///   written together, so the header is not proven either
    public record UnprovenBatch(
            long location, Batch batch, ByteBuffer body, @Nullable SegmentHeader segment) {}

    private final List<Source> sources;
    private final long provenEnd;
    private final Visitor visitor;
    private final BatchChain chain = new BatchChain();
    private final List<String> notes = new ArrayList<>();
    private final Set<Long> usedSegments = new HashSet<>();
    private final Map<Long, SegmentHeader> headers = new HashMap<>();

    private long bytesRead;

    /// The last intact batch, which is passed on once something proves it.
    private @Nullable UnprovenBatch pending;

    private int pendingEnd;

    /// The last mark, see `End.isIdle`, and the checksum of the header before it.
    private long markNumber;

    private long markPrevious;

    private long endSegment;
    private @Nullable SegmentHeader endHeader;
    private long tornAt;
    private final Set<Long> torn = new TreeSet<>();

    /// @param sources the segments in order; the header of the first one is intact
    /// @param provenEnd all batches that begin before this location are known to be durable
    public LogScan(List<Source> sources, long provenEnd, Visitor visitor) {
        this.sources = sources;
        this.provenEnd = provenEnd;
        this.visitor = visitor;
    }

    /// {@return the header of a segment; null if no copy is intact}
    public static @Nullable SegmentHeader header(Source source) throws IOException {
        PackedFile packed = source.packed();
        if (packed != null) {
            Outline outline = Outline.of(packed, source.salt);
            return outline == null ? null : outline.header();
        }
        return source.file == null ? null : source.reader(source.file).header();
    }

    /// Reads the log.
    public End run() throws IOException {
        findUsedSegments();
        for (int i = 0; i < sources.size(); i++) {
            Source source = sources.get(i);
            if (!usedSegments.contains(source.number)) {
                continue;
            }
            if (source.file == null) {
                // The manifest names a segment only after its file was created.
                passPending();
                visitor.gap(true, "segment " + source.number + " is missing");
                continue;
            }
            @Nullable SegmentHeader header = headers.get(source.number);
            if (header != null) {
                beginSegment(header, source);
            }
            PackedFile packed = source.packed();
            if (packed != null) {
                readPacked(source, packed);
            } else {
                SegmentReader reader = source.reader(source.file);
                readSegment(reader, header, nextHeader(i));
                bytesRead += reader.bytesRead();
            }
        }
        return end();
    }

    private void readPacked(Source source, PackedFile packed) throws IOException {
        passPending();
        Outline outline = Outline.of(packed, source.salt);
        if (outline == null) {
            visitor.gap(true, "the outline of segment " + source.number);
        }
        bytesRead +=
                new PackedScan(source.number, packed, visitor)
                        .run(outline == null ? List.of() : outline.controls());
        endSegment = source.number;
        chain.previousBatch = BatchChain.UNKNOWN;
        chain.isDamaged = outline == null;
        if (outline != null) {
            chain.expected = outline.nextBatch();
            chain.lastControl = outline.lastControl();
            chain.end = outline.end();
        }
    }

    private End end() {
        @Nullable UnprovenBatch last = pending;
        if (last != null && last.segment != null) {
            // The segment's header is not proven either, so the log ends in the previous segment.
            endSegment = Location.segment(last.segment.previous());
            chain.end = Location.offset(last.segment.previous());
        }
        long number = chain.expected - 1;
        long previous = chain.previousBatch;
        boolean isIdle = last == null && markNumber == number && number > 0;
        if (last != null) {
            number = last.batch.number() - 1;
            previous = last.batch.previous();
            chain.lastControl = last.batch.lastControl();
        } else if (isIdle) {
            number--;
            previous = markPrevious;
        }
        return new End(
                endSegment,
                chain.end,
                number,
                chain.lastControl,
                (int) previous,
                last,
                chain.isDamaged,
                tornAt,
                Set.copyOf(torn),
                isIdle,
                bytesRead,
                List.copyOf(notes));
    }

    /// Finds the segments that are in use. The last one is in use only if it has a batch. A segment
    /// that its successor does not name as the previous one was replaced by a recovery.
    private void findUsedSegments() throws IOException {
        @Nullable SegmentHeader next = null;
        for (int i = sources.size() - 1; i >= 0; i--) {
            Source source = sources.get(i);
            if (next != null && Location.segment(next.previous()) < source.number) {
                continue;
            }
            if (source.file == null) {
                usedSegments.add(source.number);
                continue;
            }
            @Nullable SegmentHeader header = header(source);
            if (next != null
                    || source.packed() != null
                    || isLastSegmentUsed(source.reader(source.file), header)) {
                usedSegments.add(source.number);
                if (header != null) {
                    headers.put(source.number, header);
                    next = header;
                }
            }
        }
    }

    private @Nullable SegmentHeader nextHeader(int i) {
        for (int j = i + 1; j < sources.size(); j++) {
            @Nullable SegmentHeader header = headers.get(sources.get(j).number);
            if (header != null) {
                return header;
            }
        }
        return null;
    }

    /// {@return whether the last segment is in use}
    ///
    /// Its header and its first batch are a single write. Without the batch, the log still ends in
    /// the previous segment.
    private boolean isLastSegmentUsed(SegmentReader reader, @Nullable SegmentHeader header) {
        if (header == null ? isUsedWithoutHeader(reader) : hasBatch(reader, header)) {
            return true;
        }
        if (header != null || !reader.isZero(0, reader.size())) {
            notes.add("segment " + reader.number() + ": the first write is torn");
            torn.add(reader.number());
        }
        return false;
    }

    private boolean hasBatch(SegmentReader reader, SegmentHeader header) {
        long offset = header.headerBytes();
        @Nullable Batch first = reader.batch(offset);
        if (first != null
                && first.number() == header.firstBatch()
                && reader.isIntact(offset, first)) {
            return true;
        }
        // A later batch proves that the first one was durable, unless it is a copy that was part of
        // the same torn write.
        long later = reader.findBatch(offset, reader.size(), header.firstBatch() + 1);
        @Nullable Batch second = later < 0 ? null : reader.batch(later);
        return (second != null && !second.isCopy())
                || reader.findBatch(offset, reader.size(), header.firstBatch() + 2) >= 0
                || reader.location(offset) < provenEnd;
    }

    private boolean isUsedWithoutHeader(SegmentReader reader) {
        int intact = 0;
        for (long offset = reader.findBatch(0, reader.size(), 0);
                offset >= 0 && intact < 2;
                offset = reader.findBatch(offset + Batch.ALIGNMENT, reader.size(), 0)) {
            @Nullable Batch batch = reader.batch(offset);
            if (batch != null && !batch.isCopy()) {
                intact++;
            }
        }
        return intact >= 2 || reader.location(1) < provenEnd;
    }

    private void beginSegment(SegmentHeader header, Source source) throws IOException {
        if (endSegment != 0) {
            passPending();
            if (header.firstBatch() > chain.expected) {
                visitor.gap(
                        header.lastControl() >= chain.expected, "before segment " + source.number);
            }
            // Any data after the end that this segment names is invalid.
            chain.isDamaged = false;
            tornAt = 0;
        }
        chain.expected = header.firstBatch();
        chain.lastControl = header.lastControl();
        chain.previousBatch = header.previousBatch();
        visitor.header(header);
        endSegment = source.number;
        endHeader = header;
        chain.end = header.headerBytes();
    }

    private void readSegment(
            SegmentReader reader, @Nullable SegmentHeader header, @Nullable SegmentHeader next)
            throws IOException {
        @Nullable SegmentHeader follower =
                next != null && Location.segment(next.previous()) == reader.number() ? next : null;
        long limit = follower != null ? Location.offset(follower.previous()) : reader.size();
        long offset = header == null ? 0 : header.headerBytes();
        if (header == null) {
            chain.previousBatch = BatchChain.UNKNOWN;
        }
        endSegment = reader.number();
        while (offset < limit) {
            Batch batch = reader.batch(offset);
            if (batch != null && chain.isNext(batch) && reader.isIntact(offset, batch)) {
                readBatch(reader, offset, batch);
                offset = Batch.end(offset, batch.bodyBytes());
                continue;
            }
            boolean mayEnd = follower == null && reader.location(offset) >= provenEnd;
            if (batch == null && mayEnd && reader.isZero(offset, limit)) {
                return;
            }
            long later = reader.findBatch(offset + Batch.ALIGNMENT, limit, chain.expected);
            if (mayEnd
                    && (later < 0
                            ? reader.unreadableFrom() >= reader.size()
                            : isCopyOfTornBatch(reader, later))) {
                tornAt = reader.location(offset);
                notes.add("torn last write at " + Location.toString(tornAt));
                return;
            }
            passPending();
            offset = new Salvage(reader, chain, visitor).skip(offset, batch, later, follower);
            if (offset < 0) {
                return;
            }
        }
    }

    /// {@return whether the only readable batch after a torn one is the copy of its control
    /// records, which was part of the same write}
    private boolean isCopyOfTornBatch(SegmentReader reader, long later) {
        Batch copy = reader.batch(later);
        return copy != null
                && copy.isCopy()
                && copy.number() == chain.expected + 1
                && reader.findBatch(later + Batch.ALIGNMENT, reader.size(), copy.number() + 1) < 0;
    }

    private void readBatch(SegmentReader reader, long offset, Batch batch) throws IOException {
        long batchEnd = Batch.end(offset, batch.bodyBytes());
        boolean isProven = false;
        if (!batch.isCopy()) {
            passPending();
            // All earlier batches were synced before this one was written, marks included.
            chain.end = (int) offset;
            if (batch.bodyBytes() == 0) {
                // A mark. It may not be durable itself, so the next batch overwrites it.
                markNumber = batch.number();
                markPrevious = chain.previousBatch;
            } else {
                int at = reader.load(offset, Batch.HEADER_BYTES + batch.bodyBytes());
                byte[] body = new byte[batch.bodyBytes()];
                reader.bytes().get(at + Batch.HEADER_BYTES, body);
                @Nullable SegmentHeader header = endHeader;
                boolean isFirst =
                        header != null
                                && header.number() == reader.number()
                                && header.firstBatch() == batch.number();
                pending =
                        new UnprovenBatch(
                                reader.location(offset),
                                batch,
                                ByteBuffer.wrap(body),
                                isFirst ? header : null);
                isProven = reader.location(offset) < provenEnd;
            }
        }
        if (batch.isCopy() && pending == null) {
            chain.end = (int) batchEnd;
        }
        pendingEnd = (int) batchEnd;
        chain.expected = batch.number() + 1;
        chain.previousBatch = batch.checksum();
        if (isProven) {
            passPending();
        }
    }

    /// Passes on the last intact batch, since something proves that it was durable.
    private void passPending() throws IOException {
        @Nullable UnprovenBatch last = pending;
        if (last != null) {
            pending = null;
            long location = last.location + Batch.HEADER_BYTES;
            if (passRecords(visitor, last.body, 0, last.body.limit(), location)) {
                chain.lastControl = last.batch.number();
            }
            chain.end = pendingEnd;
        }
    }

    /// {@return whether there were control records}
    static boolean passRecords(
            Visitor visitor, ByteBuffer bytes, int start, int length, long location)
            throws IOException {
        int at = start;
        boolean hasControls = false;
        while (at < start + length) {
            int recordBytes = Records.length(bytes, at, start + length);
            if (recordBytes < 0) {
                throw new IllegalStateException(
                        "the batch at "
                                + Location.toString(location)
                                + " has the right checksum, but a malformed record");
            }
            hasControls |= Records.isControl(bytes, at);
            visitor.record(bytes, at, recordBytes, location + at - start);
            at += recordBytes;
        }
        return hasControls;
    }
}
