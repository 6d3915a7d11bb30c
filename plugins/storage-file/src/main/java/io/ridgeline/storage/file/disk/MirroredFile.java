package io.ridgeline.storage.file.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// A small value that is stored in two files. For one thread at a time.
///
/// A change overwrites both files in place, one after the other and the older one first. So a good
/// copy of the newest value exists at any time, and a change works on a full disk, too.
public final class MirroredFile {
    /// The suffix of the second file's name.
    public static final String COPY = ".copy";

    private final Disk disk;
    private final String folder;
    private final String[] names;
    private final long[] changes = new long[2];
    private final boolean[] isUnreadable = new boolean[2];
    private int newest = -1;
    private long lastChange;
    private @Nullable ByteBuffer content;

    private MirroredFile(Disk disk, String folder, String name) {
        this.disk = disk;
        this.folder = folder;
        this.names = new String[] {name, name + COPY};
    }

    /// Reads both files.
    public static MirroredFile read(Disk disk, String folder, String name) throws IOException {
        MirroredFile file = new MirroredFile(disk, folder, name);
        for (int i = 0; i < 2; i++) {
            file.readCopy(i);
        }
        return file;
    }

    private void readCopy(int i) throws IOException {
        String path = folder + "/" + names[i];
        @Nullable ByteBuffer copy = ChecksummedFile.read(disk, path);
        if (copy == null || copy.remaining() < Long.BYTES) {
            isUnreadable[i] = disk.exists(path);
            return;
        }
        changes[i] = copy.getLong();
        if (changes[i] > lastChange) {
            lastChange = changes[i];
            newest = i;
            content = copy.slice();
        }
    }

    /// {@return the value; null if there is none, or if it cannot be read}
    public @Nullable ByteBuffer content() {
        return content == null ? null : content.duplicate();
    }

    /// {@return whether a value exists of which no copy can be read}
    public boolean isLost() {
        return content == null && (isUnreadable[0] || isUnreadable[1]);
    }

    /// {@return whether both copies have the value}
    public boolean isWhole() {
        return content != null && changes[0] == changes[1];
    }

    /// Changes the value. The new one is durable when this returns. After a failure, either the old
    /// or the new value exists.
    public void write(ByteBuffer value) throws IOException {
        ByteBuffer next = ByteBuffer.allocate(Long.BYTES + value.remaining());
        next.putLong(++lastChange).put(value.duplicate()).flip();
        int first = newest == 0 ? 1 : 0;
        writeCopy(first, next);
        newest = first;
        content = next.slice(Long.BYTES, next.limit() - Long.BYTES);
        writeCopy(1 - first, next);
    }

    private void writeCopy(int i, ByteBuffer next) throws IOException {
        ChecksummedFile.overwrite(disk, folder, names[i], next);
        changes[i] = lastChange;
        isUnreadable[i] = false;
    }
}
