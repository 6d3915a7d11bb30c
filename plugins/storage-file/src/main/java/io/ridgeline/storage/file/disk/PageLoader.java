package io.ridgeline.storage.file.disk;

import java.lang.foreign.MemorySegment;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/// Brings exactly those pages of a mapped file into memory that a lookup needs (decision 12). If
/// the lookup just touched them, the kernel would read hundreds of kilobytes around each one.
///
/// Asking whether a page is in memory takes a system call. So while nothing is missing, only a
/// sample of the lookups asks. Thread-safe; updates that race may be lost, which only costs time.
public final class PageLoader {
    private static final int SAMPLE_EVERY = 16;

    /// The number of samples in a row that must find their pages before only samples ask.
    private static final int SAMPLES_TO_TRUST = 1_024;

    private static final int PAGE_BYTES = 4 << 10;
    private static final int READ_AHEAD_BYTES_MAX = 1 << 20;

    /// The number of adjacent misses that are taken for a scan. A block can span two pages.
    private static final int SCAN_AFTER_MISSES = 3;

    private static final long SLOW_READ_NANOS = 100_000;

    /// The number of quick reads that make up for a slow one.
    private static final int SLOW_READ_WEIGHT = 8;

    private static final int SLOWNESS_MAX = 4 * SLOW_READ_WEIGHT;

    private static volatile int slowness;

    /// The samples that are still needed. All files share the page cache, and so this number.
    private static volatile int doubt = SAMPLES_TO_TRUST;

    /// The number of lookups so far that have waited for the disk.
    private static final AtomicLong MISSES = new AtomicLong();

    private final MemorySegment file;
    private volatile long loadedEnd = -1;
    private volatile int adjacentMisses;

    /// @param file the whole mapping
    public PageLoader(MemorySegment file) {
        this.file = file;
    }

    /// {@return whether a lookup has lately waited for the disk}
    public static boolean isCold() {
        return doubt > 0 && misses() > 0;
    }

    /// {@return a number that rises whenever a lookup of any thread waits for the disk}
    public static long misses() {
        return MISSES.get();
    }

    /// Notes that a lookup has waited for the disk.
    public static void onMiss() {
        doubt = SAMPLES_TO_TRUST;
        MISSES.incrementAndGet();
    }

    /// Notes the time of a small read from a file that is not mapped. A thread may just have been
    /// preempted, so slow reads count as misses only while they are frequent.
    public static void onUnmappedRead(long nanos) {
        boolean isSlow = nanos >= SLOW_READ_NANOS;
        int before = slowness;
        int after = Math.clamp(before + (isSlow ? SLOW_READ_WEIGHT : -1L), 0, SLOWNESS_MAX);
        if (after != before) {
            slowness = after;
        }
        if (isSlow && after == SLOWNESS_MAX) {
            onMiss();
        }
    }

    /// Makes sure that reading a range causes no read-ahead, unless it continues a scan. Call it
    /// within [Mapping#access].
    public void load(long offset, int length) {
        boolean isSample = ThreadLocalRandom.current().nextInt(SAMPLE_EVERY) == 0;
        int needed = doubt;
        if ((needed == 0 && !isSample) || !file.isMapped()) {
            return;
        }
        if (!file.asSlice(offset, length).isLoaded()) {
            onMiss();
            loadMissing(offset, length);
        } else if (isSample && needed > 0) {
            doubt = needed - 1;
        }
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
