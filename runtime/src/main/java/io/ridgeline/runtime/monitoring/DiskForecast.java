package io.ridgeline.runtime.monitoring;

import io.ridgeline.api.v1.DiskDetails;
import java.util.concurrent.TimeUnit;

/// Predicts when a disk will be full, from the last hour. Not thread-safe.
final class DiskForecast {
    private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Space is allocated in whole segments, so a short time says little.
    private static final int INTERVALS_MIN = 10;

    private final RecentRate growth = new RecentRate(60);
    private long samples;
    private long sampledAt;
    private double bytesPerSecond;

    DiskDetails.Builder sample(long totalBytes, long freeBytes, long nowNanos) {
        if (samples == 0 || nowNanos - sampledAt >= INTERVAL_NANOS) {
            samples++;
            sampledAt = nowNanos;
            bytesPerSecond = growth.add((double) (totalBytes - freeBytes), nowNanos);
        }
        DiskDetails.Builder disk =
                DiskDetails.newBuilder()
                        .setTotalBytes(totalBytes)
                        .setFreeBytes(freeBytes)
                        .setGrowthBytesPerSecond(bytesPerSecond);
        if (samples > INTERVALS_MIN && bytesPerSecond > 0) {
            disk.setFullInSeconds(freeBytes / bytesPerSecond);
        }
        return disk;
    }
}
