package io.ridgeline.storage.file.index;

import io.ridgeline.storage.file.disk.DiskFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Writes the format that [BlockReader] describes, from front to back.
final class BlockWriter {
    private static final int BUFFER_BYTES = 1 << 18;

    /// The size after which the file is synced. A sync of a whole file could delay those of the log
    /// by seconds.
    private static final int SYNC_BYTES = 1 << 20;

    /// The most of the directory that is kept in memory. That of a large run would fill the heap.
    /// It is a multiple of [#BUFFER_BYTES].
    private static final int DIRECTORY_BYTES_MAX = BlockReader.DIRECTORY_ENTRY_BYTES << 16;

    private final DiskFile file;
    private final long filterBlocks;
    private final BloomFilter.Writer filter;
    private long writtenTo;
    private long syncedTo;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

    /// The last block. It is written once the first key of the next one is known.
    private final ByteBuffer pending = ByteBuffer.allocate(BlockReader.CONTENT_BYTES_MAX);

    private long pendingKey;
    private long pendingSecond;
    private boolean isPending;

    /// The end of the directory.
    private ByteBuffer directory = ByteBuffer.allocate(BlockReader.DIRECTORY_ENTRY_BYTES << 6);

    /// The offsets of its earlier parts, which lie between the blocks until [#finish] copies them.
    private final List<Long> spilled = new ArrayList<>();

    private long blockCount;
    private long rowCount;

    /// @param keysMax the number of keys that the Bloom filter has room for
    BlockWriter(DiskFile file, long keysMax) {
        this.file = file;
        this.filterBlocks = BloomFilter.blocksFor(keysMax);
        this.filter = new BloomFilter.Writer(file, 0, filterBlocks);
        this.writtenTo = filterBlocks * BloomFilter.BLOCK_BYTES;
        this.syncedTo = writtenTo;
    }

    /// Adds a key to the Bloom filter. Keys are added in order.
    void addToFilter(long key) throws IOException {
        filter.add(key);
    }

    /// Adds a block.
    ///
    /// @param key the key of its first row
    /// @param second the second column of its first row
    /// @param content at most [BlockReader#CONTENT_BYTES_MAX] bytes
    void addBlock(long key, long second, int rows, ByteBuffer content) throws IOException {
        if (isPending) {
            writePending(key, second);
        }
        pending.clear().put(content).flip();
        pendingKey = key;
        pendingSecond = second;
        isPending = true;
        rowCount += rows;
    }

    private void writePending(long nextKey, long nextSecond) throws IOException {
        int length = pending.remaining();
        if (!directory.hasRemaining()) {
            makeRoomInDirectory();
        }
        ensureRoom(BlockReader.HEADER_BYTES + length);
        directory.putLong(pendingKey).putLong(pendingSecond).putLong(writtenTo + buffer.position());
        blockCount++;
        int start = buffer.position();
        buffer.putInt(0).putInt(length).putLong(pendingKey).putLong(pendingSecond);
        buffer.putLong(nextKey).putLong(nextSecond).put(pending);
        buffer.putInt(
                start,
                BlockReader.checksum(buffer.slice(start + 4, buffer.position() - start - 4)));
    }

    private void ensureRoom(int bytes) throws IOException {
        if (buffer.remaining() < bytes) {
            write(buffer);
        }
    }

    private void makeRoomInDirectory() throws IOException {
        if (directory.capacity() < DIRECTORY_BYTES_MAX) {
            directory = ByteBuffer.allocate(directory.capacity() * 2).put(directory.flip());
        } else {
            write(buffer);
            spilled.add(writtenTo);
            write(directory);
        }
    }

    private void writeDirectory() throws IOException {
        for (long part : spilled) {
            for (int done = 0; done < DIRECTORY_BYTES_MAX; done += BUFFER_BYTES) {
                if (file.read(buffer, part + done) != BUFFER_BYTES) {
                    throw new EOFException("an index file ends before offset " + writtenTo);
                }
                write(buffer);
            }
        }
        write(directory);
    }

    /// Appends the bytes before the position of a buffer to the file, and clears the buffer.
    private void write(ByteBuffer bytes) throws IOException {
        int length = bytes.position();
        file.write(bytes.flip(), writtenTo);
        writtenTo += length;
        bytes.clear();
        if (writtenTo - syncedTo >= SYNC_BYTES) {
            file.sync();
            syncedTo = writtenTo;
        }
    }

    /// Writes the rest of the file and syncs it.
    ///
    /// @param version that of the blocks' content
    /// @param summary a few bytes that are read when the file is opened
    void finish(int version, ByteBuffer summary) throws IOException {
        if (isPending) {
            writePending(-1, -1);
        }
        filter.finish();
        write(buffer);
        long directoryAt = writtenTo;
        writeDirectory();
        ByteBuffer end = ByteBuffer.allocate(summary.remaining() + BlockReader.FOOTER_BYTES);
        end.put(summary.duplicate());
        int footer = end.position();
        end.putInt(BlockReader.MAGIC).putInt(0).putInt(version);
        end.putInt(summary.remaining()).putLong(rowCount).putLong(blockCount);
        end.putLong(directoryAt).putLong(filterBlocks);
        end.putInt(BlockReader.checksum(summary.duplicate())).putInt(0);
        end.putInt(
                footer + 4,
                BlockReader.checksum(end.slice(footer + 8, BlockReader.FOOTER_BYTES - 8)));
        file.write(end.flip(), writtenTo);
        file.sync();
    }
}
