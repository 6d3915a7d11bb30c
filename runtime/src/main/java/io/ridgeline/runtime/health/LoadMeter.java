package io.ridgeline.runtime.health;

import io.ridgeline.engine.health.HostLoad;
import io.ridgeline.runtime.shard.LoopActivity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Measures the load of this process, once a second. For one thread.
final class LoadMeter {
    private static final long SECOND = 1_000_000_000;

    private static final Pattern QUOTA_AND_PERIOD = Pattern.compile("([1-9]\\d*)\\s+([1-9]\\d*)");

    private final List<LoopActivity> loops;
    private final double coreShare = coreShare();
    private HostLoad load = HostLoad.NONE;
    private long measuredAt;
    private long cpuNanos = cpuNanos();

    LoadMeter(List<LoopActivity> loops, long nowNanos) {
        this.loops = loops;
        measuredAt = nowNanos;
    }

    HostLoad load(long nowNanos) {
        double elapsed = (double) (nowNanos - measuredAt);
        if (elapsed >= SECOND) {
            long diskBytes = loops.stream().mapToLong(LoopActivity::takeDiskBytes).sum();
            long networkBytes = loops.stream().mapToLong(LoopActivity::takeNetworkBytes).sum();
            long cpuNow = cpuNanos();
            load =
                    new HostLoad(
                            (long) (diskBytes / elapsed * SECOND),
                            (long) (networkBytes / elapsed * SECOND),
                            (cpuNow - cpuNanos) / elapsed / coreShare);
            cpuNanos = cpuNow;
            measuredAt = nowNanos;
        }
        return load;
    }

    /// {@return the part of one core that the control group may use} The JVM rounds that up to 1.
    private static double coreShare() {
        Path group = Path.of("/sys/fs/cgroup");
        try {
            String limit =
                    Files.exists(group.resolve("cpu.max"))
                            ? Files.readString(group.resolve("cpu.max"))
                            : Files.readString(group.resolve("cpu/cpu.cfs_quota_us"))
                                    + Files.readString(group.resolve("cpu/cpu.cfs_period_us"));
            Matcher quota = QUOTA_AND_PERIOD.matcher(limit.strip());
            return quota.matches()
                    ? Math.min(
                            1,
                            Double.parseDouble(quota.group(1)) / Double.parseDouble(quota.group(2)))
                    : 1;
        } catch (IOException _) {
            return 1;
        }
    }

    private static long cpuNanos() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }
}
