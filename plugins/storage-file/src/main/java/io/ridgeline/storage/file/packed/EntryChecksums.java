package io.ridgeline.storage.file.packed;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Adds a CRC32C to the content of a block, so that decompressed entries and their offsets are
/// checked against what was written.
///
/// Small entries then have 0 in place of their own checksums, which cannot be compressed. The
/// block's checksum covers the content as it was before.
final class EntryChecksums {
    private static final int FIELD = 4;
    private static final int COVERED_FROM = 8;

    /// Entries keep their checksums from this mean size on, so that one can be read by itself.
    private static final int OWN_FROM_BYTES = 256;

    private EntryChecksums() {}

    /// {@return whether an entry in the content of a block certainly has its own checksum}
    static boolean hasOwn(PackedRecord entry) {
        return entry.bytes().getInt(FIELD) != 0;
    }

    /// {@return whether an entry matches its own checksum}
    static boolean isIntact(PackedRecord entry) {
        ByteBuffer bytes = entry.bytes();
        return bytes.getInt(FIELD) == checksum(bytes, COVERED_FROM, bytes.limit());
    }

    /// {@return the content of a block with one checksum for all entries}
    static ByteBuffer combine(List<PackedRecord> entries) {
        ByteBuffer joined = PackedRecord.join(entries);
        int checksum = checksum(joined, 0, joined.limit());
        if (joined.limit() < entries.size() * OWN_FROM_BYTES) {
            PackedRecord.split(joined).forEach(entry -> entry.bytes().putInt(FIELD, 0));
        }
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
            if (!hasOwn(entry)) {
                ByteBuffer bytes = entry.bytes();
                bytes.putInt(FIELD, checksum(bytes, COVERED_FROM, bytes.limit()));
            }
        }
        int checksum = checksum(content, 0, content.position());
        return checksum == content.getInt() ? entries : null;
    }

    private static int checksum(ByteBuffer bytes, int from, int end) {
        CRC32C crc = new CRC32C();
        if (bytes.hasArray()) {
            crc.update(bytes.array(), bytes.arrayOffset() + from, end - from);
        } else {
            crc.update(bytes.slice(from, end - from));
        }
        return (int) crc.getValue();
    }
}
