package io.ridgeline.storage.file;

import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.Disk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A failed write or sync, which is saved in the folder of the bucket for the next start (C11).
///
/// Everything that was synced before is durable, and nothing that was written later was
/// acknowledged. So nothing is lost as long as the next start can read all synced records. It
/// writes the others again, because the operating system may regard pages as written that never
/// reached the disk.
///
/// @param syncedEnd all batches that begin before this location were synced
/// @param reason the error message, for the operator
record DiskFailure(long syncedEnd, String reason) {
    static final String NAME = "stopped";

    /// {@return the failure that stopped the last process; null if there was none}
    static @Nullable DiskFailure read(Disk disk, String folder) throws IOException {
        String path = folder + "/" + NAME;
        if (!disk.exists(path)) {
            return null;
        }
        @Nullable ByteBuffer content = ChecksummedFile.read(disk, path);
        if (content == null || content.remaining() < Long.BYTES) {
            // It is unknown which batches were synced, so any missing one counts as lost.
            return new DiskFailure(Long.MAX_VALUE, "unknown");
        }
        return new DiskFailure(
                content.getLong(), StandardCharsets.UTF_8.decode(content).toString());
    }

    /// Saves the failure. It is durable when this returns.
    void write(Disk disk, String folder) throws IOException {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        ByteBuffer content = ByteBuffer.allocate(Long.BYTES + text.length);
        content.putLong(syncedEnd).put(text).flip();
        ChecksummedFile.replace(disk, folder, NAME, content);
    }

    /// Deletes the saved failure, once everything is written again.
    static void clear(Disk disk, String folder) throws IOException {
        disk.delete(folder + "/" + NAME);
        // Needed even if there is no file, since a former recovery may have stopped here. If the
        // file came back, a torn write could count as synced.
        disk.syncFolder(folder);
    }
}
