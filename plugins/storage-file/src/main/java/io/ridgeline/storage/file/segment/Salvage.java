package io.ridgeline.storage.file.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Finds the way past durable data of a segment that cannot be read, for a [LogScan].
record Salvage(SegmentReader reader, BatchChain chain, LogScan.Visitor visitor) {

    /// Continues after durable data that cannot be read, and saves as many records as possible.
    ///
    /// @param batch the header of the damaged batch, if that is intact
    /// @param later the offset of the next readable batch, or −1
    /// @return the offset at which to continue, or −1 at the end of the segment
    long skip(long offset, @Nullable Batch batch, long later, @Nullable SegmentHeader next)
            throws IOException {

        String where = Location.toString(reader.location(offset));
        @Nullable Batch found = later < 0 ? null : reader.batch(later);
        if (found != null && found.number() == chain.expected + 1) {
            if (chain.lastControl == chain.expected - 1 && !found.isCopy()) {
                // Only a copy is damaged, and its original was read.
                chain.expected++;
                chain.previousBatch = BatchChain.UNKNOWN;
                return later;
            }
            if (batch == null && restoreBatch(offset, later, found)) {
                return later;
            }
        }
        boolean withControls =
                found != null
                        ? found.lastControl() >= chain.expected
                        : next == null || next.lastControl() >= chain.expected;
        if (batch != null && batch.number() == chain.expected) {
            ByteBuffer copy = copyOfControls(later, found);
            if (salvageRecords(offset, batch, copy, withControls, where)) {
                chain.expected++;
                chain.previousBatch = batch.checksum();
                chain.end = (int) Batch.end(offset, batch.bodyBytes());
                return Batch.end(offset, batch.bodyBytes());
            }
        }
        if (found == null) {
            visitor.gap(withControls, where);
            chain.isDamaged |= next == null;
            chain.previousBatch = BatchChain.UNKNOWN;
            return -1;
        }
        if (found.number() == chain.expected && !found.isCopy()) {
            // Only the header of the segment is damaged.
            return later;
        }
        chain.previousBatch = BatchChain.UNKNOWN;
        if (found.isCopy() && found.number() > chain.expected && reader.isIntact(later, found)) {
            int at = reader.load(later, Batch.HEADER_BYTES + found.bodyBytes());
            LogScan.passRecords(
                    visitor,
                    reader.bytes(),
                    at + Batch.HEADER_BYTES,
                    found.bodyBytes(),
                    reader.location(later + Batch.HEADER_BYTES));
            visitor.gap(withControls, where);
            chain.lastControl = found.number() - 1;
            chain.expected = found.number() + 1;
            chain.end = (int) Batch.end(later, found.bodyBytes());
            return chain.end;
        }
        visitor.gap(withControls || found.isCopy(), where);
        chain.expected = found.isCopy() ? found.number() + 1 : found.number();
        return found.isCopy() ? Batch.end(later, found.bodyBytes()) : later;
    }

    /// Restores a batch whose header is damaged. The next batch has the checksum of that header, so
    /// a reconstructed header can be verified.
    ///
    /// @return false if that is impossible
    private boolean restoreBatch(long offset, long later, Batch found) throws IOException {
        if (chain.previousBatch == BatchChain.UNKNOWN) {
            return false;
        }
        int length = (int) (later - offset);
        int start = reader.load(offset, length);
        int limit = start + length;
        int at = start + Batch.HEADER_BYTES;
        if (limit > reader.bytes().limit()) {
            return false;
        }
        while (Batch.end(0, at - start - Batch.HEADER_BYTES) < length) {
            int record = Records.length(reader.bytes(), at, limit);
            if (record < 0 || !Records.isIntact(reader.bytes(), at, record)) {
                return false;
            }
            at += record;
        }
        int bodyBytes = at - start - Batch.HEADER_BYTES;
        ByteBuffer whole = ByteBuffer.allocate(at - start);
        whole.put(0, reader.bytes(), start, at - start);
        int checksum =
                Batch.seal(
                        whole,
                        0,
                        reader.salt(),
                        offset,
                        chain.expected,
                        chain.lastControl,
                        bodyBytes,
                        (int) chain.previousBatch,
                        false);
        if (checksum != found.previous()) {
            return false;
        }
        long location = reader.location(offset + Batch.HEADER_BYTES);
        if (LogScan.passRecords(visitor, whole, Batch.HEADER_BYTES, bodyBytes, location)) {
            chain.lastControl = chain.expected;
        }
        chain.expected++;
        chain.previousBatch = checksum;
        chain.end = (int) later;
        return true;
    }

    /// {@return the copy of the expected batch's control records; empty if there is none}
    private ByteBuffer copyOfControls(long later, @Nullable Batch found) {
        if (found == null
                || !found.isCopy()
                || found.number() != chain.expected + 1
                || !reader.isIntact(later, found)) {
            return ByteBuffer.allocate(0);
        }
        int at = reader.load(later, Batch.HEADER_BYTES + found.bodyBytes());
        byte[] records = new byte[found.bodyBytes()];
        reader.bytes().get(at + Batch.HEADER_BYTES, records);
        return ByteBuffer.wrap(records);
    }

    /// Passes on the intact records of a damaged batch, and those that its copy has.
    ///
    /// @param copy the copy of its control records
    /// @return whether the end of the batch was reached
    private boolean salvageRecords(
            long offset, Batch batch, ByteBuffer copy, boolean withControls, String where)
            throws IOException {
        int copyAt = 0;
        int at = reader.load(offset, Batch.HEADER_BYTES + batch.bodyBytes()) + Batch.HEADER_BYTES;
        int limit = Math.min(reader.bytes().limit(), at + batch.bodyBytes());
        long location = reader.location(offset + Batch.HEADER_BYTES) - at;
        while (at < limit) {
            int length = Records.length(reader.bytes(), at, limit);
            if (length < 0) {
                return false;
            }
            if (Records.isIntact(reader.bytes(), at, length)) {
                visitor.record(reader.bytes(), at, length, location + at);
                copyAt += Records.isControl(reader.bytes(), at) ? length : 0;
            } else if (isSameRecord(reader.bytes(), at, length, copy, copyAt)) {
                visitor.record(copy, copyAt, length, location + at);
                copyAt += length;
            } else if (isSameRecord(reader.bytes(), at, length, Records.padding(length), 0)) {
                // Padding has no content that could be lost.
                at += length;
                continue;
            } else if (at + length == limit || isIntactAt(reader.bytes(), at + length, limit)) {
                visitor.damagedRecord(reader.bytes(), at);
                visitor.gap(withControls, where);
            } else {
                return false;
            }
            at += length;
        }
        return at == limit && limit - batch.bodyBytes() >= 0;
    }

    /// {@return whether a damaged record and an intact one were the same: then only a few bytes
    /// differ, while two different records always differ in more}
    static boolean isSameRecord(ByteBuffer bytes, int at, int length, ByteBuffer copy, int copyAt) {
        if (Records.length(copy, copyAt, copy.limit()) != length) {
            return false;
        }
        int different = 0;
        for (int i = 0; i < length; i++) {
            different += bytes.get(at + i) == copy.get(copyAt + i) ? 0 : 1;
        }
        return different < Integer.BYTES;
    }

    static boolean isIntactAt(ByteBuffer bytes, int at, int limit) {
        int length = Records.length(bytes, at, limit);
        return length > 0 && Records.isIntact(bytes, at, length);
    }
}
