package io.ridgeline.storage.file.disk;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Starts to bring pages into the page cache, so that a reader of several does not wait for the
/// disk once for each (decision 12). A request is a hint, and may be dropped. Thread-safe.
///
/// A JVM asks the kernel. A native executable cannot, so it has other threads read the pages.
public final class Prefetcher {
    private static final int THREADS = 16;
    private static final int WAITING_READS_MAX = 1_024;

    /// Has threads only while there is work.
    private static final ThreadPoolExecutor READERS =
            new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    1,
                    TimeUnit.MINUTES,
                    new ArrayBlockingQueue<>(WAITING_READS_MAX),
                    Thread.ofPlatform().daemon().name("ridgeline-prefetch-", 0).factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    static {
        READERS.allowCoreThreadTimeOut(true);
    }

    /// A read whose result is not needed.
    @FunctionalInterface
    public interface Read {
        void run() throws IOException;
    }

    private Prefetcher() {}

    /// {@return whether pages can be requested, and lookups have lately waited for the disk}
    public static boolean isWorthwhile(Disk disk) {
        return PageCacheMisses.areRecent(disk) && (Mapping.NATIVE || Madvise.isAvailable());
    }

    /// Requests a part of a mapped file.
    static void request(MemorySegment pages) {
        if (Mapping.NATIVE) {
            request(pages::load);
        } else {
            Madvise.willNeed(pages);
        }
    }

    /// Has another thread read a part of a file.
    public static void request(Read read) {
        READERS.execute(() -> {
            try {
                read.run();
            } catch (IOException _) {
                // The file was closed meanwhile, or its reader is about to get the same error.
            }
        });
    }
}
