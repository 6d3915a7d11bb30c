package io.ridgeline.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupWriterTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theEndOfThePreviousBackupIsRecognizedDespiteAPurge(
            boolean isSavedPurged, @TempDir Path path) {
        BackupFolder folder = new BackupFolder(path);
        TransactionPage page =
                TransactionPage.newBuilder().addTransactions(stored(100, isSavedPurged)).build();
        EventFile file =
                BackupWriter.describe(
                        folder.write(
                                BackupFolder.path(1, "p0-h0-0.events"),
                                page,
                                FileCodec.Format.FIRST),
                        page);

        assertThat(BackupWriter.endsWith(folder, file, stored(100, false))).isTrue();
        assertThat(BackupWriter.endsWith(folder, file, stored(100, true))).isTrue();
        assertThat(BackupWriter.endsWith(folder, file, stored(101, true))).isFalse();
    }

    static StoredTransaction stored(int dataBytes, boolean isPurged) {
        NewEvent event =
                new NewEvent(
                        new UUID(1, 1),
                        "s",
                        "T",
                        "",
                        0,
                        0,
                        List.of(),
                        ByteBuffer.allocate(0),
                        ByteBuffer.allocate(dataBytes));
        Transaction transaction = Transaction.of("s", List.of(event));
        transaction.assign(0, new long[] {0});
        return StoredTransaction.newBuilder()
                .setPayload(ByteString.copyFrom(transaction.purgedPayload(_ -> isPurged)))
                .build();
    }
}
