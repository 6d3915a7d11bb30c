package io.ridgeline.runtime.access.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.AuditRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AuditFileTest {
    private static AuditRecord record(long time, String result) {
        return AuditRecord.newBuilder()
                .setTimeMillis(time)
                .setUser("Zoë\n")
                .setResult(result)
                .build();
    }

    @Test
    void aResultReplacesTheBeginningAndARedirectRemovesIt(@TempDir Path folder) throws IOException {
        AuditFile file = new AuditFile(folder, 1 << 20);
        for (int i = 1; i <= 3; i++) {
            file.append(new UUID(0, i), record(i, "UNKNOWN"));
        }
        file.append(new UUID(0, 1), record(1, "OK"));
        file.append(new UUID(0, 3), record(3, "NOT_COORDINATOR"));
        assertThat(file.read(_ -> true, 2)).containsExactly(record(1, "OK"), record(2, "UNKNOWN"));
    }

    @Test
    void aLineThatIsTornAnywhereAffectsNoOther(@TempDir Path folder) throws IOException {
        String line = new UUID(0, 1) + " " + AuditFile.oneLine(record(1, "OK"));
        for (int length = 0; length < line.length(); length++) {
            Files.writeString(folder.resolve("audit.log"), line.substring(0, length));
            AuditFile file = new AuditFile(folder, 1 << 20);
            file.append(new UUID(0, 2), record(2, "OK"));
            assertThat(file.read(_ -> true, 9)).containsExactly(record(2, "OK"));
        }
    }

    @Test
    void onePredecessorIsKept(@TempDir Path folder) throws IOException {
        AuditFile file = new AuditFile(folder, 1);
        for (int i = 1; i <= 3; i++) {
            file.append(new UUID(0, i), record(i, "OK"));
        }
        assertThat(file.read(_ -> true, 9)).containsExactly(record(2, "OK"), record(3, "OK"));
    }
}
