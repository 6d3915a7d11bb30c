package io.ridgeline.storage.file.index;

import io.ridgeline.spi.codec.Varints;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The file of a sorted run with the postings of one [PostingKind]. Any thread may read it.
///
/// Rows are sorted by their key, a hash of which only the upper [Hashes#STORED_BITS] bits are
/// stored, and then by the second column:
///
/// | kind | second column | third column |
/// | --- | --- | --- |
/// | with versions | version | log index of the entry |
/// | without versions | log index of the entry | – |
///
/// A block has the number of its rows, and the rows, as varints. Each number is the difference to
/// the previous row; with a new key, the other columns begin at 0 again.
///
/// ```
/// row        key, second, signed third if there is one
/// dense row  second × 2 + 1 if the key is new, key if it is new, signed third if it is stored
/// ```
///
/// A dense table has [BlockReader#DENSE_VERSION], and omits a third column that equals the second.
/// That of streams has [BlockReader#LOCATED_VERSION], and [PostedLocationCodec] after each row
/// whose version is not 0. Release 0.3 would take both for damaged, and rebuild the index.
final class PostingTable implements AutoCloseable {
    private static final int DROPPED_BITS = 64 - Hashes.STORED_BITS;

    private final BlockReader blocks;
    private final PostingKind kind;
    private final boolean isDense;
    private final boolean storesThird;
    private final boolean hasLocations;
    private final IdRange idRange;

    PostingTable(Disk disk, String path, PostingKind kind) throws IOException {
        this.blocks = new BlockReader(disk, path);
        this.kind = kind;
        this.isDense = blocks.version() >= BlockReader.DENSE_VERSION;
        this.hasLocations = blocks.version() == BlockReader.LOCATED_VERSION;
        this.storesThird = storesThird(kind, isDense);
        try {
            this.idRange = IdRange.decode(blocks.summary());
        } catch (BufferUnderflowException _) {
            throw blocks.refuseSummary();
        }
    }

    private static boolean storesThird(PostingKind kind, boolean isDense) {
        return isDense ? kind == PostingKind.STREAMS : kind.hasVersions;
    }

    /// {@return a key with only the bits that are stored}
    static long storedKey(long key) {
        return key >>> DROPPED_BITS << DROPPED_BITS;
    }

    void checkBloomFilter() {
        blocks.checkBloomFilter();
    }

    /// {@return the range of the event ids, for [PostingKind#IDS] only}
    IdRange idRange() {
        return idRange;
    }

    long rowCount() {
        return blocks.rowCount();
    }

    /// {@return about the number of distinct keys, or more}
    long keysMax() {
        return Math.min(blocks.keysMax(), rowCount());
    }

    long fileBytes() {
        return blocks.fileBytes();
    }

    boolean mayContain(long key) {
        return blocks.mayContain(storedKey(key));
    }

    /// See [BlockReader#mayContainMapped].
    boolean mayContainMapped(long key) {
        return blocks.mayContainMapped(storedKey(key));
    }

    /// Starts to read the block that would have the postings of a key around a version.
    void prefetch(long key, long version) {
        if (mayContain(key)) {
            blocks.prefetch(storedKey(key), version);
        }
    }

    /// Finds the entries that may have an event id.
    ///
    /// @param anyPartitionKey whether to ignore the part of the key that is the partition key
    void findId(long key, boolean anyPartitionKey, Postings found) {
        long from = anyPartitionKey ? key >>> 32 << 32 : storedKey(key);
        long to = anyPartitionKey ? from | 0xFFFF_FFFFL : from;
        if (!anyPartitionKey && !blocks.mayContain(from)) {
            return;
        }
        Cursor cursor = cursor(from, 0);
        while (cursor.next() && Long.compareUnsigned(cursor.key, to) <= 0) {
            if (Long.compareUnsigned(cursor.key, from) >= 0) {
                found.add(0, cursor.second);
            }
        }
    }

