package io.ridgeline.runtime.rebuild;

import io.ridgeline.engine.replica.CopyThrottle;

/// Decides when the copy of a bucket may request its next part, and measures its rate. Not
/// thread-safe.
final class CopyPace {
    /// The requests that are under way while nothing limits the copy.
    private static final int REQUESTS_MAX = 4;

    /// From this many slow rounds on, pauses would keep the copy from ever ending. A single one may
    /// follow a large merge or a restart at the source.
    private static final int SLOW_ROUNDS_MAX = 2;

    /// While there are clients, a copy works for a quarter of the time, as a merge does. A node
    /// copies one bucket at a time.
    private static final int PAUSE_PER_WORK = 3;

    /// A step of the verification checks a whole file. A longer one does not lengthen the pause.
    private static final long VERIFIED_NANOS_MAX = 2_000_000_000;

    private static final long RATE_INTERVAL_NANOS = 2_000_000_000;

    /// The weight of the last interval in the rate.
    private static final double RATE_WEIGHT = 0.3;

    private final CopyThrottle throttle;
    private final boolean isRateAlwaysLimited;

    private boolean isInUse = true;

    /// The rounds in a row that were not half as large as the one before.
    private int slowRounds;

    private long lastRoundBytes = Long.MAX_VALUE;

    private long resumeAt = Long.MIN_VALUE;
    private long intervalAt;
    private long intervalBytes;
    private double bytesPerSecond;

    /// @param isRateAlwaysLimited whether `bytesPerSecondMax` applies without clients, too
    CopyPace(long bytesPerSecondMax, boolean isRateAlwaysLimited, long nowNanos) {
        throttle = new CopyThrottle(bytesPerSecondMax, PAUSE_PER_WORK);
        this.isRateAlwaysLimited = isRateAlwaysLimited;
        intervalAt = nowNanos;
    }

    /// Begins with another image.
    void beginRound(long missingBytes) {
        slowRounds = missingBytes > lastRoundBytes / 2 ? slowRounds + 1 : 0;
        lastRoundBytes = missingBytes;
    }

    /// Notes that a round has ended early, so that the next one tells nothing about the source.
    void onInterrupted() {
        lastRoundBytes = Long.MAX_VALUE;
    }

    /// {@return the number of requests that may be under way}
    int requestsMax() {
        return isInUse ? 1 : REQUESTS_MAX;
    }

    /// Counts a part that has been written.
    ///
    /// @param receivedBytes the size of the answer
    /// @param doneBytes the progress, which includes the bytes that were only compared
    /// @param hasClients whether clients use this node or the source
    /// @return the time at which the next part may be requested
    long onPart(
            long receivedBytes,
            long doneBytes,
            boolean hasClients,
            long requestedAt,
            long nowNanos) {
        intervalBytes += doneBytes;
        if (nowNanos - intervalAt >= RATE_INTERVAL_NANOS) {
            double rate = intervalBytes * 1e9 / (nowNanos - intervalAt);
            bytesPerSecond += bytesPerSecond == 0 ? rate : RATE_WEIGHT * (rate - bytesPerSecond);
            intervalAt = nowNanos;
            intervalBytes = 0;
        }
        isInUse = hasClients && slowRounds < SLOW_ROUNDS_MAX;
        long limitedBytes = isInUse || isRateAlwaysLimited ? receivedBytes : 0;
        // A part that was requested before the last pause has not waited for the source during it.
        resumeAt =
                throttle.charge(limitedBytes, Math.max(requestedAt, resumeAt), nowNanos, isInUse);
        return resumeAt;
    }

    /// Counts a step of the verification.
    ///
    /// @param hasClients whether clients use this node; the source has no part in it
    /// @return the time at which the next one may begin
    long onVerified(boolean hasClients, long beganAt, long nowNanos) {
        long work = Math.min(nowNanos - beganAt, VERIFIED_NANOS_MAX);
        return hasClients ? nowNanos + PAUSE_PER_WORK * work : nowNanos;
    }

    /// {@return the recent rate; 0 in the first seconds}
    double bytesPerSecond() {
        return bytesPerSecond;
    }
}
