package io.ridgeline.runtime.shard;

import java.util.concurrent.atomic.AtomicLong;

/// Decides whether the next sync waits for the callers that the last one has answered (decision 1).
///
/// Many callers send their next append as soon as they have an answer. If a sync began at once,
/// they would just miss it, and every append would wait for two. So on a slow disk, the shard waits
/// until as many appends have arrived as the last sync had, but for less than the time of a sync.
/// If they do not arrive in that time, it skips the wait for a growing number of syncs.
///
/// Any thread may call [#onArrived]. The other methods belong to the thread that holds the shard.
final class GroupCommit {
    /// No caller is back before a faster sync has ended.
    private static final long SYNC_NANOS_MIN = 500_000;

    /// The longest wait, so that a sick disk does not double the latency.
    private static final long WAIT_NANOS_MAX = 10_000_000;

    private static final int SKIPS_MAX = 64;

    /// The weight of earlier syncs in the mean, so that a single slow one starts no wait.
    private static final int SMOOTHING = 8;

    private final AtomicLong arrived = new AtomicLong();

    /// The value of [#arrived] that ends the wait; 0 if there is no wait.
    private volatile long awaited;

    private long endsAt;
    private long syncNanos;
    private int skips;
    private int skipsAfterMiss;

    /// Counts appends that are in the mailbox.
    ///
    /// @return whether the shard's thread should wake up for them
    boolean onArrived(int appends) {
        return arrived.addAndGet(appends) >= awaited;
    }

    /// Notes that a sync has ended.
    ///
    /// @param appends the number of client appends in it
    void onSynced(int appends, long nanos, long nowNanos) {
        syncNanos += (Math.min(nanos, 4 * syncNanos + SYNC_NANOS_MIN) - syncNanos) / SMOOTHING;
        if (appends == 0 || syncNanos < SYNC_NANOS_MIN) {
            return;
        } else if (skips > 0) {
            skips--;
            return;
        }
        endsAt = nowNanos + Math.min(syncNanos, WAIT_NANOS_MAX);
        awaited = arrived.get() + appends;
    }

    /// {@return whether appends should wait}
    boolean isGathering(long nowNanos) {
        if (awaited == 0) {
            return false;
        } else if (arrived.get() >= awaited) {
            skipsAfterMiss = Math.max(0, skipsAfterMiss - 1);
        } else if (nowNanos - endsAt < 0) {
            return true;
        } else {
            skipsAfterMiss = Math.min(2 * skipsAfterMiss + 1, SKIPS_MAX);
            skips = skipsAfterMiss / 2;
        }
        awaited = 0;
        return false;
    }

    /// {@return the mean time of recent syncs}
    long meanSyncNanos() {
        return syncNanos;
    }

    /// Ends the wait, because a sync is due anyway.
    void cancel() {
        awaited = 0;
    }

    /// {@return the time until the wait ends at the latest; the largest number if there is none}
    long remainingNanos(long nowNanos) {
        return awaited == 0 ? Long.MAX_VALUE : endsAt - nowNanos;
    }
}
