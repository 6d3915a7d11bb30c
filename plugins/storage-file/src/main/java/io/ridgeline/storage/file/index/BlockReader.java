package io.ridgeline.storage.file.index;

import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.Mapping;
import io.ridgeline.storage.file.disk.PageLoader;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads a file of sorted blocks, which is mapped into memory. Any thread may call it.
///
/// Blocks are sorted by the first two columns of their rows, as unsigned numbers. Each block has a
/// checksum and the range of keys that it covers. The directory needs no checksum, because a wrong
/// entry leads to a block that covers other keys.
///
/// A page that cannot be read is reported as damage, like a wrong checksum. A large file has unused
/// bytes between some of its blocks.
///
/// ```
/// file:   Bloom filter, blocks, directory (u64 key, u64 second, u64 offset of each block), summary,
///         footer
/// block:  u32 CRC32C of the rest, u32 length of the content, u64 key, u64 second of its first row,
///         u64 key, u64 second of the next block's first row, content
/// footer: u32 magic, u32 CRC32C of the rest, u32 version, u32 length of the summary, u64 rows,
///         u64 blocks, u64 offset of the directory, u64 blocks of the Bloom filter,
///         u32 CRC32C of the summary, u32 0
/// ```
final class BlockReader implements AutoCloseable {
    static final int HEADER_BYTES = 40;
    static final int FOOTER_BYTES = 56;
    static final int MAGIC = 0x52_4C_49_31;
    static final int VERSION = 1;

    /// The version of a [PostingTable] with dense rows.
    static final int DENSE_VERSION = 2;

    /// The version of a [PostingTable] whose dense rows have locations.
    static final int LOCATED_VERSION = 3;

    /// The maximum length of a block's content.
    static final int CONTENT_BYTES_MAX = 8192;

    /// Offset of the first row's key in a block.
    static final int FIRST_KEY = 8;

    /// Offset of the first row's second column in a block.
    static final int FIRST_SECOND = 16;

