package io.ridgeline.storage.file.disk;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.ThreadLocalRandom;

/// Brings exactly those pages of a mapped file into memory that a lookup needs (decision 12). If
/// the lookup just touched them, the kernel would read hundreds of kilobytes around each one.
///
/// Asking whether a page is in memory takes a system call. So while nothing is missing, only a
/// sample of the lookups asks. Thread-safe; updates that race may be lost, which only costs time.
public final class PageLoader {
    private static final int SAMPLE_EVERY = 16;

    private static final int PAGE_BYTES = 4 << 10;
    private static final int READ_AHEAD_BYTES_MAX = 1 << 20;

    /// The number of adjacent misses that are taken for a scan. A block can span two pages.
    private static final int SCAN_AFTER_MISSES = 3;

    private final MemorySegment file;
    private volatile long loadedEnd = -1;
    private volatile int adjacentMisses;

    /// @param file the whole mapping
    public PageLoader(MemorySegment file) {
        this.file = file;
    }

    /// Makes sure that reading a range causes no read-ahead, unless it continues a scan. Call it
    /// within [Mapping#access].
    public void load(long offset, int length) {
        boolean isSample = isSample();
        if ((isSample || !PageCacheMisses.isCacheTrusted())
                && isMissing(offset, length, isSample)) {
            loadMissing(offset, length);
        }
    }

    /// Starts to read exactly the pages of a range, and does not wait for them. Call it only while
    /// that [is worthwhile][Prefetcher#isWorthwhile].
    public void request(long offset, int length) {
        // On a JVM, a request costs no more than asking whether the pages are in memory.
        boolean isSample = isSample();
        if (!(isSample || Mapping.NATIVE) || isMissing(offset, length, isSample)) {
            Prefetcher.request(file.asSlice(offset, length));
        }
    }

    private static boolean isSample() {
        return ThreadLocalRandom.current().nextInt(SAMPLE_EVERY) == 0;
    }

    private boolean isMissing(long offset, int length, boolean isSample) {
        if (!file.isMapped()) {
            return false;
        }
        boolean isMissing = !file.asSlice(offset, length).isLoaded();
        if (isMissing) {
            PageCacheMisses.onMiss();
        } else if (isSample) {
            PageCacheMisses.onSampledHit();
        }
        return isMissing;
    }

    private void loadMissing(long offset, int length) {
        int misses = Math.abs(offset - loadedEnd) <= 2 * PAGE_BYTES ? adjacentMisses + 1 : 0;
        long ahead =
                misses < SCAN_AFTER_MISSES
                        ? 0
                        : Math.min(
                                (long) PAGE_BYTES << Math.min(misses, Integer.SIZE),
                                READ_AHEAD_BYTES_MAX);
        long end = Math.min(offset + length + ahead, file.byteSize());
        adjacentMisses = misses;
        loadedEnd = end;
        file.asSlice(offset, end - offset).load();
    }
}
