package io.ridgeline.storage.file.segment;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Copies a segment piece by piece, without erased content and without checksums of it (decision
/// 54). All records that remain keep their offsets. Not thread-safe.
///
/// Unlike an [EntryEraser], it also changes damaged batches. They stay damaged, and a [LogScan]
/// saves the same records from them as before, but their unreadable bytes become zeros.
public final class SegmentSanitizer implements SegmentPieces {
    private static final int PIECE_BYTES = 1 << 20;
    private static final int RECORD_CHECKSUM_AT = 4;

    /// Decides about the entries of a segment.
    public interface Policy {
        /// {@return the entry to store instead of an intact one, which must not be longer; empty if
        /// nothing changes}
        Optional<Entry> replacement(int logId, ByteBuffer record, long location);

        /// {@return the entries that the index has in the segment, by offset} This is slow, and
        /// only needed once damage is found.
        NavigableMap<Integer, Indexed> indexedEntries();

        /// Allows the bytes of a damaged entry to be destroyed.
        ///
        /// @throws io.ridgeline.spi.storage.StorageException if it is not repaired yet
        void requireRepaired(Indexed entry);
    }

    /// An entry to which the index refers.
    ///
    /// @param logId the id of its log
    /// @param index its index in the log
    public record Indexed(int logId, long index) {}

    private final SegmentReader reader;
    private final long end;
    private final IntPredicate isDropped;
    private final Policy policy;

    /// The log to which the entries of each partition belong at the current offset.
    private final Map<PartitionId, Integer> logIds = new HashMap<>();

    /// Null until damage is found.
    private @Nullable NavigableMap<Integer, Indexed> indexed;

    private final int headerBytes;
    private long offset;
    private boolean isRestZero;

    // The checksum of the last batch's header, in the segment and in the copy.
    private int oldChecksum;
    private int newChecksum;

    private boolean isChanged;
    private long keptBytes;

    /// @param end the offset at which to stop, if the file is longer
    /// @param isDropped tests whether all entries of the log with an id become padding
    public SegmentSanitizer(
            long number, long salt, DiskFile file, long end, IntPredicate isDropped, Policy policy)
            throws IOException {
        this.reader = new SegmentReader(number, salt, file);
        this.end = Math.min(end, reader.size());
        this.isDropped = isDropped;
        this.policy = policy;
        @Nullable SegmentHeader header = reader.header();
        this.headerBytes = header == null ? 0 : header.headerBytes();
        if (header != null) {
            oldChecksum = header.previousBatch();
            newChecksum = oldChecksum;
            header.partitions().forEach(each -> logIds.put(each.partition(), each.logId()));
        }
    }

    /// {@return whether anything was destroyed so far}
    public boolean isChanged() {
        return isChanged;
    }

    /// {@return the size of the entries so far that remain}
    public long keptBytes() {
        return keptBytes;
    }

    @Override
    public boolean hasNext() {
        return offset < end;
    }

    /// {@return the next piece of the copy}
    ///
    /// @throws IOException if the disk cannot read a page, which may be readable later
    @Override
    public ByteBuffer next() throws IOException {
        ByteBuffer piece = nextPiece();
        requireReadable();
        offset += piece.limit();
        return piece;
    }

    private void requireReadable() throws IOException {
        if (reader.unreadableFrom() < end) {
            throw new IOException(
                    "cannot read " + Location.toString(reader.location(reader.unreadableFrom())));
        }
    }

    private ByteBuffer nextPiece() throws IOException {
        if (offset < headerBytes) {
            return copyUpTo(headerBytes);
        }
        if (!isRestZero) {
            @Nullable Batch batch = reader.batch(offset);
            if (batch != null && Batch.end(offset, batch.bodyBytes()) <= end) {
                return sanitize(batch, copyUpTo(Batch.end(offset, batch.bodyBytes())));
            } else if (!reader.isZero(offset, end)) {
                return sanitizeUpToNextBatch();
            }
            isRestZero = true;
        }
        return ByteBuffer.allocate((int) Math.min(PIECE_BYTES, end - offset));
    }

    private ByteBuffer copyUpTo(long pieceEnd) throws IOException {
        int length = (int) (Math.min(pieceEnd, end) - offset);
        int at = reader.load(offset, length);
        requireReadable();
        return ByteBuffer.allocate(length).put(0, reader.bytes(), at, length);
    }

    private ByteBuffer sanitize(Batch batch, ByteBuffer bytes) {
        boolean isIntact = batch.isIntact(bytes, 0);
        int bodyEnd = Batch.HEADER_BYTES + batch.bodyBytes();
        if (isIntact) {
            sanitizeRecords(bytes, Batch.HEADER_BYTES, bodyEnd);
            seal(batch, bytes);
        } else {
            sanitizeDamaged(bytes, bodyEnd);
            // A wrong checksum keeps the damage visible, and tells nothing about the old records.
            invertFirstByte(bytes);
            int bodyChecksum = seal(batch, bytes).bodyChecksum();
            invertFirstByte(bytes);
            isChanged |= bodyChecksum != batch.bodyChecksum();
        }
        return bytes;
    }

    private static void invertFirstByte(ByteBuffer batch) {
        batch.put(Batch.HEADER_BYTES, (byte) ~batch.get(Batch.HEADER_BYTES));
    }

    /// {@return the new header of a batch}
    private Batch seal(Batch batch, ByteBuffer bytes) {
        oldChecksum = batch.checksum();
        newChecksum =
                Batch.seal(
                        bytes,
                        0,
                        reader.salt(),
                        offset,
                        batch.number(),
                        batch.lastControl(),
                        batch.bodyBytes(),
                        newChecksum,
                        batch.isCopy());
        return Objects.requireNonNull(Batch.read(bytes, 0, reader.salt(), offset));
    }

    /// Sanitizes consecutive intact records, and joins the space that this frees.
    private void sanitizeRecords(ByteBuffer bytes, int from, int to) {
        int keptEnd = from;
        for (int at = from; at < to; ) {
            int length = Records.length(bytes, at, to);
            int kept = sanitizeRecord(bytes, at, length);
            if (kept > 0) {
                EntryEraser.pad(bytes, keptEnd, at);
                keptEnd = at + kept;
                keptBytes += kept;
            }
            at += length;
        }
        EntryEraser.pad(bytes, keptEnd, to);
    }

    /// {@return the new length of a record, which leaves no room or enough for padding}
    private int sanitizeRecord(ByteBuffer bytes, int at, int length) {
        int kind = Records.kind(bytes, at);
        if (kind == Records.FORMAT) {
            logIds.put(Records.partition(bytes, at), Records.format(bytes, at).logId());
        }
        if (kind >= Records.CONTROL) {
            return kind == Records.PADDING ? 0 : length;
        }
        @Nullable Integer logId = logIdOf(bytes, at);
        if (logId == null || isDropped.test(logId)) {
            isChanged = true;
            return 0;
        }
        @Nullable Entry entry =
                policy.replacement(logId, bytes.slice(at, length), reader.location(offset + at))
                        .orElse(null);
        if (entry == null) {
            return length;
        } else if (length - entry.lengthBytes() < Records.HEADER_BYTES) {
            entry = entry.paddedTo(length);
        }
        isChanged = true;
        bytes.put(at, entry.encoded(), 0, entry.lengthBytes());
        return entry.lengthBytes();
    }

    /// {@return the log of an entry; null if damage hides it, and no log uses the entry}
    private @Nullable Integer logIdOf(ByteBuffer bytes, int at) {
        @Nullable Integer logId = logIds.get(Records.partition(bytes, at));
        if (logId != null && indexed == null) {
            return logId;
        }
        // A new log may have begun in a damaged place.
        @Nullable Indexed known = indexed().get((int) offset + at);
        return known == null ? logId : Integer.valueOf(known.logId());
    }

    private NavigableMap<Integer, Indexed> indexed() {
        if (indexed == null) {
            indexed = policy.indexedEntries();
        }
        return indexed;
    }

    /// Follows the records of a damaged batch as far as [Salvage] does.
    private void sanitizeDamaged(ByteBuffer bytes, int bodyEnd) {
        indexed();
        ByteBuffer controls = copyOfControls(offset + bytes.limit());
        int at = Batch.HEADER_BYTES;
        while (at < bodyEnd) {
            int length = Records.length(bytes, at, bodyEnd);
            if (length < 0) {
                break;
            } else if (Records.isIntact(bytes, at, length)) {
                sanitizeRecords(bytes, at, at + length);
            } else if (!isRestorable(bytes, at, length, controls)) {
                if (at + length < bodyEnd && !Salvage.isIntactAt(bytes, at + length, bodyEnd)) {
                    break;
                }
                // The rest of the header tells the next start which entry is damaged.
                ByteBuffer header = ByteBuffer.allocate(Records.HEADER_BYTES);
                header.put(0, bytes, at, Records.HEADER_BYTES).putInt(RECORD_CHECKSUM_AT, 0);
                wipe(bytes, at, at + length, header);
            }
            at += length;
        }
        wipe(bytes, at, bodyEnd, ByteBuffer.allocate(0));
    }

    /// {@return the records of the batch at an offset if it is an intact copy; otherwise none}
    private ByteBuffer copyOfControls(long at) {
        @Nullable Batch copy = at < end ? reader.batch(at) : null;
        if (copy == null || !copy.isCopy() || !reader.isIntact(at, copy)) {
            return ByteBuffer.allocate(0);
        }
        int start = reader.load(at, Batch.HEADER_BYTES + copy.bodyBytes()) + Batch.HEADER_BYTES;
        return ByteBuffer.allocate(copy.bodyBytes())
                .put(0, reader.bytes(), start, copy.bodyBytes());
    }

    /// {@return whether a damaged record is padding, or has a copy among control records}
    private static boolean isRestorable(ByteBuffer bytes, int at, int length, ByteBuffer controls) {
        for (int from = 0;
                from < controls.limit();
                from += Records.length(controls, from, controls.limit())) {
            if (Salvage.isSameRecord(bytes, at, length, controls, from)) {
                return true;
            }
        }
        return Salvage.isSameRecord(bytes, at, length, Records.padding(length), 0);
    }

    /// Sanitizes bytes that do not begin with the header of a batch.
    private ByteBuffer sanitizeUpToNextBatch() throws IOException {
        long later = reader.findBatch(offset + Batch.ALIGNMENT, end, 0);
        @Nullable Batch next = later < 0 ? null : reader.batch(later);
        ByteBuffer bytes = copyUpTo(later < 0 ? end : later);
        @Nullable Batch restored = next == null ? null : restoreHeader(bytes, next);
        if (restored != null) {
            return sanitize(restored, bytes);
        }
        wipe(bytes, 0, bytes.limit(), ByteBuffer.allocate(0));
        return bytes;
    }

    /// Restores the header of a batch with intact records, whose checksum the next batch has.
    ///
    /// @return null if that is impossible; then nothing has changed
    private @Nullable Batch restoreHeader(ByteBuffer bytes, Batch next) {
        int at = Batch.HEADER_BYTES;
        while (Salvage.isIntactAt(bytes, at, bytes.limit())) {
            at += Records.length(bytes, at, bytes.limit());
        }
        int bodyBytes = at - Batch.HEADER_BYTES;
        if (Batch.end(0, bodyBytes) != bytes.limit()) {
            return null;
        }
        ByteBuffer whole = ByteBuffer.allocate(at).put(0, bytes, 0, at);
        int checksum =
                Batch.seal(
                        whole,
                        0,
                        reader.salt(),
                        offset,
                        next.number() - 1,
                        next.lastControl(),
                        bodyBytes,
                        oldChecksum,
                        false);
        return checksum == next.previous() ? Batch.read(whole, 0, reader.salt(), offset) : null;
    }

    /// Overwrites a range with zeros, except for the intact entries that the index has in it.
    ///
    /// @param start the bytes with which the range begins instead
    private void wipe(ByteBuffer bytes, int from, int to, ByteBuffer start) {
        ByteBuffer wiped = ByteBuffer.allocate(to - from).put(start).clear();
        int base = (int) offset;
        for (Map.Entry<Integer, Indexed> each :
                indexed().subMap(base + from, base + to).entrySet()) {
            int at = each.getKey() - base;
            if (Salvage.isIntactAt(bytes, at, to)) {
                int length = Records.length(bytes, at, to);
                sanitizeRecords(bytes, at, at + length);
                int restAt = at + Records.length(bytes, at, to);
                wiped.put(at - from, bytes, at, restAt - at);
            } else {
                policy.requireRepaired(each.getValue());
            }
        }
        isChanged |= !wiped.equals(bytes.slice(from, to - from));
        bytes.put(from, wiped, 0, to - from);
    }
}