    static final int DIRECTORY_ENTRY_BYTES = 24;

    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);
    private static final ValueLayout.OfInt INT =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private final String path;
    private final Mapping mapping = new Mapping();
    private final MemorySegment bytes;
    private final PageLoader pages;
    private final ByteBuffer summary;
    private final int version;
    private final long rowCount;
    private final long blockCount;
    private final long directory;
    private final long filterBlocks;

    /// Opens a file.
    ///
    /// @throws DamagedIndexException if its end is damaged
    BlockReader(Disk disk, String path) throws IOException {
        this.path = path;
        boolean opened = false;
        try (DiskFile file = disk.openForReading(path)) {
            bytes = mapping.map(file);
            pages = new PageLoader(bytes);
            long footer = bytes.byteSize() - FOOTER_BYTES;
            if (footer < 0) {
                throw damaged("footer");
            }
            ByteBuffer end = access(() -> copy(footer, FOOTER_BYTES));
            version = end.getInt(8);
            if (end.getInt(0) != MAGIC
                    || end.getInt(4) != checksum(end.slice(8, FOOTER_BYTES - 8))
                    || version < VERSION
                    || version > LOCATED_VERSION) {
                throw damaged("footer");
            }
            int summaryBytes = end.getInt(12);
            rowCount = end.getLong(16);
            blockCount = end.getLong(24);
            directory = end.getLong(32);
            filterBlocks = end.getLong(40);
            if (summaryBytes < 0 || !partsFit(footer - summaryBytes)) {
                throw damaged("footer");
            }
            summary = access(() -> copy(footer - summaryBytes, summaryBytes));
            if (end.getInt(48) != checksum(summary.duplicate())) {
                throw damaged("summary");
            }
            opened = true;
        } finally {
            if (!opened) {
                mapping.close();
            }
        }
    }

    /// {@return whether the Bloom filter and the directory lie before the summary}
    private boolean partsFit(long summaryAt) {
        return directory >= 0
                && directory <= summaryAt
                && filterBlocks > 0
                && filterBlocks <= directory / BloomFilter.BLOCK_BYTES
                && blockCount >= 0
                && blockCount <= (summaryAt - directory) / DIRECTORY_ENTRY_BYTES;
    }

    private <T extends @Nullable Object> T access(Supplier<T> reader) {
        try {
            return Mapping.access(reader);
        } catch (IOException e) {
            DamagedIndexException damage = new DamagedIndexException(path + ": cannot be read");
            damage.initCause(e);
            throw damage;
        }
    }

    private ByteBuffer copy(long offset, int length) {
        byte[] copy = new byte[length];
        MemorySegment.copy(bytes, ValueLayout.JAVA_BYTE, offset, copy, 0, length);
        return ByteBuffer.wrap(copy);
    }

    static int checksum(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content);
        return (int) crc.getValue();
    }

    /// Closes a file whose summary its table cannot use.
    ///
    /// @return the exception to throw
    DamagedIndexException refuseSummary() {
        close();
        return damaged("summary");
    }

    DamagedIndexException damaged(String part) {
        return new DamagedIndexException(path + ": the " + part + " is damaged");
    }

    /// {@return the exception for a block whose content ends too early}
    DamagedIndexException malformed(BufferUnderflowException cause) {
        DamagedIndexException damage = damaged("content of a block");
        damage.initCause(cause);
        return damage;
    }

    int version() {
        return version;
    }

    long rowCount() {
        return rowCount;
    }

    /// {@return the number of keys that the Bloom filter has room for}
    long keysMax() {
        return BloomFilter.keysIn(filterBlocks);
    }

    long blockCount() {
        return blockCount;
    }

    long fileBytes() {
        return bytes.byteSize();
    }

    ByteBuffer summary() {
        return summary.duplicate();
    }

    /// {@return false if the Bloom filter excludes a key}
    boolean mayContain(long key) {
        return access(() -> mayContainMapped(key));
    }

    /// Like [#mayContain], for a caller that is within [Mapping#access].
    boolean mayContainMapped(long key) {
        return BloomFilter.mayContain(bytes, path, filterBlocks, key);
    }

    /// Checks the whole Bloom filter.
    void checkBloomFilter() {
        access(() -> {
            for (long block = 0; block < filterBlocks; block++) {
                BloomFilter.check(bytes, path, block * BloomFilter.BLOCK_BYTES);
            }
            return true;
        });
    }

    /// Reads the whole file.
    ///
    /// @throws DamagedIndexException if any part of it is damaged
    void checkAll() {
        checkBloomFilter();
        for (long number = 0; number < blockCount; number++) {
            Block _ = block(number);
        }
    }

    /// A verified block.
    ///
    /// @param number the number of the block, from 0
    /// @param bytes the block, positioned at its content; its first row is at [#FIRST_KEY] and
    ///   [#FIRST_SECOND]
    record Block(long number, ByteBuffer bytes) {}

    /// {@return the block that covers a row; null if all rows are higher}
    @Nullable Block find(long key, long second) {
        return access(() -> findMapped(key, second));
    }

    private @Nullable Block findMapped(long key, long second) {
        if (blockCount == 0) {
            return null;
        }
        long high = numberOf(key, second);
        Block found = readBlock(Math.max(high, 0), false);
        ByteBuffer block = found.bytes();
        boolean begins = compare(block.getLong(8), block.getLong(16), key, second) <= 0;
        boolean ends = compare(block.getLong(24), block.getLong(32), key, second) > 0;
        if (high < 0 ? begins : !begins || (!ends && high < blockCount - 1)) {
            throw damaged("directory");
        }
        return high < 0 ? null : found;
    }

    /// {@return the last block that does not begin after a row, according to the directory; −1 if
    /// there is none}
    private long numberOf(long key, long second) {
        long low = 0;
        long high = blockCount - 1;
        while (low <= high) {
            long middle = (low + high) >>> 1;
            long at = directory + middle * DIRECTORY_ENTRY_BYTES;
            if (compare(bytes.get(LONG, at), bytes.get(LONG, at + 8), key, second) <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    static int compare(long key1, long second1, long key2, long second2) {
        int order = Long.compareUnsigned(key1, key2);
        return order == 0 ? Long.compareUnsigned(second1, second2) : order;
    }

    /// {@return the block with a number}
    Block block(long number) {
        return access(() -> readBlock(number, false));
    }

    /// {@return a block after its [#prefetch(long)]}
    Block prefetchedBlock(long number) {
        // Natively, the request may still be waiting for a thread.
        return access(() -> readBlock(number, !Mapping.NATIVE));
    }

    /// Starts to read the block that covers a row.
    void prefetch(long key, long second) {
        prefetch(Math.max(access(() -> numberOf(key, second)), 0));
    }

    /// Starts to read a block, if it exists.
    void prefetch(long number) {
        if (number < blockCount) {
            access(() -> {
                long at = offsetOf(number);
                pages.request(at, extentOf(number, at));
                return true;
            });
        }
    }

    /// The directory and the Bloom filter are small and always needed, so they may be read ahead.
    private long offsetOf(long number) {
        long at = bytes.get(LONG, directory + number * DIRECTORY_ENTRY_BYTES + 16);
        if (at < 0 || at > directory - HEADER_BYTES) {
            throw damaged("directory");
        }
        return at;
    }

    /// {@return the length of a block according to the directory, whose next entry may be damaged}
    private int extentOf(long number, long at) {
        long next =
                number + 1 < blockCount
                        ? bytes.get(LONG, directory + (number + 1) * DIRECTORY_ENTRY_BYTES + 16)
                        : directory;
        return Math.clamp(
                Math.min(next, directory) - at, HEADER_BYTES, HEADER_BYTES + CONTENT_BYTES_MAX);
    }

    private Block readBlock(long number, boolean isPrefetched) {
        long entry = directory + number * DIRECTORY_ENTRY_BYTES;
        long at = offsetOf(number);
        if (!isPrefetched) {
            pages.load(at, extentOf(number, at));
        }
        int length = bytes.get(INT, at + 4);
        if (length < 0 || length > Math.min(CONTENT_BYTES_MAX, directory - HEADER_BYTES - at)) {
            throw damaged("block " + number);
        }
        ByteBuffer whole = copy(at, HEADER_BYTES + length);
        CRC32C crc = new CRC32C();
        crc.update(whole.array(), whole.arrayOffset() + 4, HEADER_BYTES - 4 + length);
        if (whole.getInt(0) != (int) crc.getValue()) {
            throw damaged("block " + number);
        }
        if (whole.getLong(FIRST_KEY) != bytes.get(LONG, entry)
                || whole.getLong(FIRST_SECOND) != bytes.get(LONG, entry + 8)) {
            throw damaged("directory");
        }
        return new Block(number, whole.position(HEADER_BYTES));
    }

    @Override
    public void close() {
        mapping.close();
    }
}
