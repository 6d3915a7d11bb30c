package io.ridgeline.storage.file.segment;

import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.Zeros;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads a segment in large pieces, and finds headers and batches in it. Pages that the disk cannot
/// read appear as meaningless bytes.
final class SegmentReader {
    private static final int PIECE_BYTES = 1 << 20;
    private static final int PAGE = SegmentHeader.PAGE_BYTES;
    private static final byte UNREADABLE = (byte) 0xEE;

    private final long number;
    private final long salt;
    private final DiskFile file;
    private final long size;

    /// The current piece of the file, and its offset there.
    private ByteBuffer bytes = ByteBuffer.allocate(PIECE_BYTES);

    private long start;
    private long unreadableFrom = Long.MAX_VALUE;
    private long bytesRead;

    SegmentReader(long number, long salt, DiskFile file) throws IOException {
        this.number = number;
        this.salt = salt;
        this.file = file;
        this.size = file.size();
        bytes.limit(0);
    }

    long number() {
        return number;
    }

    long salt() {
        return salt;
    }

    long size() {
        return size;
    }

    long location(long offset) {
        return Location.of(number, (int) offset);
    }

    long bytesRead() {
        return bytesRead;
    }

    /// {@return the offset of the first page so far that the disk could not read}
    long unreadableFrom() {
        return unreadableFrom;
    }

    /// {@return the current piece of the file, see [#load]}
    ByteBuffer bytes() {
        return bytes;
    }

    /// Loads a part of the file into [#bytes], as far as the file has it.
    ///
    /// @return the position of `offset` in [#bytes]
    int load(long offset, int length) {
        if (offset < start || offset + Math.min(length, size - offset) > start + bytes.limit()) {
            int wanted = Math.max(length, PIECE_BYTES);
            if (bytes.capacity() < wanted) {
                bytes = ByteBuffer.allocate(wanted);
            }
            start = offset;
            bytes.clear().limit(Math.clamp(size - offset, 0, wanted));
            readPiece();
        }
        return (int) (offset - start);
    }

    private void readPiece() {
        bytesRead += bytes.limit();
        try {
            file.read(bytes, start);
        } catch (IOException e) {
            readPages();
        }
        // If the file has become shorter, the rest counts as zeros, like space never written.
        while (bytes.hasRemaining()) {
            bytes.put((byte) 0);
        }
        bytes.flip();
    }

    private void readPages() {
        int limit = bytes.limit();
        for (int at = 0; at < limit; at += PAGE) {
            int length = Math.min(PAGE, limit - at);
            try {
                bytes.position(at).limit(at + length);
                file.read(bytes, start + at);
            } catch (IOException e) {
                unreadableFrom = Math.min(unreadableFrom, start + at);
                for (int i = 0; i < length; i++) {
                    bytes.put(at + i, UNREADABLE);
                }
            }
            bytes.limit(limit);
        }
        bytes.position(limit);
    }

    /// {@return the header of the segment; null if both copies are damaged or missing}
    @Nullable SegmentHeader header() {
        // The first copy would tell where the second one is, but may be damaged.
        for (long offset = 0; offset < size; offset += PAGE) {
            int at = load(offset, PIECE_BYTES);
            SegmentHeader header = SegmentHeader.read(bytes, at, salt);
            if (header != null) {
                return header;
            }
            if (offset == 0 && isZero(0, PAGE) && isZero(0, size)) {
                return null;
            }
        }
        return null;
    }

    boolean isZero(long from, long to) {
        for (long offset = from; offset < to; ) {
            int at = load(offset, 1 << 16);
            int limit = (int) Math.min(bytes.limit(), at + to - offset);
            if (limit <= at) {
                return true;
            }
            if (!Zeros.isZero(bytes, at, limit)) {
                return false;
            }
            offset += limit - at;
        }
        return true;
    }

    /// {@return the header of the batch at an offset; null if there is none}
    @Nullable Batch batch(long offset) {
        int at = load(offset, Batch.HEADER_BYTES);
        return Batch.read(bytes, at, salt, offset);
    }

    boolean isIntact(long offset, Batch batch) {
        int at = load(offset, Batch.HEADER_BYTES + batch.bodyBytes());
        return batch.isIntact(bytes, at);
    }

    /// {@return the offset of the next batch whose number is not below a minimum; −1 if there is
    /// none}
    ///
    /// @param limit the end of the search; a file that was cut short ends before it
    long findBatch(long from, long limit, long numberMin) {
        long offset = from + Batch.ALIGNMENT - 1 & -Batch.ALIGNMENT;
        while (offset + Batch.HEADER_BYTES <= Math.min(limit, size)) {
            int at = load(offset, Batch.HEADER_BYTES);
            int last = bytes.limit() - Batch.HEADER_BYTES;
            while (at <= last && !Batch.hasMagic(bytes, at)) {
                at += Batch.ALIGNMENT;
                offset += Batch.ALIGNMENT;
            }
            if (at > last) {
                continue;
            }
            Batch batch = batch(offset);
            if (batch != null && batch.number() >= numberMin && offset < limit) {
                return offset;
            }
            offset += Batch.ALIGNMENT;
        }
        return -1;
    }
}
