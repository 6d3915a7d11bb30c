package io.ridgeline.storage.file.packed;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The checksum at the end of each part of a packed file: a CRC32C of a number that identifies the
/// part, and of its bytes. So a part that is read from a wrong place counts as damaged.
final class Seal {
    static final int BYTES = Integer.BYTES;

    private Seal() {}

    /// Adds the checksum of the bytes before the position of a buffer.
    ///
    /// @return the buffer, flipped
    static ByteBuffer close(ByteBuffer part, long identity) {
        return part.putInt(checksum(part, part.position(), identity)).flip();
    }

    static boolean isIntact(ByteBuffer part, long identity) {
        int end = part.limit() - BYTES;
        return end >= 0 && part.getInt(end) == checksum(part, end, identity);
    }

    private static int checksum(ByteBuffer part, int end, long identity) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, identity));
        crc.update(part.slice(0, end));
        return (int) crc.getValue();
    }
}
