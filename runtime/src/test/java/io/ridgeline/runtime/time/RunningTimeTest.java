package io.ridgeline.runtime.time;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunningTimeTest {
    private static final long SECOND = 1_000_000;

    @TempDir Path folder;

    private final AtomicLong awakeSeconds = new AtomicLong(7);

    @Test
    void includesTheSleepOfTheMachineAndGoesOnWithoutTheFile() throws IOException {
        Path uptime = Files.writeString(folder.resolve("uptime"), "100.00 180.25\n");
        RunningTime time = new RunningTime(uptime, () -> awakeSeconds.get() * 1_000 * SECOND);
        long start = time.micros();

        Files.writeString(uptime, "3700.00 180.25\n");
        assertThat(time.micros() - start).isEqualTo(3_600 * SECOND);

        Files.delete(uptime);
        awakeSeconds.addAndGet(2);
        assertThat(time.micros() - start).isEqualTo(3_602 * SECOND);
    }
}
