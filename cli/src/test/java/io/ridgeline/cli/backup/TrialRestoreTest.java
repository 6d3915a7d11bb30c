package io.ridgeline.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class TrialRestoreTest {
    @Test
    void onlyAPurgeMayChangeARestoredTransaction() {
        assertThat(TrialRestore.matches(payload(100, false), payload(100, false))).isTrue();
        assertThat(TrialRestore.matches(payload(100, false), payload(100, true))).isTrue();
        assertThat(TrialRestore.matches(payload(100, false), payload(101, false))).isFalse();
        assertThat(TrialRestore.matches(payload(100, false), payload(101, true))).isFalse();
        assertThat(TrialRestore.matches(payload(100, true), payload(100, false))).isFalse();
    }

    private static ByteString payload(int dataBytes, boolean isPurged) {
        return BackupWriterTest.stored(dataBytes, isPurged).getPayload();
    }
}
