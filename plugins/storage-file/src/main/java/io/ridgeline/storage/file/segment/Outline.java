package io.ridgeline.storage.file.segment;

import io.ridgeline.storage.file.packed.PackedFile;
import io.ridgeline.storage.file.packed.PackedRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// All that a packed segment keeps besides its entries. It has no batches: they tell torn writes
/// from damage, and a segment is packed only once it is known to be durable.
///
/// ```
/// u32 end, u64 next batch, u64 last control, one copy of the header, control records
/// ```
///
/// @param header the header of the original segment
/// @param end the offset after its last batch
/// @param nextBatch the number of the batch after that one
/// @param lastControl the number of the last batch so far with control records
/// @param controls the control records, without padding and copies
public record Outline(
        SegmentHeader header,
        int end,
        long nextBatch,
        long lastControl,
        List<PackedRecord> controls) {
    private static final int FIXED_BYTES = 20;

    /// {@return the outline of a file; null if it is damaged}
    static @Nullable Outline of(PackedFile file, long salt) {
        ByteBuffer in = file.outline();
        if (in == null) {
            return null;
        }
        SegmentHeader header = SegmentHeader.read(in, FIXED_BYTES, salt);
        if (header == null) {
            return null;
        }
        try {
            return new Outline(
                    header,
                    in.getInt(),
                    in.getLong(),
                    in.getLong(),
                    PackedRecord.split(in.position(FIXED_BYTES + header.headerBytes() / 2)));
        } catch (BufferUnderflowException
                | IllegalArgumentException
                | IndexOutOfBoundsException _) {
            return null;
        }
    }

    /// {@return the bytes for a packed file}
    public ByteBuffer encode() {
        ByteBuffer copy = header.encode().limit(header.headerBytes() / 2);
        ByteBuffer records = PackedRecord.join(controls);
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + copy.limit() + records.limit());
        return out.putInt(end)
                .putLong(nextBatch)
                .putLong(lastControl)
                .put(copy)
                .put(records)
                .flip();
    }
}
