package io.ridgeline.storage.file.packed;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Replaces the checksums of a block's entries, which cannot be compressed, by a single one.
///
/// The entries then have 0 in that field, and are followed by a CRC32C of the content as it was
/// before. So decompressed entries are still checked against what was written.
final class EntryChecksums {
    private static final int FIELD = 4;
    private static final int COVERED_FROM = 8;

    private EntryChecksums() {}

    /// {@return the content of a block with one checksum for all entries}
    static ByteBuffer combine(List<PackedRecord> entries) {
        ByteBuffer joined = PackedRecord.join(entries);
        int checksum = checksum(joined, 0, joined.limit());
        PackedRecord.split(joined).forEach(entry -> entry.bytes().putInt(FIELD, 0));
        return ByteBuffer.allocate(joined.limit() + Integer.BYTES)
                .put(joined.rewind())
                .putInt(checksum)
                .flip();
    }

    /// {@return the entries of a block, each with its own checksum; null if they are damaged}
    ///
    /// @param content a result of [#combine], which this changes, or of [PackedRecord#join]
    static @Nullable List<PackedRecord> restore(ByteBuffer content) {
        List<PackedRecord> entries = PackedRecord.split(content);
        if (!content.hasRemaining()) {
            return entries;
        }
        for (PackedRecord entry : entries) {
            ByteBuffer bytes = entry.bytes();
            bytes.putInt(FIELD, checksum(bytes, COVERED_FROM, bytes.limit()));
        }
        int checksum = checksum(content, 0, content.position());
        return checksum == content.getInt() ? entries : null;
    }

    private static int checksum(ByteBuffer bytes, int from, int end) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.array(), bytes.arrayOffset() + from, end - from);
        return (int) crc.getValue();
    }
}
