package io.ridgeline.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.BackupManifest;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.spi.tck.Fuzzer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Mutates the files of backups, and repairs their checksums.
class BackupFuzzTest {
    private static final String PATH = "backup-000001/0.events";
    private static final int CHECKSUM_BYTES = 32;
    private static final TransactionPage PAGE =
            SavedLog.page(SavedLog.events(0, "ann", "bob"), SavedLog.events(2, "cy"));

    private static byte[] seal(byte[] file) {
        int end = file.length - CHECKSUM_BYTES;
        return end < 0 ? file : ByteBuffer.wrap(file).put(end, FileCodec.hash(file, end)).array();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFileIsReadOrRefused(boolean isEncrypted) {
        FileCodec codec = new FileCodec(isEncrypted ? FileCodecTest.key("fb") : null);
        // The size of the second message takes four bytes in its frame.
        List<byte[]> files =
                Stream.of(PAGE.toByteArray(), new byte[70_000])
                        .flatMap(message ->
                                Arrays.stream(FileCodec.Format.values())
                                        .map(format -> codec.encode(PATH, message, format)))
                        .filter(file -> file.length < 1_000)
                        .toList();

        Fuzzer.of(files)
                .sealing(BackupFuzzTest::seal)
                .refusing(BackupException.class)
                .allocatingAtMost(FileCodec.TRUSTED_BYTES_MAX + (8 << 20))
                .run(input -> {
                    FileCodec.requireIntact(PATH, input);
                    var _ = codec.decode(PATH, input);
                });
    }

    @Test
    void aFileAboveTheTrustedSizeIsRead() {
        FileCodec codec = new FileCodec(null);
        ByteBuffer message =
                ByteBuffer.allocate(FileCodec.TRUSTED_BYTES_MAX + 1).putLong(70_000, -1);

        byte[] file = codec.encode(PATH, message.array(), FileCodec.Format.COMPRESSED);
        assertThat(message.equals(codec.decode(PATH, file))).isTrue();
    }

    @Test
    void aPageIsReadOrRefused() {
        Fuzzer.of(PAGE.toByteArray())
                .refusing(BackupException.class)
                .run(input ->
                        new EncodedTransactions(PATH, ByteBuffer.wrap(input))
                                .forEachRemaining(_ -> {}));
    }

    @Test
    void aManifestIsUsableOrReportedAsDamaged(@TempDir Path root) throws IOException {
        BackupFolder folder = new BackupFolder(root);
        EventFile events =
                EventFile.newBuilder()
                        .setFile(folder.write(PATH, PAGE, FileCodec.Format.COMPRESSED))
                        .setLastSequence(2)
                        .build();
        BackupPoint.Builder point =
                BackupPoint.newBuilder()
                        .setCluster(new UUID(1, 2).toString())
                        .setLastSequence(2)
                        .setTimeMillis(500_000);
        Backup first =
                folder.commit(
                        1,
                        BackupManifest.newBuilder()
                                .addPartitions(
                                        PartitionIncrement.newBuilder()
                                                .setPoint(point)
                                                .addFiles(events))
                                .build(),
                        FileCodec.Format.COMPRESSED);
        BackupManifest second =
                BackupManifest.newBuilder()
                        .setPreviousChecksum(first.checksum())
                        .addPartitions(
                                PartitionIncrement.newBuilder().setPoint(point).setKeptFiles(1))
                        .addPartitions(
                                PartitionIncrement.newBuilder()
                                        .setPoint(point.setPartition(1).addParents(0))
                                        .addFiles(events))
                        .build();
        var _ = folder.commit(2, second, FileCodec.Format.COMPRESSED);
        String path = BackupFolder.manifestPath(2);

        Fuzzer.of(second.toByteArray())
                .refusing(BackupException.class)
                .dividingRoundsBy(2)
                .run(input -> {
                    Files.write(
                            root.resolve(path),
                            new FileCodec(null).encode(path, input, FileCodec.Format.COMPRESSED));
                    BackupChain chain = new BackupChain(folder);
                    Backup newest = chain.newest();
                    assertThat(List.of(newest.position(), newest.time(), newest.lineage()))
                            .isNotEmpty();
                    for (BackupPoint each : newest.points()) {
                        chain.files(newest, each.getPartition()).forEach(folder::transactions);
                    }
                });
    }
}
