package io.ridgeline.storage.file.segment;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The header of a batch, which is the group of records that one sync makes durable.
///
/// The batches of a segment follow each other at multiples of [#ALIGNMENT]. Each one is written
/// only after the previous one was synced, so a readable batch proves that all earlier ones were
/// durable.
///
/// ```
///  0 u32 magic
///  4 u32 CRC32C of bytes 8 to 55
///  8 u64 salt of the segment, which tells its batches from remains of other files
/// 16 u64 number of the batch in its bucket, from 1
/// 24 u64 number of the last earlier batch with control records; in a copy, of the last one before
///        the batch that it copies; 0 if there is none
/// 32 u32 length of the body
/// 36 u32 CRC32C of the body
/// 40 u32 CRC32C of the header of the previous batch
/// 44 u32 flags
/// 48 u64 offset of this batch
/// 56     records
/// ```
///
/// @param number the number in the bucket, from 1
/// @param lastControl the number of the last earlier batch with control records
/// @param bodyBytes the length of the records
/// @param bodyChecksum the checksum of the records
/// @param previous the checksum of the previous batch's header
/// @param checksum the checksum of this header
/// @param isCopy whether this is a copy of the previous batch's control records; both were written
///   together, so a copy does not prove that the previous batch was durable
public record Batch(
        long number,
        long lastControl,
        int bodyBytes,
        int bodyChecksum,
        int previous,
        int checksum,
        boolean isCopy) {
    /// The length of the header.
    public static final int HEADER_BYTES = 56;

    /// Batches begin at multiples of this number.
    public static final int ALIGNMENT = 8;

    private static final int MAGIC = 0x52_4C_42_31;
    private static final int COPY = 1;

    /// {@return the offset at which the next batch begins}
    public static long end(long start, int bodyBytes) {
        return start + HEADER_BYTES + bodyBytes + ALIGNMENT - 1 & -ALIGNMENT;
    }

    /// Writes the header of a batch. Its records are already in the buffer.
    ///
    /// @param at the position of the batch in the buffer
    /// @param offset the offset of the batch in the segment
    /// @return the checksum of the header
    public static int seal(
            ByteBuffer buffer,
            int at,
            long salt,
            long offset,
            long number,
            long lastControl,
            int bodyBytes,
            int previous,
            boolean isCopy) {
        buffer.putInt(at, MAGIC);
        buffer.putLong(at + 8, salt);
        buffer.putLong(at + 16, number);
        buffer.putLong(at + 24, lastControl);
        buffer.putInt(at + 32, bodyBytes);
        buffer.putInt(at + 36, checksum(buffer, at + HEADER_BYTES, bodyBytes));
        buffer.putInt(at + 40, previous);
        buffer.putInt(at + 44, isCopy ? COPY : 0);
        buffer.putLong(at + 48, offset);
        int checksum = checksum(buffer, at + 8, HEADER_BYTES - 8);
        buffer.putInt(at + 4, checksum);
        return checksum;
    }

    /// {@return whether a header may begin here; a fast test before [#read]}
    static boolean hasMagic(ByteBuffer bytes, int at) {
        return bytes.getInt(at) == MAGIC;
    }

    /// {@return the header at a position; null if there is no intact one of this segment and
    /// offset}
    public static @Nullable Batch read(ByteBuffer bytes, int at, long salt, long offset) {
        if (bytes.limit() - at < HEADER_BYTES
                || bytes.getInt(at) != MAGIC
                || bytes.getLong(at + 8) != salt
                || bytes.getLong(at + 48) != offset) {
            return null;
        }
        int checksum = bytes.getInt(at + 4);
        int bodyBytes = bytes.getInt(at + 32);
        if (bodyBytes < 0
                || bodyBytes > Integer.MAX_VALUE - HEADER_BYTES
                || checksum != checksum(bytes, at + 8, HEADER_BYTES - 8)) {
            return null;
        }
        return new Batch(
                bytes.getLong(at + 16),
                bytes.getLong(at + 24),
                bodyBytes,
                bytes.getInt(at + 36),
                bytes.getInt(at + 40),
                checksum,
                (bytes.getInt(at + 44) & COPY) != 0);
    }

    /// {@return whether the records have the right checksum}
    public boolean isIntact(ByteBuffer bytes, int at) {
        return bytes.limit() - at >= HEADER_BYTES + bodyBytes
                && checksum(bytes, at + HEADER_BYTES, bodyBytes) == bodyChecksum;
    }

    private static int checksum(ByteBuffer bytes, int at, int length) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(at, length));
        return (int) crc.getValue();
    }
}
