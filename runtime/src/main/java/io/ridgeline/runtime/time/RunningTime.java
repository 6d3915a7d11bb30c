package io.ridgeline.runtime.time;

import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/// A monotonic time in microseconds that continues while the machine sleeps, where Linux tells it.
/// [System#nanoTime] stands still then, so that the sleep of a laptop looks like a jump of its
/// clock. Not thread-safe.
public final class RunningTime {
    private final Path uptime;
    private final LongSupplier nanoTime;

    /// The distance from the time without sleep to the one with it, as last seen.
    private long offsetMicros;

    /// @param uptime a file in the format of `/proc/uptime`; need not exist
    RunningTime(Path uptime, LongSupplier nanoTime) {
        this.uptime = uptime;
        this.nanoTime = nanoTime;
    }

    public static RunningTime ofThisMachine() {
        return new RunningTime(Path.of("/proc/uptime"), System::nanoTime);
    }

    public long micros() {
        long awake = nanoTime.getAsLong() / 1_000;
        try {
            String seconds = Files.readString(uptime).split(" ", -1)[0];
            offsetMicros = new BigDecimal(seconds).movePointRight(6).longValue() - awake;
        } catch (IOException | NumberFormatException _) {
            // Another system, or no file can be opened now. The time goes on from its last value.
        }
        return awake + offsetMicros;
    }
}
