package io.ridgeline.storage.file.packed;

import io.ridgeline.spi.codec.Varints;
import io.ridgeline.spi.storage.Entry;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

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

    /// {@return the records in the rest of a result of [#join]} They share its bytes. A checksum
    /// after them is left unread.
    public static List<PackedRecord> split(ByteBuffer content) {
        List<PackedRecord> records = new ArrayList<>();
        int offset = 0;
        while (content.remaining() > Integer.BYTES) {
            offset += (int) Varints.get(content);
            int at = content.position();
            int length = Entry.HEADER_BYTES + content.getInt(at);
            records.add(new PackedRecord(offset, content.slice(at, length)));
            content.position(at + length);
        }
        return records;
    }
}
