package io.ridgeline.benchmarks.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;

/// Controls the library `slow-disk.c`, which delays the syncs of a process.
public final class SlowDisk {
    private SlowDisk() {}

    /// Sets the delay for all processes that have this file in `SLOW_DISK`.
    public static void set(Path file, Duration delay) throws IOException {
        ByteBuffer millis = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
        Files.write(
                file,
                millis.putInt((int) delay.toMillis()).array(),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }
}
