package io.ridgeline.storage.file.segment;

import io.ridgeline.storage.file.disk.ByteSource;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.DiskFile;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.NonWritableChannelException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A read-only segment that is stored without its runs of zeros. Reads see all bytes at their
/// original offsets, so the locations in the index stay valid. Any thread may read it.
///
/// ```
/// file       label, directory, blocks, directory, label
/// label      u32 magic, u32 original size, u64 salt of the segment, u32 CRC32C of size and directory
/// directory  for each block: u32 offset in the file, u16 number of its extents
/// block      table, table, the bytes of the extents
/// table      for each extent: u16 offset in the block, u16 length; then u32 CRC32C
/// ```
///
/// The copies ensure that a flipped bit damages one record at most, as in any segment. If both
/// tables are damaged, the block has wrong bytes, which the checksums of its records reveal.
public final class CompactedFile implements DiskFile {
    private static final int MAGIC = 0x52_4C_43_31;
    private static final int BLOCK_BYTES = 16 << 10;
    private static final int LABEL_BYTES = 20;
    private static final int ROW_BYTES = 6;
    private static final int EXTENT_BYTES = 4;

    /// The length from which a run of zeros is left out.
    private static final int ZEROS_MIN = 16;

    private final DiskFile stored;
    private final int size;
    private final ByteBuffer directory;

    private CompactedFile(DiskFile stored, int size, ByteBuffer directory) {
        this.stored = stored;
        this.size = size;
        this.directory = directory;
    }

