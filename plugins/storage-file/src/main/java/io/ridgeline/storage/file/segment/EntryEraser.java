package io.ridgeline.storage.file.segment;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Copies a full segment piece by piece, with padding instead of the entries of dropped logs. All
/// other records keep their offsets. A damaged batch is copied as it is, so that it never gets a
/// valid checksum. Not thread-safe.
public final class EntryEraser {
    private static final int PIECE_BYTES = 1 << 20;

    private final SegmentReader reader;
    private final IntPredicate isDropped;

    /// The partitions whose entries at the current offset belong to a dropped log.
    private final Set<PartitionId> erased = new HashSet<>();

    private long offset;

    /// The offset of the next batch; −1 after the last one.
    private long batchAt = -1;

    // The checksum of the last batch's header, in the segment and in the copy.
    private int oldChecksum;
    private int newChecksum;

    private long erasedBytes;
    private boolean hasLostHeader;

    /// @param isDropped tests the id of a log
    public EntryEraser(long number, long salt, DiskFile file, IntPredicate isDropped)
            throws IOException {
        this.reader = new SegmentReader(number, salt, file);
        this.isDropped = isDropped;
        @Nullable SegmentHeader header = reader.header();
        if (header == null) {
            hasLostHeader = true;
        } else {
            batchAt = header.headerBytes();
            header.partitions().forEach(each -> beginLog(each.partition(), each.logId()));
        }
    }

    private void beginLog(PartitionId partition, int logId) {
        if (isDropped.test(logId)) {
            erased.add(partition);
        } else {
            erased.remove(partition);
        }
    }

    /// {@return the size of the entries that were erased so far}
    public long erasedBytes() {
        return erasedBytes;
    }

    /// {@return whether the copy must not replace the segment}
    ///
    /// Recovery restores a damaged header from the original checksums around it, and a page that
    /// the disk cannot read now may be readable later.
    public boolean hasFailed() {
        return hasLostHeader || reader.unreadableFrom() < reader.size();
    }

    /// {@return whether there is another piece}
    public boolean hasNext() {
        return offset < reader.size() && !hasFailed();
    }

    /// {@return the next piece of the copy}
    public ByteBuffer next() {
        if (offset == batchAt) {
            @Nullable Batch batch = reader.batch(offset);
            if (batch != null) {
                return nextBatch(batch);
            }
            hasLostHeader = reader.findBatch(offset, reader.size(), 0) >= 0;
            batchAt = -1;
        }
        return copyUpTo(batchAt < 0 ? offset + PIECE_BYTES : batchAt);
    }

    private ByteBuffer copyUpTo(long end) {
        int length = (int) (Math.min(end, reader.size()) - offset);
        int at = reader.load(offset, length);
        offset += length;
        return ByteBuffer.allocate(length).put(0, reader.bytes(), at, length);
    }

    private ByteBuffer nextBatch(Batch batch) {
        long start = offset;
        batchAt = Batch.end(start, batch.bodyBytes());
        ByteBuffer bytes = copyUpTo(batchAt);
        if (batch.isIntact(bytes, 0)) {
            erase(bytes.slice(Batch.HEADER_BYTES, batch.bodyBytes()));
            int previous = batch.previous() == oldChecksum ? newChecksum : batch.previous();
            oldChecksum = batch.checksum();
            newChecksum =
                    Batch.seal(
                            bytes,
                            0,
                            reader.salt(),
                            start,
                            batch.number(),
                            batch.lastControl(),
                            batch.bodyBytes(),
                            previous,
                            batch.isCopy());
        } else if (batch.isCopy()) {
            // If the original is damaged too, a new log may have begun unnoticed.
            erased.clear();
        }
        return bytes;
    }

    /// Replaces each run of erased entries and padding by a single record.
    private void erase(ByteBuffer body) {
        int keptEnd = 0;
        for (int at = 0; at < body.limit(); ) {
            int length = Records.length(body, at, body.limit());
            int kind = Records.kind(body, at);
            PartitionId partition = Records.partition(body, at);
            if (kind == Records.FORMAT) {
                beginLog(partition, Records.format(body, at).logId());
            }
            if (kind < Records.CONTROL && erased.contains(partition)) {
                erasedBytes += length;
            } else if (kind != Records.PADDING) {
                pad(body, keptEnd, at);
                keptEnd = at + length;
            }
            at += length;
        }
        pad(body, keptEnd, body.limit());
    }

    private static void pad(ByteBuffer body, int start, int end) {
        if (start < end) {
            body.put(start, Records.padding(end - start), 0, end - start);
        }
    }
}
