package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.manifest.Manifest;
import io.ridgeline.storage.file.segment.Batch;
import io.ridgeline.storage.file.segment.Location;
import io.ridgeline.storage.file.segment.LogScan;
import io.ridgeline.storage.file.segment.Records;
import io.ridgeline.storage.file.segment.SegmentHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Writes the log of a bucket. Collects records in a batch, which [#flush] writes and syncs. Only
/// for the bucket's owner, except for [#segment].
///
/// Disk space is allocated before a record is accepted, so an accepted record cannot fail later for
/// lack of space.
final class LogWriter implements AutoCloseable {
    /// The size at which a batch is written without waiting for a sync.
    private static final int BATCH_BYTES_MAX = 8 << 20;

    private static final int BUFFER_BYTES_MIN = 64 << 10;

    /// The size above which the buffer is not kept for the next batch.
    private static final int BUFFER_KEPT_BYTES = 4 << 20;

    private static final int PAGE = SegmentHeader.PAGE_BYTES;
    private static final byte[] ZERO_PAGE = new byte[PAGE];

    /// Provides the state of all partitions for the header of a new segment.
    @FunctionalInterface
    interface HeaderSource {
        SegmentHeader header(
                Manifest.Segment segment,
                long firstBatch,
                long lastControl,
                long previous,
                int previousBatch);
    }

    private final SegmentPreallocator preallocator;
    private final DiskReserve reserve;
    private final HeaderSource headers;

    private @Nullable OpenSegment open;
    private volatile long segmentNumber;

    /// The header of the segment, until it is written with the first batch.
    private @Nullable ByteBuffer header;

    /// The offset of the current batch in the segment.
    private int position;

    // The last batch.
    private long batchNumber;
    private long lastControl;
    private int previousBatch;
    private boolean isMarked = true;

    /// Whether nothing but zeros follows the current batch. During a recovery, torn data may.
    private boolean isTailClear;

    /// The current batch. Its header is written last.
    private ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES_MIN);

    private int bodyBytes;
    private final ByteArrayOutputStream controls = new ByteArrayOutputStream();

    /// The sync of the current batch, once that is written. The batch then takes no more records.
    private @Nullable BatchSync pendingSync;

    LogWriter(SegmentPreallocator preallocator, DiskReserve reserve, HeaderSource headers) {
        this.preallocator = preallocator;
        this.reserve = reserve;
        this.headers = headers;
    }

    /// Continues a log that a former process has written.
    ///
    /// @param segment the last segment; null if there is none
    /// @param nextPosition the offset of the next batch in it
    void resume(@Nullable OpenSegment segment, int nextPosition, LogScan.End end) {
        open = segment;
        segmentNumber = segment == null ? 0 : segment.number();
        position = nextPosition;
        batchNumber = end.batchNumber();
        lastControl = end.lastControl();
        previousBatch = end.previousBatch();
        isMarked = segment == null;
    }

    /// Writes the header of the segment again, together with the next batch, which must be the
    /// first one of the segment.
    void rewriteHeader(ByteBuffer segmentHeader) {
        header = segmentHeader;
    }

    /// {@return whether there are records that are not synced}
    boolean isDirty() {
        return bodyBytes > 0;
    }

    /// {@return the length of the records that are not synced}
    int dirtyBytes() {
        return bodyBytes;
    }

    /// {@return the location after the last batch that was written}
    long writtenEnd() {
        return open == null ? 0 : Location.of(open.number(), position);
    }

    /// {@return the number of the open segment; any thread may ask}
    long segment() {
        return segmentNumber;
    }

    long batchNumber() {
        return batchNumber;
    }

    /// {@return the number of bytes of records for which the open segment has allocated space}
    long bytesAllocated() {
        return open == null ? 0 : bytesBefore(open.allocatedEnd());
    }

    /// {@return the number of bytes of records that fit into the open segment if the disk has
    /// space}
    long bytesToCapacity() {
        return open == null ? 0 : bytesBefore(open.capacity());
    }

    /// {@return the length of the records that certainly fit, however the batch will be aligned}
    private long bytesBefore(int end) {
        return Math.max(0, end - endWith(0, false) - Batch.ALIGNMENT + 1);
    }

    /// {@return the offset at which the segment would end with one more record: after its batch,
    /// the copy of the batch's control records, and a mark}
    private int endWith(int recordBytes, boolean isControl) {
        long end = Batch.end(position, bodyBytes + recordBytes);
        int copied = controls.size() + (isControl ? recordBytes : 0);
        if (copied > 0) {
            end = Batch.end(end + Records.HEADER_BYTES + PAGE, copied);
        }
        return (int) Math.min(Integer.MAX_VALUE, end + Batch.HEADER_BYTES);
    }

    /// Adds a record of a client to the batch. The reserve stays free.
    ///
    /// @return the location of the record
    /// @throws Disk.FullException if there is not enough space; nothing has changed
    /// @throws IOException if the disk has failed; nothing more can be written
    long putClientRecord(ByteBuffer record) throws IOException {
        if (!reserve.canOverwrite(this, record.remaining())) {
            throw new Disk.FullException("the file system has no space to overwrite the log");
        }
        return put(record, false, reserve.bytes());
    }

    /// Adds a record to the batch. It may use the reserve.
    ///
    /// @return the location of the record
    /// @throws Disk.FullException if there is not enough space; nothing has changed
    /// @throws IOException if the disk has failed; nothing more can be written
    long put(ByteBuffer record, boolean isControl) throws IOException {
        return put(record, isControl, 0);
    }

    private long put(ByteBuffer record, boolean isControl, int reserved) throws IOException {
        finishWrite();
        int length = record.remaining();
        if (bodyBytes > 0 && bodyBytes + length > BATCH_BYTES_MAX) {
            flush();
        }
        allocate(length, isControl, reserved);
        return putAllocated(record, isControl);
    }

    /// Adds a record to the batch without allocating space, because the same record was there
    /// before.
    ///
    /// @return the location of the record
    long putAllocated(ByteBuffer record, boolean isControl) {
        int length = record.remaining();
        int at = Batch.HEADER_BYTES + bodyBytes;
        ensureBuffer(at + length + Batch.ALIGNMENT + PAGE);
        buffer.put(at, record, record.position(), length);
        if (isControl) {
            byte[] copy = new byte[length];
            record.get(record.position(), copy);
            controls.writeBytes(copy);
        }
        bodyBytes += length;
        return Location.of(current().number(), position + at);
    }

    private OpenSegment current() {
        if (open == null) {
            throw new IllegalStateException("no segment is open");
        }
        return open;
    }

    private void allocate(int recordBytes, boolean isControl, int reserved) throws IOException {
        if (open == null || endWith(recordBytes, isControl) > open.capacity()) {
            if (bodyBytes > 0) {
                flush();
            }
            if (open == null || endWith(recordBytes, isControl) > open.capacity()) {
                beginSegment(recordBytes + reserved);
            }
        }
        OpenSegment segment = current();
        int end = endWith(recordBytes, isControl);
        if (reserved > 0 && !reserve.isInNextSegment()) {
            if (end + reserved > segment.capacity()) {
                reserve.allocateInNextSegment();
            } else {
                end += reserved;
            }
        }
        try {
            segment.allocate(end);
        } catch (Disk.FullException e) {
            if (!reserve.releaseNextSegment()) {
                throw e;
            }
            segment.allocate(end);
        }
    }

    /// Begins the next segment. Its header is written with its first batch.
    private void beginSegment(int recordBytes) throws IOException {
        int needed = reserve.segmentHeaderBytes() + recordBytes + 3 * PAGE;
        OpenSegment next = preallocator.take(Math.max(needed, reserve.segmentBytesMin()));
        // A chain of checksums that left its segment would outlive an erasure, and confirm guesses.
        previousBatch = 0;
        header =
                headers.header(
                                next.segment(),
                                batchNumber + 1,
                                lastControl,
                                writtenEnd(),
                                previousBatch)
                        .encode();
        if (open != null) {
            open.close();
        }
        open = next;
        segmentNumber = next.number();
        position = header.remaining();
    }

    /// Begins the next segment although the open one is not full.
    ///
    /// @param recordBytes the size of the first batch
    void beginNextSegment(int recordBytes) throws IOException {
        if (bodyBytes > 0) {
            throw new IllegalStateException("the batch has records");
        }
        beginSegment(2 * recordBytes);
    }

    private void ensureBuffer(int bytes) {
        if (buffer.capacity() < bytes) {
            ByteBuffer larger = ByteBuffer.allocateDirect(Math.max(bytes, buffer.capacity() * 2));
            larger.put(0, buffer, 0, Batch.HEADER_BYTES + bodyBytes);
            buffer = larger;
        }
    }

    /// Writes and syncs the batch.
    ///
    /// @throws IOException if it may not be durable
    void flush() throws IOException {
        Optional<Runnable> _ = beginFlush();
        finishWrite();
    }

    /// Writes the batch. The next [#flush] or record waits until it is synced.
    ///
    /// @return its sync, which any thread may run; empty if there is no batch
    Optional<Runnable> beginFlush() throws IOException {
        if (bodyBytes > 0 && pendingSync == null) {
            if (controls.size() == 0) {
                seal(0, bodyBytes, false);
                beginWrite((int) Batch.end(0, bodyBytes));
            } else {
                beginWrite(sealWithCopy());
            }
            isMarked = false;
        }
        return Optional.ofNullable(pendingSync);
    }

    /// Adds a copy of the control records as another batch. It begins on its own page, so that one
    /// bad page cannot damage both.
    private int sealWithCopy() {
        int unpadded = position + Batch.HEADER_BYTES + bodyBytes + Records.HEADER_BYTES;
        int copyAt = (unpadded + PAGE - 1 & -PAGE) - position;
        ByteBuffer padding = Records.padding(copyAt - Batch.HEADER_BYTES - bodyBytes);
        byte[] copied = controls.toByteArray();
        ensureBuffer(copyAt + Batch.HEADER_BYTES + copied.length + Batch.ALIGNMENT + PAGE);
        buffer.put(Batch.HEADER_BYTES + bodyBytes, padding, 0, padding.remaining());
        bodyBytes += padding.remaining();
        seal(0, bodyBytes, false);
        long original = batchNumber;
        buffer.put(copyAt + Batch.HEADER_BYTES, copied);
        seal(copyAt, copied.length, true);
        lastControl = original;
        return (int) Batch.end(copyAt, copied.length);
    }

    private void seal(int at, int body, boolean isCopy) {
        batchNumber++;
        previousBatch =
                Batch.seal(
                        buffer,
                        at,
                        current().segment().salt(),
                        position + at,
                        batchNumber,
                        lastControl,
                        body,
                        previousBatch,
                        isCopy);
        for (int i = at + Batch.HEADER_BYTES + body; i < Batch.end(at, body); i++) {
            buffer.put(i, (byte) 0);
        }
    }

    private void beginWrite(int total) throws IOException {
        OpenSegment segment = current();
        try {
            if (header != null) {
                overwrite(segment, header, 0);
                header = null;
            }
            int length = padToPage(total, segment.allocatedEnd());
            overwrite(segment, buffer.duplicate().clear().limit(length), position);
        } catch (Disk.FullException e) {
            // The space was allocated, so the disk has failed.
            throw new IOException(e.getMessage(), e);
        }
        pendingSync = new BatchSync(segment, total);
    }

    /// Waits until the batch that was written is synced, and begins the next one (C12).
    private void finishWrite() throws IOException {
        BatchSync sync = pendingSync;
        if (sync == null) {
            return;
        }
        sync.await();
        pendingSync = null;
        position += sync.batchBytes();
        isTailClear = true;
        bodyBytes = 0;
        controls.reset();
        if (buffer.capacity() > BUFFER_KEPT_BYTES) {
            buffer = ByteBuffer.allocateDirect(BUFFER_BYTES_MIN);
        }
    }

    /// Repeats a write that was refused for lack of space. Unlike a failed sync, that leaves no
    /// doubt about other data.
    private void overwrite(OpenSegment segment, ByteBuffer bytes, int offset) throws IOException {
        try {
            segment.write(bytes.duplicate(), offset);
        } catch (Disk.FullException e) {
            if (!reserve.makeRoomToOverwrite()) {
                throw e;
            }
            segment.write(bytes.duplicate(), offset);
        }
    }

    /// Extends a write that begins a page with zeros up to the end of that page. For a partial
    /// write, the system would first read the page from the disk, unless it is still cached.
    ///
    /// @return the length of the write
    private int padToPage(int length, int allocatedEnd) {
        int pageEnd = position + length + PAGE - 1 & -PAGE;
        if (!isTailClear || pageEnd - PAGE < position || pageEnd > allocatedEnd) {
            return length;
        }
        int padded = pageEnd - position;

        buffer.put(length, ZERO_PAGE, 0, padded - length);
        return padded;
    }

    /// Writes an empty batch as a mark, which proves that the last batch is durable. Does nothing
    /// if there is one already, or if the disk has no room for it.
    void mark() throws IOException {
        if (!isMarked && bodyBytes == 0 && reserve.canWriteMark()) {
            seal(0, 0, false);
            beginWrite((int) Batch.end(0, 0));
            finishWrite();
            isMarked = true;
        }
    }

    @Override
    public void close() {
        if (open != null) {
            open.close();
            open = null;
        }
    }
}