    /// Opens a segment for reading, whether it is compacted or not.
    public static DiskFile open(Disk disk, String path, long salt) throws IOException {
        DiskFile file = disk.openForReading(path);
        // An interrupt would close the file while its size is read.
        boolean interrupted = Thread.interrupted();
        @Nullable CompactedFile compacted = readDirectory(file, salt, true);
        if (compacted == null) {
            compacted = readDirectory(file, salt, false);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return compacted == null ? file : compacted;
    }

    private static @Nullable CompactedFile readDirectory(
            DiskFile file, long salt, boolean isFirstCopy) {
        try {
            long labelAt = isFirstCopy ? 0 : Math.max(0, file.size() - LABEL_BYTES);
            ByteBuffer label = ByteBuffer.allocate(LABEL_BYTES);
            file.read(label, labelAt);
            int size = label.getInt(4);
            if (label.getInt(0) != MAGIC || size < 0) {
                return null;
            }
            ByteBuffer directory = newDirectory(size);
            file.read(
                    directory,
                    isFirstCopy ? LABEL_BYTES : Math.max(0, labelAt - directory.capacity()));
            return label.clear().equals(label(size, salt, directory))
                    ? new CompactedFile(file, size, directory)
                    : null;
        } catch (IOException e) {
            // A bad page must not make the rest of the segment unreadable.
            return null;
        }
    }

    private static ByteBuffer newDirectory(int size) {
        return ByteBuffer.allocate(Math.ceilDiv(size, BLOCK_BYTES) * ROW_BYTES);
    }

    private static ByteBuffer label(int size, long salt, ByteBuffer directory) {
        ByteBuffer label =
                ByteBuffer.allocate(LABEL_BYTES).putInt(MAGIC).putInt(size).putLong(salt);
        CRC32C crc = new CRC32C();
        crc.update(label.slice(4, Integer.BYTES));
        crc.update(directory.duplicate().clear());
        return label.putInt((int) crc.getValue()).flip();
    }

    /// {@return the file as it is stored}
    public DiskFile stored() {
        return stored;
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public int read(ByteBuffer to, long offset) throws IOException {
        return read(stored::read, to, offset);
    }

    /// Reads like [#read(ByteBuffer, long)], but from another source, such as a mapping.
    public int read(ByteSource source, ByteBuffer to, long offset) throws IOException {
        int count = Math.clamp(size - offset, 0, to.remaining());
        for (int done = 0; done < count; ) {
            int at = (int) offset + done;
            int from = at % BLOCK_BYTES;
            byte[] part = new byte[Math.min(count - done, BLOCK_BYTES - from)];
            readBlock(source, at / BLOCK_BYTES, from, part);
            to.put(part);
            done += part.length;
        }
        return count;
    }

    /// {@return the position in the stored file of the block that has an original offset}
    public long blockPosition(int offset) {
        return directory.getInt(offset / BLOCK_BYTES * ROW_BYTES);
    }

    /// Fills an array of zeros with the bytes of a block from an offset on.
    private void readBlock(ByteSource source, int block, int from, byte[] part) throws IOException {
        long at = directory.getInt(block * ROW_BYTES);
        ByteBuffer extents =
                ByteBuffer.allocate(
                        directory.getChar(block * ROW_BYTES + Integer.BYTES) * EXTENT_BYTES
                                + Integer.BYTES);
        int checksumAt = extents.capacity() - Integer.BYTES;
        source.read(extents, at);
        if (extents.getInt(checksumAt) != checksum(extents, checksumAt)) {
            source.read(extents.clear(), at + extents.capacity());
        }
        at += 2L * extents.capacity();
        extents.clear().limit(checksumAt);
        while (extents.hasRemaining()) {
            int start = extents.getChar();
            int length = extents.getChar();
            int low = Math.max(start, from);
            int high = Math.min(start + length, from + part.length);
            if (low < high) {
                source.read(ByteBuffer.wrap(part, low - from, high - low), at + low - start);
            }
            at += length;
        }
    }

    private static int checksum(ByteBuffer table, int length) {
        CRC32C crc = new CRC32C();
        crc.update(table.slice(0, length));
        return (int) crc.getValue();
    }

    @Override
    public void write(ByteBuffer from, long offset) {
        throw new NonWritableChannelException();
    }

    @Override
    public void sync() {
        throw new NonWritableChannelException();
    }

    @Override
    public void truncate(long newSize) {
        throw new NonWritableChannelException();
    }

    @Override
    public MemorySegment map(Arena arena) {
        throw new UnsupportedOperationException("only the stored bytes can be mapped");
    }

    @Override
    public void close() {
        stored.close();
    }

    /// Writes a compacted file from its first byte to its last. Not thread-safe.
    public static final class Writer {
        private final DiskFile file;
        private final int size;
        private final long salt;
        private final ByteBuffer directory;
        private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        private final ByteBuffer data = ByteBuffer.allocate(BLOCK_BYTES);
        private final ByteBuffer encoded = ByteBuffer.allocate(2 * BLOCK_BYTES);
        private int end;

        /// @param file an empty file, which the caller closes
        /// @param size the number of bytes that will be appended
        public Writer(DiskFile file, int size, long salt) throws IOException {
            this.file = file;
            this.size = size;
            this.salt = salt;
            this.directory = newDirectory(size);
            write(ByteBuffer.allocate(LABEL_BYTES + directory.capacity()));
        }

        /// Appends the remaining bytes of a buffer.
        public void append(ByteBuffer bytes) throws IOException {
            for (int at = bytes.position(); at < bytes.limit(); ) {
                int count = Math.min(block.remaining(), bytes.limit() - at);
                block.put(bytes.slice(at, count));
                at += count;
                if (!block.hasRemaining()) {
                    writeBlock();
                }
            }
        }

        private void writeBlock() throws IOException {
            block.flip();
            encoded.clear();
            data.clear();
            int at = 0;
            while (at < block.limit()) {
                if (block.get(at) == 0) {
                    at++;
                } else {
                    int length = extentEnd(at) - at;
                    encoded.putChar((char) at).putChar((char) length);
                    data.put(block.slice(at, length));
                    at += length;
                }
            }
            directory.putInt(end).putChar((char) (encoded.position() / EXTENT_BYTES));
            encoded.putInt(checksum(encoded, encoded.position()));
            encoded.put(encoded.slice(0, encoded.position()));
            write(encoded.put(data.flip()).flip());
            block.clear();
        }

        private int extentEnd(int start) {
            int last = start;
            for (int at = start; at < block.limit() && at - last <= ZEROS_MIN; at++) {
                if (block.get(at) != 0) {
                    last = at;
                }
            }
            return last + 1;
        }

        private void write(ByteBuffer bytes) throws IOException {
            int length = bytes.remaining();
            file.write(bytes, end);
            end += length;
        }

        /// Writes the rest of the file and syncs it.
        public void finish() throws IOException {
            if (block.position() > 0) {
                writeBlock();
            }
            ByteBuffer label = label(size, salt, directory);
            write(directory.clear());
            write(label);
            file.write(label.clear(), 0);
            file.write(directory.clear(), LABEL_BYTES);
            file.sync();
        }
    }
}
