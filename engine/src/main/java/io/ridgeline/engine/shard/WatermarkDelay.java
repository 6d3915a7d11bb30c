package io.ridgeline.engine.shard;

/// The time for which a new watermark waits for the next write of any partition of the shard, with
/// which it travels. A message of its own wakes every replica again, and its timer wakes the
/// coordinator. So it waits longer while the next write is likely to come soon.
final class WatermarkDelay {
    private static final long SHORT_NANOS = 5_000_000;
    private static final long LONG_NANOS = 50_000_000;

    /// The times of the last two turns that have confirmed writes.
    private long lastWriteAt = Long.MIN_VALUE;

    private long previousWriteAt = Long.MIN_VALUE;

    /// Notes a turn that has confirmed writes.
    void onWritesConfirmed(long nowNanos) {
        previousWriteAt = lastWriteAt;
        lastWriteAt = nowNanos;
    }

    /// {@return the time at which a watermark is sent by itself} It is a multiple of the delay, so
    /// that partitions share it.
    ///
    /// @param isSystem whether it is of a system partition, which every node follows
    long dueAt(boolean isSystem, long nowNanos) {
        boolean isBusy = previousWriteAt > nowNanos - SHORT_NANOS;
        long delay = isBusy && !isSystem ? LONG_NANOS : SHORT_NANOS;
        return (nowNanos / delay + 1) * delay;
    }
}
