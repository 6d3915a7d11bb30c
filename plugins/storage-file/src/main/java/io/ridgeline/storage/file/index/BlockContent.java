package io.ridgeline.storage.file.index;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/// Reads the numbers in a verified block. A lookup passes hundreds of them, so it uses the array
/// directly. Not thread-safe.
final class BlockContent {
    /// Has no numbers.
    static final BlockContent EMPTY = new BlockContent(ByteBuffer.allocate(0));

    private final byte[] bytes;
    private final int end;
    private int at;

    /// @param block a buffer with an array, positioned at the content
    BlockContent(ByteBuffer block) {
        bytes = block.array();
        at = block.arrayOffset() + block.position();
        end = block.arrayOffset() + block.limit();
    }

    /// {@return the next unsigned number}
    ///
    /// @throws BufferUnderflowException if the block ends before the number does
    long unsigned() {
        long value = 0;
        for (int shift = 0; at < end; shift += 7) {
            byte next = bytes[at++];
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new BufferUnderflowException();
    }

    /// {@return the next signed number}
    ///
    /// @throws BufferUnderflowException if the block ends before the number does
    long signed() {
        long value = unsigned();
        return (value >>> 1) ^ -(value & 1);
    }
}
