package io.ridgeline.storage.file.packed;

import io.ridgeline.spi.codec.Varints;
import io.ridgeline.spi.storage.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/// A record with the offset at which it was first written, by which the index still finds it.
///
/// In a block, each record follows its distance from the previous one as a varint.
///
/// @param offset the offset in the original segment
/// @param bytes the record, from position 0 to the limit
public record PackedRecord(int offset, ByteBuffer bytes) {
    private static final int VARINT_BYTES_MAX = 5;

    /// {@return whether an offset lies within the records of a block}
    public static boolean covers(List<PackedRecord> block, int offset) {
        return !block.isEmpty()
                && block.getFirst().offset <= offset
                && offset <= block.getLast().offset;
    }

    /// {@return the content of a block}
    ///
    /// @param records in the order of their offsets
    public static ByteBuffer join(List<PackedRecord> records) {
        ByteBuffer content =
                ByteBuffer.allocate(
                        records.stream()
                                .mapToInt(each -> VARINT_BYTES_MAX + each.bytes.limit())
                                .sum());
        int previous = 0;
        for (PackedRecord record : records) {
            Varints.put(content, record.offset - previous);
            content.put(record.bytes.duplicate());
            previous = record.offset;
        }
        return content.flip();
    }

    /// Reads the record at the position of a result of [#join]. It shares those bytes.
    ///
    /// @param previous the offset of the record before it; 0 for the first
    /// @param fill makes the content valid up to a position, before it is read
    static PackedRecord next(ByteBuffer content, int previous, IntConsumer fill) {
        fill.accept(content.position() + VARINT_BYTES_MAX + Integer.BYTES);
        int offset = previous + (int) Varints.get(content);
        int at = content.position();
        ByteBuffer bytes = content.slice(at, Entry.HEADER_BYTES + content.getInt(at));
        content.position(at + bytes.limit());
        fill.accept(content.position());
        return new PackedRecord(offset, bytes);
    }

    /// {@return the same record with a copy of its bytes}
    public PackedRecord copy() {
        int length = bytes.limit();
        return new PackedRecord(offset, ByteBuffer.allocate(length).put(0, bytes, 0, length));
    }

    /// {@return the records in the rest of a result of [#join]} They share its bytes. A checksum
    /// after them is left unread.
    public static List<PackedRecord> split(ByteBuffer content) {
        List<PackedRecord> records = new ArrayList<>();
        int offset = 0;
        while (content.remaining() > Integer.BYTES) {
            PackedRecord record = next(content, offset, _ -> {});
            records.add(record);
            offset = record.offset;
        }
        return records;
    }
}
