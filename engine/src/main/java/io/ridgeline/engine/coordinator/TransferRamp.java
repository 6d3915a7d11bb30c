package io.ridgeline.engine.coordinator;

/// Spreads the planned transfers of a shard over time (U12): one starts at once, two a step later,
/// then four, and so on. A JVM that has not coordinated yet must compile that code first, and would
/// fall behind if it got the whole load at once.
public final class TransferRamp {
    private static final long STEP_NANOS = 800_000_000;

    /// The time after which all remaining transfers start.
    public static final long NANOS_MAX = 4 * STEP_NANOS;

    private long beganAt;
    private int transfers;

    /// Counts a transfer that is due.
    ///
    /// @return the time at which it may start
    long reserve(long nowNanos) {
        if (transfers == 0 || nowNanos - beganAt > NANOS_MAX) {
            beganAt = nowNanos;
            transfers = 0;
        }
        transfers++;
        int doublings = Integer.numberOfTrailingZeros(Integer.highestOneBit(transfers));
        return Math.max(nowNanos, beganAt + Math.min(doublings * STEP_NANOS, NANOS_MAX));
    }
}
