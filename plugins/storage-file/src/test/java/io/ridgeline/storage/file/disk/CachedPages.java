package io.ridgeline.storage.file.disk;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/// Shows which pages of a file are in the page cache of Linux.
public final class CachedPages implements AutoCloseable {
    public static final int PAGE = 4096;

    private final Mapping mapping = new Mapping();
    private final MemorySegment file;

    /// Removes the file from the page cache. Skips the test if that is not possible.
    public CachedPages(Path folder, String path) throws IOException, InterruptedException {
        try (DiskFile opened = new RealDisk(folder).open(path, false)) {
            opened.sync();
            new ProcessBuilder(
                            "dd",
                            "if=" + folder.resolve(path),
                            "iflag=nocache",
                            "count=0",
                            "status=none")
                    .start()
                    .waitFor();
            file = mapping.map(opened);
        }
        assumeTrue(count() == 0, "this file system keeps its files in memory");
    }

    public MemorySegment file() {
        return file;
    }

    public long count() {
        return LongStream.range(0, file.byteSize() / PAGE).filter(page -> has(page * PAGE)).count();
    }

    private boolean has(long offset) {
        return file.asSlice(offset, 1).isLoaded();
    }

    /// Waits until the kernel has read a byte, or the test times out.
    public void await(long offset) {
        while (!has(offset) && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Override
    public void close() {
        mapping.close();
    }
}
