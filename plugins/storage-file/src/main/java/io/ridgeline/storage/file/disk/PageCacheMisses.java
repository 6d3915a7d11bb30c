package io.ridgeline.storage.file.disk;

/// Keeps track of the lookups that wait for the disk. All files share the page cache, and so this
/// state. Thread-safe; updates that race may be lost, which only costs time.
public final class PageCacheMisses {
    /// The number of samples in a row that must find their pages before the cache is trusted.
    private static final int SAMPLES_TO_TRUST = 1_024;

    private static final long SLOW_READ_NANOS = 100_000;

    /// The number of quick reads that make up for a slow one.
    private static final int SLOW_READ_WEIGHT = 8;

    private static final int SLOWNESS_MAX = 4 * SLOW_READ_WEIGHT;

    private static volatile boolean hasMissed;

    /// The samples that are still needed.
    private static volatile int doubt = SAMPLES_TO_TRUST;

    private static volatile int slowness;

    private PageCacheMisses() {}

    /// {@return whether enough samples in a row have found their pages}
    static boolean isCacheTrusted() {
        return doubt == 0;
    }

    /// {@return whether a lookup has lately waited for the disk}
    public static boolean areRecent(Disk disk) {
        // A simulated disk must not depend on the page cache of the process.
        return disk.hasThreads() && !isCacheTrusted() && hasMissed;
    }

    /// {@return whether a small read that took some time has probably waited for the disk}
    public static boolean isSlow(long nanos) {
        return nanos >= SLOW_READ_NANOS;
    }

    /// Notes that a lookup has waited for the disk.
    public static void onMiss() {
        doubt = SAMPLES_TO_TRUST;
        hasMissed = true;
    }

    /// Notes that a sample of the lookups has found its pages.
    static void onSampledHit() {
        int needed = doubt;
        if (needed > 0) {
            doubt = needed - 1;
        }
    }

    /// Notes the time of a small read from a file that is not mapped. A thread may just have been
    /// preempted, so slow reads count as misses only while they are frequent.
    public static void onUnmappedRead(long nanos) {
        boolean isSlow = isSlow(nanos);
        int before = slowness;
        int after = Math.clamp(before + (isSlow ? SLOW_READ_WEIGHT : -1L), 0, SLOWNESS_MAX);
        if (after != before) {
            slowness = after;
        }
        if (isSlow && after == SLOWNESS_MAX) {
            onMiss();
        }
    }
}
