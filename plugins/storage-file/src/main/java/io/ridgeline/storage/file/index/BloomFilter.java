package io.ridgeline.storage.file.index;

import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/// A blocked Bloom filter: it excludes most keys that a table does not contain, at the cost of one
/// cache line.
///
/// Each block of 64 bytes covers a range of keys. So the blocks can be written in the order of the
/// keys, without the whole filter in memory. Of each block, 480 bits are the filter and 32 are its
/// checksum, since a lost bit would hide an event.
final class BloomFilter {
    static final int BLOCK_BYTES = 64;
    private static final int BLOCK_KEYS = 40;
    private static final int FILTER_BITS = 480;
    private static final int PROBES = 6;
    private static final long FACTOR = 0x9E3779B97F4A7C15L;
    private static final int LONGS = BLOCK_BYTES / Long.BYTES;
    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.BIG_ENDIAN);

    private BloomFilter() {}

    /// {@return the number of blocks for a number of keys}
    static long blocksFor(long keys) {
        return Math.max(1, Math.ceilDiv(keys, BLOCK_KEYS));
    }

    /// {@return the number of keys that a number of blocks have room for}
    static long keysIn(long blocks) {
        return blocks * BLOCK_KEYS;
    }

    private static long block(long key, long blocks) {
        return ((key >>> 32) * blocks) >>> 32;
    }

    private static int bit(long hash, int probe) {
        long part = (hash >>> (probe * 9)) & 511;
        return (int) ((part * FILTER_BITS) >>> 9);
    }

    private static long checksum(long sum) {
        return Hashes.mix(sum) >>> 32;
    }

    /// {@return a word's part of the sum that is checked; an odd factor for each position makes
    /// every lost bit change the sum}
    private static long term(int word, long bits) {
        return bits * (FACTOR + 2L * word);
    }

    /// {@return false if the filter excludes a key}
    ///
    /// @param path for error messages
    /// @throws DamagedIndexException if the block of the key is damaged
    static boolean mayContain(MemorySegment file, String path, long blocks, long key) {
        long start = block(key, blocks) * BLOCK_BYTES;
        check(file, path, start);
        long hash = Hashes.mix(key);
        boolean all = true;
        for (int probe = 0; probe < PROBES && all; probe++) {
            int bit = bit(hash, probe);
            long word = file.get(LONG, start + (bit >>> 6) * 8L);
            all = (word << (bit & 63)) < 0;
        }
        return all;
    }

    /// Verifies the checksum of a block.
    ///
    /// @throws DamagedIndexException if it is wrong
    static void check(MemorySegment file, String path, long start) {
        long sum = 0;
        for (int i = 0; i < LONGS - 1; i++) {
            sum += term(i, file.get(LONG, start + i * 8L));
        }
        long last = file.get(LONG, start + (LONGS - 1) * 8L);
        if ((last & 0xFFFF_FFFFL) != checksum(sum + term(LONGS, last >>> 32))) {
            throw new DamagedIndexException(
                    path + ": the Bloom filter at offset " + start + " is damaged");
        }
    }

    /// Writes a filter. Keys are added in order.
    static final class Writer {
        private final DiskFile file;
        private final long blocks;
        private final long[] words = new long[LONGS];
        private final ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
        private long current;
        private long writtenTo;

        /// @param offset the offset of the filter in the file
        Writer(DiskFile file, long offset, long blocks) {
            this.file = file;
            this.blocks = blocks;
            this.writtenTo = offset;
        }

        void add(long key) throws IOException {
            long block = block(key, blocks);
            while (current < block) {
                endBlock();
            }
            long hash = Hashes.mix(key);
            for (int probe = 0; probe < PROBES; probe++) {
                int bit = bit(hash, probe);
                words[bit >>> 6] |= Long.MIN_VALUE >>> (bit & 63);
            }
        }

        private void endBlock() throws IOException {
            long sum = 0;
            for (int i = 0; i < LONGS - 1; i++) {
                sum += term(i, words[i]);
                buffer.putLong(words[i]);
            }
            long last = words[LONGS - 1];
            buffer.putLong(last | checksum(sum + term(LONGS, last >>> 32)));
            Arrays.fill(words, 0);
            current++;
            if (!buffer.hasRemaining()) {
                flush();
            }
        }

        private void flush() throws IOException {
            buffer.flip();
            int length = buffer.remaining();
            file.write(buffer, writtenTo);
            writtenTo += length;
            buffer.clear();
        }

        void finish() throws IOException {
            while (current < blocks) {
                endBlock();
            }
            flush();
        }
    }
}
