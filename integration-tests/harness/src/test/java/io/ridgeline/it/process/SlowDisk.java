package io.ridgeline.it.process;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;

/// Delays each `fdatasync` of a running node, by means of `strace`.
public final class SlowDisk implements AutoCloseable {
    private final Command.Running strace;

    /// Starts the delays. Skips the test if `strace` is missing, or may not attach to the node.
    public SlowDisk(Path folder, Node node, Duration delay) {
        TestEnvironment.assumeInstalled("strace");
        strace =
                Command.of(
                                folder,
                                "strace",
                                "-f",
                                "-o",
                                "/dev/null",
                                "-e",
                                "trace=fdatasync",
                                "-e",
                                "inject=fdatasync:delay_enter=" + delay.toMillis() + "ms",
                                "-p",
                                Long.toString(node.process().pid()))
                        .start();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> strace.err().contains("attached") || !strace.process().isAlive());
        assumeTrue(strace.process().isAlive(), strace::err);
    }

    @Override
    public void close() {
        strace.close();
    }
}
