package io.ridgeline.storage.file.disk;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A copy-on-write view of another disk, for dry runs: changes stay in memory and are discarded.
/// For one thread at a time.
public final class ScratchDisk implements Disk {
    private static final int PAGE_BYTES = 64 << 10;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    private final Disk base;

    /// The files that were opened for writing or created. Null marks a deleted file.
    private final Map<String, @Nullable ChangedFile> changed = new HashMap<>();

    /// The paths on the other disk of the files that were only renamed, by their new paths. Such a
    /// file is not kept open, and a mapping of it is not a copy.
    private final Map<String, String> renamed = new HashMap<>();

    private final TreeSet<String> folders = new TreeSet<>();

    /// @param base the other disk, which is only read
    public ScratchDisk(Disk base) {
        this.base = base;
    }

    @Override
    public DiskFile open(String path, boolean create) throws IOException {
        ChangedFile known = changed.get(path);
        if (known == null) {
            boolean exists = !changed.containsKey(path) && base.exists(basePath(path));
            if (!exists && !create) {
                throw new IOException("no file " + path);
            }
            known = new ChangedFile(exists ? base.openForReading(basePath(path)) : null);
            changed.put(path, known);
        }
        return known;
    }

    private String basePath(String path) {
        return renamed.getOrDefault(path, path);
    }

    @Override
    public DiskFile openForReading(String path) throws IOException {
        return changed.containsKey(path) ? open(path, false) : base.openForReading(basePath(path));
    }

    @Override
    public boolean exists(String path) {
        return changed.containsKey(path)
                ? changed.get(path) != null
                : folders.contains(path) || base.exists(basePath(path));
    }

    @Override
    public List<String> list(String folder) throws IOException {
        TreeSet<String> names = new TreeSet<>(base.list(folder));
        String prefix = folder.isEmpty() ? "" : folder + "/";
        for (String path :
                Stream.concat(renamed.keySet().stream(), changed.keySet().stream()).toList()) {
            String name = path.startsWith(prefix) ? path.substring(prefix.length()) : "/";
            if (!name.contains("/")) {
                if (exists(path)) {
                    names.add(name);
                } else {
                    names.remove(name);
                }
            }
        }
        return new ArrayList<>(names);
    }

    @Override
    public void makeFolder(String path) {
        folders.add(path);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        if (!exists(from)) {
            throw new IOException("no file " + from);
        }
        if (changed.containsKey(from)) {
            changed.put(to, changed.get(from));
        } else {
            renamed.put(to, basePath(from));
            changed.remove(to);
        }
        changed.put(from, null);
    }

    @Override
    public void delete(String path) {
        changed.put(path, null);
    }

    @Override
    public void syncFolder(String folder) {
        // Nothing is written to the disk.
    }

    @Override
    public long usableBytes() throws IOException {
        return base.usableBytes();
    }

    @Override
    public long nanoTime() {
        return base.nanoTime();
    }

    @Override
    public boolean hasThreads() {
        return false;
    }

    @Override
    public AutoCloseable lock(String path) throws IOException {
        return base.lock(path);
    }

    /// The changed pages of a file of the other disk.
    private static final class ChangedFile implements DiskFile {
        private final @Nullable DiskFile original;
        private final Map<Long, byte[]> pages = new HashMap<>();
        private long size;

        /// The length up to which pages of the original file are valid.
        private long originalBytes;

        ChangedFile(@Nullable DiskFile original) throws IOException {
            this.original = original;
            this.size = original == null ? 0 : original.size();
            this.originalBytes = size;
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public int read(ByteBuffer to, long offset) throws IOException {
            int count = Math.clamp(size - offset, 0, to.remaining());
            int done = 0;
            while (done < count) {
                long at = offset + done;
                int inPage = (int) (at % PAGE_BYTES);
                int length = Math.min(PAGE_BYTES - inPage, count - done);
                to.put(page(at / PAGE_BYTES), inPage, length);
                done += length;
            }
            return count;
        }

        private byte[] page(long number) throws IOException {
            byte[] written = pages.get(number);
            if (written != null) {
                return written;
            }
            int length = Math.clamp(originalBytes - number * PAGE_BYTES, 0, PAGE_BYTES);
            if (original == null || length == 0) {
                return ZEROS;
            }
            byte[] page = new byte[PAGE_BYTES];
            original.read(ByteBuffer.wrap(page, 0, length), number * PAGE_BYTES);
            return page;
        }

        @Override
        public void write(ByteBuffer from, long offset) throws IOException {
            long at = offset;
            while (from.hasRemaining()) {
                int inPage = (int) (at % PAGE_BYTES);
                int length = Math.min(PAGE_BYTES - inPage, from.remaining());
                byte[] page = page(at / PAGE_BYTES).clone();
                from.get(page, inPage, length);
                // Segments are mostly made of zeros.
                pages.put(at / PAGE_BYTES, Arrays.equals(page, ZEROS) ? ZEROS : page);
                at += length;
            }
            size = Math.max(size, at);
        }

        @Override
        public void sync() {
            // Nothing is written to the disk.
        }

        @Override
        public void truncate(long newSize) throws IOException {
            if (newSize < size) {
                long last = newSize / PAGE_BYTES;
                byte[] kept = Arrays.copyOf(page(last), (int) (newSize % PAGE_BYTES));
                pages.keySet().removeIf(number -> number >= last);
                originalBytes = Math.min(originalBytes, last * PAGE_BYTES);
                pages.put(last, Arrays.copyOf(kept, PAGE_BYTES));
                size = newSize;
            }
        }

        @Override
        public MemorySegment map(Arena arena) throws IOException {
            MemorySegment copy = arena.allocate(Math.max(1, size));
            read(copy.asByteBuffer(), 0);
            return copy.asSlice(0, size).asReadOnly();
        }

        @Override
        public void close() {
            // The changes stay for the next time that the file is opened.
        }
    }
}
