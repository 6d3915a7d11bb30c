package io.ridgeline.storage.file.disk;

import io.ridgeline.spi.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Reads and writes small files as a whole. Their format is: u32 magic, u32 version, u32 length of
/// the content, u32 CRC32C of everything else, content.
public final class ChecksummedFile {
    /// The end of the name of a file that is about to replace another one.
    public static final String TEMPORARY = ".new";

    private static final int MAGIC = 0x52_4C_46_31;
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 16;
    private static final int CONTENT_BYTES_MAX = 1 << 30;

    /// Space that is left after the content, so that it can grow on a full disk.
    private static final int SLACK_BYTES = 2048;

    private static final int PAGE_BYTES = 4096;

    private ChecksummedFile() {}

    /// Replaces a file atomically: after a power cut, either the old or the new file exists. The
    /// change is durable when this returns.
    public static void replace(Disk disk, String folder, String name, ByteBuffer content)
            throws IOException {
        String path = folder.isEmpty() ? name : folder + "/" + name;
        String temporary = path + TEMPORARY;
        boolean done = false;
        try {
            write(disk, temporary, content);
            disk.rename(temporary, path);
            disk.syncFolder(folder);
            done = true;
        } finally {
            if (!done) {
                deleteIfPossible(disk, temporary);
            }
        }
    }

    /// Deletes a file that nothing refers to. If that fails, the next start deletes it.
    public static void deleteIfPossible(Disk disk, String path) {
        try {
            disk.delete(path);
        } catch (IOException e) {
            // The file only wastes space until then.
        }
    }

    private static void write(Disk disk, String path, ByteBuffer content) throws IOException {
        try (DiskFile file = disk.open(path, true)) {
            file.truncate(0);
            write(file, content);
        }
    }

    /// Overwrites a file in place, or creates it. Overwriting takes no space unless the content has
    /// grown a lot. A power cut may tear the file. The change is durable when this returns.
    public static void overwrite(Disk disk, String folder, String name, ByteBuffer content)
            throws IOException {
        String path = folder + "/" + name;
        if (!disk.exists(path)) {
            replace(disk, folder, name, content);
            return;
        }
        try (DiskFile file = disk.open(path, false)) {
            write(file, content);
        }
    }

    private static void write(DiskFile file, ByteBuffer content) throws IOException {
        ByteBuffer encoded = encode(content);
        extend(file, encoded.remaining());
        file.write(encoded, 0);
        file.sync();
    }

    private static void extend(DiskFile file, int bytes) throws IOException {
        long size = file.size();
        int wanted = bytes + SLACK_BYTES + PAGE_BYTES - 1 & -PAGE_BYTES;
        if (size < wanted) {
            try {
                file.write(ByteBuffer.allocate((int) (wanted - size)), size);
            } catch (Disk.FullException e) {
                if (file.size() < bytes) {
                    throw e;
                }
            }
        }
    }

    private static ByteBuffer encode(ByteBuffer content) {
        ByteBuffer encoded = ByteBuffer.allocate(HEADER_BYTES + content.remaining());
        encoded.putInt(MAGIC).putInt(VERSION).putInt(content.remaining()).putInt(0);
        encoded.put(content.duplicate()).flip();
        encoded.putInt(12, checksum(encoded));
        return encoded;
    }

    private static int checksum(ByteBuffer encoded) {
        CRC32C crc = new CRC32C();
        crc.update(encoded.slice(0, HEADER_BYTES - Integer.BYTES));
        crc.update(encoded.slice(HEADER_BYTES, encoded.limit() - HEADER_BYTES));
        return (int) crc.getValue();
    }

    /// {@return the content of a file; null if the file does not exist or is damaged}
    ///
    /// @throws StorageException of kind `UNKNOWN_VERSION` if a newer version wrote it
    public static @Nullable ByteBuffer read(Disk disk, String path) throws IOException {
        if (!disk.exists(path)) {
            return null;
        }
        ByteBuffer encoded;
        try (DiskFile file = disk.openForReading(path)) {
            encoded = ByteBuffer.allocate((int) Math.min(file.size(), CONTENT_BYTES_MAX));
            file.read(encoded, 0);
            encoded.flip();
        }
        if (encoded.limit() < HEADER_BYTES || encoded.getInt(0) != MAGIC) {
            return null;
        }
        int length = encoded.getInt(8);
        if (length < 0 || length > encoded.limit() - HEADER_BYTES) {
            return null;
        }
        encoded.limit(HEADER_BYTES + length);
        if (encoded.getInt(12) != checksum(encoded)) {
            return null;
        }
        if (encoded.getInt(4) != VERSION) {
            throw new StorageException(
                    StorageException.Kind.UNKNOWN_VERSION,
                    "%s has format version %d, but this version of Ridgeline reads only %d"
                            .formatted(path, encoded.getInt(4), VERSION));
        }
        return encoded.slice(HEADER_BYTES, length);
    }
}
