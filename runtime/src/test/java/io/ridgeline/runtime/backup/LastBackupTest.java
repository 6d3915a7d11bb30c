package io.ridgeline.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LastBackupTest {
    private static final UUID CLUSTER = new UUID(1, 1);

    @TempDir Path folder;

    @Test
    void theLatestTimeSurvivesARestartOfTheSameCluster() {
        LastBackup last = new LastBackup(folder, CLUSTER);
        assertThat(last.timeMillis()).isZero();
        last.record(20, 100);
        last.record(10, 100);
        assertThat(new LastBackup(folder, CLUSTER).timeMillis()).isEqualTo(20);
        assertThat(new LastBackup(folder, new UUID(2, 2)).timeMillis()).isZero();
    }

    @Test
    void aClockThatWasAheadLeavesNoTimeInTheFuture() {
        LastBackup last = new LastBackup(folder, CLUSTER);
        last.record(9_000, 5_000);
        assertThat(last.timeMillis()).isEqualTo(5_000);
        last.record(90, 100);
        assertThat(last.timeMillis()).isEqualTo(90);
    }

    @Test
    void aDamagedFileCountsAsNoBackup() throws IOException {
        Files.writeString(folder.resolve("last-backup"), CLUSTER + " 1x");
        assertThat(new LastBackup(folder, CLUSTER).timeMillis()).isZero();
    }
}
