package io.ridgeline.storage.file.segment;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Copies a full segment piece by piece, with padding instead of the entries of dropped logs, and
/// after entries that a purge has shortened. All other records keep their offsets. A damaged batch
/// is copied as it is, so that it never gets a valid checksum. Not thread-safe.
public final class EntryEraser implements SegmentPieces {
    private static final int PIECE_BYTES = 1 << 20;

    private final SegmentReader reader;
    private final IntPredicate isDropped;

    private final BiFunction<Integer, ByteBuffer, ByteBuffer> purge;

    /// The log to which the entries of each partition belong at the current offset.
    private final Map<PartitionId, Integer> logIds = new HashMap<>();

    private long offset;

    /// The offset of the next batch; −1 after the last one.
    private long batchAt = -1;

    // The checksum of the last batch's header, in the segment and in the copy.
    private int oldChecksum;
    private int newChecksum;

    private long erasedBytes;
    private long purgedBytes;
    private boolean hasLostHeader;

    /// @param isDropped tests the id of a log
    /// @param purge takes the id of a log and an encoded transaction entry, and returns the entry
    ///   to keep
    public EntryEraser(
            long number,
            long salt,
            DiskFile file,
            IntPredicate isDropped,
            BiFunction<Integer, ByteBuffer, ByteBuffer> purge)
            throws IOException {
        this.purge = purge;
        this.reader = new SegmentReader(number, salt, file);
        this.isDropped = isDropped;
        @Nullable SegmentHeader header = reader.header();
        if (header == null) {
            hasLostHeader = true;
        } else {
            batchAt = header.headerBytes();
            header.partitions().forEach(each -> logIds.put(each.partition(), each.logId()));
        }
    }

    /// {@return the space that purges have freed so far}
    public long purgedBytes() {
        return purgedBytes;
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

    @Override
    public boolean hasNext() {
        return offset < reader.size() && !hasFailed();
    }

    @Override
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
            logIds.clear();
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
                logIds.put(partition, Records.format(body, at).logId());
            }
            @Nullable Integer logId = logIds.get(partition);
            if (kind < Records.CONTROL && logId != null && isDropped.test(logId)) {
                erasedBytes += length;
            } else if (kind != Records.PADDING) {
                pad(body, keptEnd, at);
                boolean mayPurge = kind == EntryKind.TRANSACTION.code();
                keptEnd =
                        at
                                + (mayPurge && logId != null
                                        ? purgeInPlace(logId, body.slice(at, length))
                                        : length);
            }
            at += length;
        }
        pad(body, keptEnd, body.limit());
    }

    /// Purges an entry if that leaves room for a record of padding.
    ///
    /// @return its new length
    private int purgeInPlace(int logId, ByteBuffer entry) {
        ByteBuffer purged = purge.apply(logId, entry);
        int freed = entry.limit() - purged.limit() - Records.HEADER_BYTES;
        if (freed < 0) {
            return entry.limit();
        }
        purgedBytes += freed;
        entry.put(0, purged, 0, purged.limit());
        return purged.limit();
    }

    static void pad(ByteBuffer body, int start, int end) {
        if (start < end) {
            body.put(start, Records.padding(end - start), 0, end - start);
        }
    }
}