    /// Finds the first postings of a key after a version.
    ///
    /// @param max the number after which to stop, but not between equal versions
    void postingsAfter(long key, long version, int max, Postings found) {
        long stored = storedKey(key);
        if (!blocks.mayContain(stored)) {
            return;
        }
        Cursor cursor = cursor(stored, version + 1);
        int count = 0;
        while (cursor.next() && Long.compareUnsigned(cursor.key, stored) <= 0) {
            if (cursor.key == stored && cursor.second > version) {
                if (count >= max && cursor.second != found.version(found.count() - 1)) {
                    return;
                }
                found.add(cursor.second, cursor.third, cursor.location());
                count++;
            }
        }
    }

    /// Finds the last postings of a key up to a version, newest first.
    ///
    /// @param max the number after which to stop, but not between equal versions
    void postingsUpTo(long key, long version, int max, Postings found) {
        long stored = storedKey(key);
        if (!blocks.mayContain(stored)) {
            return;
        }
        int start = found.count();
        BlockReader.Block block = blocks.find(stored, version);
        while (block != null) {
            // Rows can be decoded forward only.
            Postings inBlock = new Postings();
            Cursor cursor = new Cursor(block);
            boolean isFirstRow = true;
            boolean beginsBefore = false;
            while (cursor.nextInBlock() && Long.compareUnsigned(cursor.key, stored) <= 0) {
                beginsBefore |= isFirstRow && Long.compareUnsigned(cursor.key, stored) < 0;
                isFirstRow = false;
                if (cursor.key == stored && cursor.second <= version) {
                    inBlock.add(cursor.second, cursor.third, cursor.location());
                }
            }
            for (int i = inBlock.count() - 1; i >= 0; i--) {
                int count = found.count() - start;
                if (count >= max && inBlock.version(i) != found.version(found.count() - 1)) {
                    return;
                }
                found.add(inBlock.version(i), inBlock.index(i), inBlock.location(i));
            }
            if (beginsBefore || block.number() == 0) {
                return;
            }
            block = blocks.block(block.number() - 1);
        }
    }

    private Cursor cursor(long key, long second) {
        BlockReader.Block first = blocks.find(key, second);
        return first == null ? allRows() : new Cursor(first);
    }

    /// {@return a cursor over all rows}
    Cursor allRows() {
        return new Cursor();
    }

    /// See [BlockReader#checkAll].
    void checkAll() {
        blocks.checkAll();
    }

    @Override
    public void close() {
        blocks.close();
    }

    /// Iterates over the rows, from the beginning of a block.
    final class Cursor {
        long key;
        long second;
        long third;
        private long nextBlock;
        private int left;
        private BlockContent content = BlockContent.EMPTY;
        private final PostedLocationCodec locations = new PostedLocationCodec();

        private Cursor() {}

        private Cursor(BlockReader.Block first) {
            begin(first);
        }

        private void begin(BlockReader.Block block) {
            nextBlock = block.number() + 1;
            content = new BlockContent(block.bytes());
            try {
                left = (int) content.unsigned();
            } catch (BufferUnderflowException e) {
                throw blocks.malformed(e);
            }
            key = block.bytes().getLong(BlockReader.FIRST_KEY);
            second = 0;
            third = 0;
            locations.reset();
        }

        /// {@return the location of the row's entry; null if the row has none}
        @Nullable PostedLocation location() {
            return PostedLocation.isStoredFor(second) ? locations.current() : null;
        }

        /// Moves to the next row.
        ///
        /// @return whether there is one
        boolean next() {
            if (left == 0) {
                if (nextBlock == blocks.blockCount()) {
                    return false;
                }
                begin(blocks.block(nextBlock));
            }
            readRow();
            return true;
        }

        /// Moves to the next row of the current block.
        ///
        /// @return whether there is one
        private boolean nextInBlock() {
            if (left == 0) {
                return false;
            }
            readRow();
            return true;
        }

