package io.ridgeline.storage.file.packed;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A row of the directory. Its block has the entries of one log, from its key up to the next one.
///
/// @param key see [#key(int, int)]
/// @param position the offset of the block in the file
/// @param length its stored length; 0 if it has no entries any more, and [#LOST] for a row that
///   stands for a damaged page of the directory
public record BlockAddress(long key, long position, int length) {
    static final int LOST = -1;
    static final int PAGE_ROWS = 64;
    static final int ROW_BYTES = 16;

    /// {@return the key of an entry, by which blocks are sorted}
    ///
    /// @param offset the offset in the original segment
    public static long key(int logId, int offset) {
        return (long) logId << Integer.SIZE | offset;
    }

    /// {@return the id of the log}
    public int logId() {
        return (int) (key >>> Integer.SIZE);
    }

    /// {@return the lowest offset that an entry of the block can have}
    public int firstOffset() {
        return (int) key;
    }

    /// {@return whether the row stands for unknown blocks, perhaps of several logs}
    public boolean isLost() {
        return length == LOST;
    }

    /// {@return the length of a page of the directory}
    static int pageBytes(int rows) {
        return rows * ROW_BYTES + Seal.BYTES;
    }

    /// {@return a page of the directory}
    static ByteBuffer encode(List<BlockAddress> rows) {
        ByteBuffer page = ByteBuffer.allocate(pageBytes(rows.size()));
        for (BlockAddress row : rows) {
            page.putLong(row.key).putInt((int) row.position).putInt(row.length);
        }
        return Seal.close(page, rows.getFirst().key);
    }

    /// {@return the rows of an intact page}
    static List<BlockAddress> decode(ByteBuffer page) {
        List<BlockAddress> rows = new ArrayList<>(PAGE_ROWS);
        for (int at = 0; at < page.limit() - Seal.BYTES; at += ROW_BYTES) {
            rows.add(decode(page, at));
        }
        return rows;
    }

    /// {@return the row of an intact page whose block has a key} The page must not begin after it.
    static BlockAddress find(ByteBuffer page, long key) {
        int at = page.limit() - Seal.BYTES - ROW_BYTES;
        while (page.getLong(at) > key) {
            at -= ROW_BYTES;
        }
        return decode(page, at);
    }

    private static BlockAddress decode(ByteBuffer page, int at) {
        return new BlockAddress(
                page.getLong(at),
                Integer.toUnsignedLong(page.getInt(at + Long.BYTES)),
                page.getInt(at + Long.BYTES + Integer.BYTES));
    }
}
