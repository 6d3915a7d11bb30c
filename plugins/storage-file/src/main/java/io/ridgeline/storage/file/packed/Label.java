package io.ridgeline.storage.file.packed;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The beginning of a [PackedFile], from which the places of all its tables follow.
///
/// @param tablesAt the end of the blocks that were written with the file
/// @param blockCount the number of rows in the directory
/// @param outlineBytes the stored length of the outline
/// @param contentBytes the length of all entries without compression, when they were packed
record Label(long tablesAt, int blockCount, int outlineBytes, int contentBytes) {
    static final int BYTES = 28;

    /// The least distance between two copies, so that one bad page cannot damage both.
    static final int COPY_DISTANCE = 4096;

    /// The position of the first block.
    static final int BLOCKS_AT = COPY_DISTANCE + BYTES;

    private static final int MAGIC = 0x52_4C_50_31;

    /// The directory has 32 bits for the position of a block.
    private static final long POSITION_MAX = 0xFFFF_FFFFL;

    /// {@return null unless the bytes are an intact label of the segment with this salt}
    static @Nullable Label decode(ByteBuffer bytes, long salt) {
        if (bytes.limit() != BYTES || !Seal.isIntact(bytes, salt) || bytes.getInt() != MAGIC) {
            return null;
        }
        Label label = new Label(bytes.getLong(), bytes.getInt(), bytes.getInt(), bytes.getInt());
        boolean isPossible =
                label.tablesAt >= BLOCKS_AT
                        && label.tablesAt <= POSITION_MAX
                        && label.blockCount >= 0
                        && label.outlineBytes >= 0;
        return isPossible ? label : null;
    }

    ByteBuffer encode(long salt) {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).putInt(MAGIC).putLong(tablesAt);
        return Seal.close(bytes.putInt(blockCount).putInt(outlineBytes).putInt(contentBytes), salt);
    }

    int pageCount() {
        return Math.ceilDiv(blockCount, BlockAddress.PAGE_ROWS);
    }

    int pageBytes(int page) {
        return BlockAddress.pageBytes(
                Math.min(BlockAddress.PAGE_ROWS, blockCount - page * BlockAddress.PAGE_ROWS));
    }

    int rootBytes() {
        return pageCount() * Long.BYTES + Seal.BYTES;
    }

    /// @param copy 0 or 1
    long rootAt(int copy) {
        return tablesAt + copy * (tableBytes() + COPY_DISTANCE);
    }

    long outlineAt(int copy) {
        return rootAt(copy) + rootBytes();
    }

    long pageAt(int copy, int page) {
        return outlineAt(copy)
                + outlineBytes
                + (long) page * BlockAddress.pageBytes(BlockAddress.PAGE_ROWS);
    }

    /// {@return the size of the file before any block was replaced}
    long end() {
        return rootAt(1) + tableBytes();
    }

    private long tableBytes() {
        return (long) rootBytes()
                + outlineBytes
                + (long) blockCount * BlockAddress.ROW_BYTES
                + (long) pageCount() * Seal.BYTES;
    }
}