        private void readRow() {
            try {
                long first = content.unsigned();
                long step = isDense ? ((first & 1) == 0 ? 0 : content.unsigned()) : first;
                if (step != 0) {
                    key += step << DROPPED_BITS;
                    second = 0;
                    third = 0;
                    locations.reset();
                }
                second += isDense ? first >>> 1 : content.unsigned();
                third = storesThird ? third + content.signed() : kind.third(second);
                if (hasLocations && PostedLocation.isStoredFor(second)) {
                    locations.read(content);
                }
            } catch (BufferUnderflowException e) {
                throw blocks.malformed(e);
            }
            left--;
        }
    }

    /// Writes a table. Rows are added in order.
    static final class Writer implements AutoCloseable {
        private static final int ROW_BYTES_MAX = 30 + PostedLocationCodec.BYTES_MAX;

        private final DiskFile file;
        private final BlockWriter out;
        private final PostingKind kind;
        private final boolean isDense;
        private final boolean hasLocations;
        private final int blockRows;
        private final PostedLocationCodec locations = new PostedLocationCodec();
        private final ByteBuffer rows =
                ByteBuffer.allocate(RunFormat.LARGE_BLOCK_ROWS * ROW_BYTES_MAX);
        private final ByteBuffer content =
                ByteBuffer.allocate(RunFormat.LARGE_BLOCK_ROWS * ROW_BYTES_MAX + 10);
        private int count;
        private long firstKey;
        private long firstSecond;
        private long lastKey;
        private long lastSecond;
        private long lastThird;
        private boolean hasFilteredKey;
        private long lastFilteredKey;

        /// @param keysMax the number of distinct keys for which the Bloom filter is made; more keys
        ///   only make it less selective
        Writer(Disk disk, String path, PostingKind kind, long keysMax, RunFormat format)
                throws IOException {
            this.file = disk.open(path, true);
            file.truncate(0);
            this.out = new BlockWriter(file, keysMax);
            this.blockRows = format.blockRows(kind);
            this.kind = kind;
            this.isDense = format.isDense();
            this.hasLocations = isDense && kind == PostingKind.STREAMS;
        }

        void add(long fullKey, long second, long third) throws IOException {
            add(fullKey, second, third, null);
        }

        /// @param location is left out if the table or the row cannot have one
        void add(long fullKey, long second, long third, @Nullable PostedLocation location)
                throws IOException {
            long key = storedKey(fullKey);
            if (!hasFilteredKey || key != lastFilteredKey) {
                out.addToFilter(key);
                lastFilteredKey = key;
                hasFilteredKey = true;
            }
            if (count == 0) {
                firstKey = key;
                firstSecond = second;
                lastKey = key;
            }
            if (count == 0 || key != lastKey) {
                lastSecond = 0;
                lastThird = 0;
                locations.reset();
            }
            putSteps((key - lastKey) >>> DROPPED_BITS, second - lastSecond);
            if (storesThird(kind, isDense)) {
                Varints.putSigned(rows, third - lastThird);
            } else if (third != kind.third(second)) {
                throw new IllegalStateException(
                        "a posting in %s has version %d and index %d"
                                .formatted(kind, second, third));
            }
            if (hasLocations && PostedLocation.isStoredFor(second)) {
                locations.write(location, rows);
            }
            lastKey = key;
            lastSecond = second;
            lastThird = third;
            if (++count == blockRows) {
                endBlock();
            }
        }

        private void putSteps(long key, long second) {
            if (!isDense) {
                Varints.put(rows, key);
                Varints.put(rows, second);
            } else if (key == 0) {
                Varints.put(rows, second << 1);
            } else {
                Varints.put(rows, second << 1 | 1);
                Varints.put(rows, key);
            }
        }

        private void endBlock() throws IOException {
            if (count > 0) {
                content.clear();
                Varints.put(content, count);
                content.put(rows.flip()).flip();
                out.addBlock(firstKey, firstSecond, count, content);
                rows.clear();
                count = 0;
            }
        }

        /// Writes the rest of the file and syncs it.
        ///
        /// @param idRange the range of the event ids; empty for other kinds
        void finish(IdRange idRange) throws IOException {
            endBlock();
            int version = isDense ? BlockReader.DENSE_VERSION : BlockReader.VERSION;
            out.finish(hasLocations ? BlockReader.LOCATED_VERSION : version, idRange.encode());
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
