package io.ridgeline.engine.replica;

/// Slows down the replicas of a shard that copy a log before they vote, so that writes keep most of
/// the network, the disks and the processors.
///
/// A fixed rate alone would protect only machines that are faster than it. So while clients use
/// either node, the shard also pauses in proportion to the time that it has waited for a page,
/// which grows with their load.
public final class CopyThrottle {
    /// The shard waits for pages during a tenth of the time at most, because several shards and
    /// nodes may copy from the same source.
    private static final int PAUSE_PER_WAIT_DEFAULT = 9;

    /// A longer wait indicates a fault rather than load.
    private static final long WAIT_NANOS_MAX = 100_000_000;

    private final long bytesPerSecondMax;
    private final int pausePerWait;
    private long lastPageAt = Long.MIN_VALUE;
    private long pausedUntil = Long.MIN_VALUE;

    /// @param bytesPerSecondMax the rate for all replicas together
    public CopyThrottle(long bytesPerSecondMax) {
        this(bytesPerSecondMax, PAUSE_PER_WAIT_DEFAULT);
    }

    /// @param pausePerWait the pause while there are clients, as a multiple of the wait for a page
    public CopyThrottle(long bytesPerSecondMax, int pausePerWait) {
        this.bytesPerSecondMax = bytesPerSecondMax;
        this.pausePerWait = pausePerWait;
    }

    /// Counts a page that has arrived.
    ///
    /// @param isInUse whether clients use this node or the source
    /// @return the time at which its replica may request the next one
    public long charge(long bytes, long requestedAt, long nowNanos, boolean isInUse) {
        // Waits that overlap count once. The time of the request is arbitrary if an earlier process
        // has sent it.
        long waited = Math.clamp(nowNanos - Math.max(requestedAt, lastPageAt), 0, WAIT_NANOS_MAX);
        lastPageAt = nowNanos;
        long cost =
                Math.max(
                        bytes * 1_000_000_000 / bytesPerSecondMax,
                        isInUse ? (1 + pausePerWait) * waited : 0);
        pausedUntil = Math.max(pausedUntil, nowNanos - waited) + cost;
        return Math.max(pausedUntil, nowNanos);
    }
}
