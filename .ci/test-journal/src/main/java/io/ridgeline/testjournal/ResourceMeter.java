package io.ridgeline.testjournal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/// Measures what this JVM and its descendants use from the creation of the meter on.
final class ResourceMeter {
    /// Linux reports CPU time in hundredths of a second.
    private static final long TICK_MILLIS = 10;

    /// [ProcessBuilder#start] logs each process here.
    private static final Logger STARTS = Logger.getLogger("java.lang.ProcessBuilder");

    private final long startedAtNanos = System.nanoTime();
    private final long cpuMillisBefore = cpuMillis();
    private final StartCounter starts = new StartCounter();

    /// @param cpuMillis 0 on other systems than Linux. A process that outlives its parent is
    ///   missing.
    /// @param processes those that this JVM has started itself
    record Usage(long wallMillis, long cpuMillis, long processes) {}

    ResourceMeter() {
        STARTS.setUseParentHandlers(false);
        STARTS.setLevel(Level.FINE);
        STARTS.addHandler(starts);
    }

    Usage stop() {
        STARTS.removeHandler(starts);
        return new Usage(
                (System.nanoTime() - startedAtNanos) / 1_000_000,
                Math.max(0, cpuMillis() - cpuMillisBefore),
                starts.count.get());
    }

    private static long cpuMillis() {
        ProcessHandle self = ProcessHandle.current();
        return Stream.concat(Stream.of(self), self.descendants())
                .mapToLong(process -> ticks(process) * TICK_MILLIS)
                .sum();
    }

    /// {@return the user and system time of a process, and of its children that have ended}
    private static long ticks(ProcessHandle process) {
        try {
            String stat =
                    Files.readString(
                            Path.of("/proc", Long.toString(process.pid()), "stat"),
                            StandardCharsets.ISO_8859_1);
            // The name in parentheses may contain spaces. The times are the fields 14 to 17.
            String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
            return Arrays.stream(afterName, 11, 15).mapToLong(Long::parseLong).sum();
        } catch (IOException _) {
            // The process has ended meanwhile, or this is not Linux.
            return 0;
        }
    }

    private static final class StartCounter extends Handler {
        final AtomicLong count = new AtomicLong();

        @Override
        public void publish(LogRecord record) {
            count.incrementAndGet();
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
