package io.ridgeline.storage.file.index;

import io.ridgeline.spi.codec.Varints;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The file of a sorted run with the streams that begin in it, as sorted [NameRow]s. Any thread may
/// read it.
///
/// Rows form groups of a few hundred bytes, which a binary search finds by their first rows. A
/// group is one block, or several if it has very long names. The key of a block is the number of
/// the first block of its group, and its second column the place in the group.
///
/// ```
/// row: varint log id, varint log index,
///      varint bytes that the name shares with the previous one in the group,
///      varint length and the rest of the name,
///      varint length and the partition key; length 0 if it is equal to the name
/// ```
final class NameTable implements AutoCloseable {
    private static final int GROUP_BYTES = 512;
    private static final int NEXT_KEY = 24;
    private static final byte[] EMPTY = {};

    private final BlockReader blocks;

    NameTable(Disk disk, String path) throws IOException {
        blocks = new BlockReader(disk, path);
    }

    long rowCount() {
        return blocks.rowCount();
    }

    long fileBytes() {
        return blocks.fileBytes();
    }

    /// Checks the parts of the file that no cursor reads.
    void checkRest() {
        blocks.checkBloomFilter();
    }

    /// {@return a cursor over all rows}
    Cursor allRows() {
        return new Cursor(0);
    }

    /// {@return a cursor that begins at most one group before a row}
    Cursor cursorNear(NameRow wanted) {
        long start = 0;
        long low = 1;
        long high = blocks.blockCount() - 1;
        while (low <= high) {
            long middle = (low + high) >>> 1;
            Cursor probe = new Cursor(middle);
            if (probe.next() && probe.row().compareTo(wanted) <= 0) {
                start = middle;
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return new Cursor(start);
    }

    private ByteBuffer block(long number) {
        if (number < 0 || number >= blocks.blockCount()) {
            throw blocks.damaged("directory");
        }
        ByteBuffer block = blocks.block(number).bytes();
        if (block.getLong(BlockReader.FIRST_KEY) + block.getLong(BlockReader.FIRST_SECOND)
                != number) {
            throw blocks.damaged("directory");
        }
        return block;
    }

    /// See [BlockReader#checkAll].
    void checkAll() {
        blocks.checkAll();
    }

    @Override
    public void close() {
        blocks.close();
    }

    /// Iterates over the rows, from the beginning of a group.
    final class Cursor {
        private long nextBlock;
        private ByteBuffer group = ByteBuffer.wrap(EMPTY);
        private @Nullable NameRow row;

        /// @param block any block of the first group
        private Cursor(long block) {
            nextBlock = block;
        }

        /// Moves to the next row.
        ///
        /// @return whether there is one
        boolean next() {
            if (!group.hasRemaining()) {
                if (nextBlock == blocks.blockCount()) {
                    return false;
                }
                readGroup();
            }
            try {
                readRow();
            } catch (BufferUnderflowException e) {
                throw blocks.malformed(e);
            }
            return true;
        }

        NameRow row() {
            return Objects.requireNonNull(row);
        }

        private void readGroup() {
            ByteBuffer part = block(nextBlock);
            long first = part.getLong(BlockReader.FIRST_KEY);
            if (first != nextBlock) {
                part = block(first);
            }
            nextBlock = first + 1;
            group = part;
            while (part.getLong(NEXT_KEY) == first) {
                part = block(nextBlock++);
                ByteBuffer longer = ByteBuffer.allocate(group.remaining() + part.remaining());
                group = longer.put(group).put(part).flip();
            }
        }

        /// {@return the number of the bytes that follow in the group}
        private int readLength() {
            long length = Varints.get(group);
            if (length < 0 || length > group.remaining()) {
                throw new BufferUnderflowException();
            }
            return (int) length;
        }

        private void readRow() {
            int logId = (int) Varints.get(group);
            long index = Varints.get(group);
            byte[] previous = row == null ? EMPTY : row.stream;
            long sharedBytes = Varints.get(group);
            int rest = readLength();
            if (sharedBytes < 0 || sharedBytes > previous.length) {
                throw blocks.damaged("content of a block");
            }
            int shared = (int) sharedBytes;
            byte[] stream = Arrays.copyOf(previous, shared + rest);
            group.get(stream, shared, rest);
            int keyLength = readLength();
            byte[] key = keyLength == 0 ? stream : new byte[keyLength];
            group.get(key, 0, keyLength);
            row = new NameRow(logId, stream, key, index);
        }
    }

    /// Writes a table. Rows are added in order.
    static final class Writer implements AutoCloseable {
        private static final int NUMBERS_BYTES_MAX = 50;

        private final DiskFile file;
        private final BlockWriter out;
        private ByteBuffer group = ByteBuffer.allocate(2 * GROUP_BYTES);
        private int rows;
        private byte[] previous = EMPTY;
        private long blockCount;

        Writer(Disk disk, String path) throws IOException {
            file = disk.open(path, true);
            file.truncate(0);
            out = new BlockWriter(file, 0);
        }

        void add(NameRow row) throws IOException {
            int bytesMax = NUMBERS_BYTES_MAX + row.stream.length + row.key.length;
            if (group.remaining() < bytesMax) {
                group = ByteBuffer.allocate(GROUP_BYTES + bytesMax).put(group.flip());
            }
            int mismatch = Arrays.mismatch(previous, row.stream);
            int shared = mismatch < 0 ? previous.length : mismatch;
            int keyLength = Arrays.equals(row.key, row.stream) ? 0 : row.key.length;
            Varints.put(group, row.logId);
            Varints.put(group, row.index);
            Varints.put(group, shared);
            Varints.put(group, row.stream.length - shared);
            group.put(row.stream, shared, row.stream.length - shared);
            Varints.put(group, keyLength);
            group.put(row.key, 0, keyLength);
            previous = row.stream;
            rows++;
            if (group.position() >= GROUP_BYTES) {
                endGroup();
            }
        }

        private void endGroup() throws IOException {
            long first = blockCount;
            for (int at = 0; at < group.position(); at += BlockReader.CONTENT_BYTES_MAX) {
                int length = Math.min(group.position() - at, BlockReader.CONTENT_BYTES_MAX);
                out.addBlock(first, blockCount++ - first, rows, group.slice(at, length));
                rows = 0;
            }
            group.clear();
            previous = EMPTY;
        }

        /// Writes the rest of the file and syncs it.
        void finish() throws IOException {
            endGroup();
            out.finish(BlockReader.VERSION, ByteBuffer.wrap(EMPTY));
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
