package io.ridgeline.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.AncestorHistory;
import io.ridgeline.api.v1.BackupManifest;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.api.v1.SkipRecord;
import io.ridgeline.api.v1.TimeMark;
import io.ridgeline.api.v1.TimeMarkPage;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.client.Position;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Condition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One partition with transactions of ten events, in two backups. A recovery between them has given
/// up the events after sequence 9.
class RestorePlanTest {
    private static final String CLUSTER = new UUID(1, 2).toString();
    private final Path root;
    private final BackupFolder folder;

    RestorePlanTest(@TempDir Path root) throws IOException {
        this.root = root;
        folder = new BackupFolder(root);
        BackupPoint.Builder point =
                BackupPoint.newBuilder()
                        .setCluster(CLUSTER)
                        .setLastSequence(39)
                        .setTimeMillis(500_000);
        // The mark of sequence 29 is missing.
        TimeMarkPage marks =
                TimeMarkPage.newBuilder()
                        .addMarks(mark(100, 9))
                        .addMarks(mark(200, 19))
                        .addMarks(mark(400, 39))
                        .build();
        Backup first =
                folder.commit(
                        1,
                        BackupManifest.newBuilder()
                                .addMarks(
                                        folder.write(
                                                BackupFolder.path(1, "0.marks"),
                                                marks,
                                                FileCodec.Format.FIRST))
                                .addPartitions(
                                        PartitionIncrement.newBuilder()
                                                .setPoint(point)
                                                .addAllFiles(
                                                        List.of(
                                                                file(1, 0),
                                                                file(1, 10),
                                                                file(1, 20),
                                                                file(1, 30))))
                                .build(),
                        FileCodec.Format.FIRST);
        point.setHistory(16)
                .setLastSequence(19)
                .setTimeMillis(900_000)
                .addAncestors(ancestor(0, 9))
                .addSkipped(SkipRecord.newBuilder().setSequence(5))
                .addSkipped(SkipRecord.newBuilder().setSequence(15));
        folder.commit(
                2,
                BackupManifest.newBuilder()
                        .setPreviousChecksum(first.checksum())
                        .addPartitions(
                                PartitionIncrement.newBuilder()
                                        .setPoint(point)
                                        .setKeptFiles(1)
                                        .addFiles(file(2, 10)))
                        .build(),
                FileCodec.Format.FIRST);
    }

    @Test
    void aTimeIsRoundedDownToItsLastMark() {
        assertThat(eventsAt(199, false)).isEqualTo(10);
        assertThat(eventsAt(200, false)).isEqualTo(20);
        assertThat(eventsAt(450, false)).isEqualTo(40);
        assertFails(Code.BACKUP_NOT_FOUND, () -> eventsAt(99, false));
        assertFails(Code.BACKUP_NOT_FOUND, () -> eventsAt(901, false));
    }

    @Test
    void commitTimesEndARestoreExactlyAndNeedNoMarks(@TempDir Path other) throws IOException {
        BackupFolder timed = new BackupFolder(other);
        Instant start = Instant.parse("2026-03-01T18:00:00Z");
        PartitionIncrement.Builder increment =
                PartitionIncrement.newBuilder()
                        .setPoint(
                                BackupPoint.newBuilder()
                                        .setCluster(CLUSTER)
                                        .setLastSequence(14)
                                        .setClock(Long.MAX_VALUE)
                                        .setTimeMillis(start.plusSeconds(1).toEpochMilli()));
        for (int first = 0; first < 15; first += 3) {
            TransactionPage.Builder page = TransactionPage.newBuilder();
            for (int sequence = first; sequence < first + 3; sequence++) {
                // Events 5 and 6 were lost, and are at the edges of two files.
                Transaction transaction =
                        sequence == 5 || sequence == 6
                                ? event(Condition.GIVEN_UP_TYPE, sequence)
                                : event("Paid", sequence)
                                        .committedAt(
                                                Ordinals.atMicros(
                                                        start.plusMillis(sequence).toEpochMilli()
                                                                * 1_000));
                page.addTransactionsBuilder()
                        .setFirstSequence(sequence)
                        .setLastSequence(sequence)
                        .setPayload(ByteString.copyFrom(transaction.payload()));
            }
            increment.addFiles(
                    BackupWriter.describe(
                            timed.write(
                                    BackupFolder.path(1, first + ".events"),
                                    page.build(),
                                    FileCodec.Format.COMPRESSED),
                            page.build()));
        }
        timed.commit(
                1,
                BackupManifest.newBuilder().addPartitions(increment).build(),
                FileCodec.Format.COMPRESSED);
        BackupChain chain = new BackupChain(timed);

        assertThat(
                        IntStream.range(0, 16)
                                .mapToObj(millis ->
                                        RestorePlan.toTime(chain, start.plusMillis(millis), false)
                                                .events()))
                .containsExactly(
                        1L, 2L, 3L, 4L, 7L, 7L, 7L, 8L, 9L, 10L, 11L, 12L, 13L, 14L, 15L, 15L);
        assertFails(
                Code.BACKUP_NOT_FOUND,
                () -> RestorePlan.toTime(chain, start.minusMillis(1), false));
    }

    private static Transaction event(String type, long sequence) {
        ByteBuffer none = ByteBuffer.allocate(0);
        Transaction transaction =
                Transaction.of(
                        "s",
                        List.of(
                                new NewEvent(
                                        new UUID(1, sequence),
                                        "s",
                                        type,
                                        "",
                                        0,
                                        0,
                                        List.of(),
                                        none,
                                        none)));
        transaction.assign(sequence, new long[] {sequence});
        return transaction;
    }

    @Test
    void missingMarksAreNoticed() {
        assertFails(Code.TIME_MARKS_MISSING, () -> eventsAt(350, false));
        assertThat(eventsAt(350, true)).isEqualTo(20);
    }

    @Test
    void eventsThatALaterRecoveryGaveUpAreNotOmittedSilently() {
        assertFails(Code.BACKUP_MISMATCH, () -> eventsAt(600, false));
        assertThat(eventsAt(900, false)).isEqualTo(20);
        assertThat(eventsAt(600, true)).isEqualTo(10);
    }

    @Test
    void aPositionChoosesItsHistoryAndEndsWithItsTransaction() {
        assertThat(upTo("0:0:12").position()).hasToString(CLUSTER + "/0:0:19");
        assertThat(upTo("0:16:12").position()).hasToString(CLUSTER + "/0:16:19");
        assertFails(Code.BACKUP_NOT_FOUND, () -> upTo("0:16:20"));
        assertFails(Code.BACKUP_NOT_FOUND, () -> upTo(new UUID(3, 4) + "/0:0:1"));
        assertFails(Code.BACKUP_MISMATCH, () -> upTo(""));
    }

    @Test
    void laterSkipsAndHistoriesApplyUpToTheFork() {
        BeginRestoreRequest request = upTo("0:0:39").request(0);
        assertThat(request.getSkippedList())
                .extracting(SkipRecord::getSequence)
                .containsExactly(5L);
        assertThat(request.getAncestorsList()).containsExactly(ancestor(0, 39), ancestor(16, 9));
    }

    @Test
    void everyChangedTruncatedOrSwappedFileIsFound() throws IOException {
        byte[] other = Files.readAllBytes(root.resolve(file(3, 90).getFile().getPath()));
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file :
                    files.filter(each ->
                                    Files.isRegularFile(each)
                                            && !each.endsWith("90.events")
                                            && !each.toString().endsWith(".complete"))
                            .toList()) {
                byte[] intact = Files.readAllBytes(file);
                byte[] changed = intact.clone();
                changed[20] ^= 1;
                for (byte[] damaged :
                        List.of(
                                changed,
                                new byte[0],
                                Arrays.copyOf(intact, intact.length - 1),
                                other)) {
                    Files.write(file, damaged);
                    assertThat(new BackupChain(folder).verify(events -> {}))
                            .singleElement()
                            .asString()
                            .startsWith(root.relativize(file).toString());
                }
                Files.write(file, intact);
            }
        }
        assertThat(new BackupChain(folder).verify(events -> {})).isEmpty();
    }

    @Test
    void aDamagedManifestLeavesEarlierBackupsUsableButNotAsTheNewest() throws IOException {
        Files.writeString(root.resolve(BackupFolder.manifestPath(2)), "damaged");
        BackupChain chain = new BackupChain(folder);
        assertFails(Code.BACKUP_DAMAGED, chain::newest);
        assertThat(RestorePlan.of(chain, chain.get(1)).events()).isEqualTo(40);
    }

    @Test
    void aLaterRecoveryIsRefusedUnlessItHasKeptAnEventAfterTheTime(@TempDir Path other)
            throws IOException {
        BackupPoint.Builder point = timedPoint(0, 2).setHistory(16);
        point.addLossesBuilder()
                .setLastSequence(1)
                .setBeforeMillis(secondsLater(25).toEpochMilli());
        BackupChain chain =
                chainOf(other, point, List.of(paidAt(0, 10), paidAt(1, 20), paidAt(2, 30)));

        assertThat(RestorePlan.toTime(chain, secondsLater(15), false).events()).isEqualTo(1);
        assertFails(Code.BACKUP_MISMATCH, () -> RestorePlan.toTime(chain, secondsLater(22), false));
        assertThat(RestorePlan.toTime(chain, secondsLater(22), true).events()).isEqualTo(2);
        assertThat(RestorePlan.toTime(chain, secondsLater(27), false).events()).isEqualTo(2);
    }

    @Test
    void anOlderCopyLacksOnlyTheEventsBetweenItsTimeAndItsStart(@TempDir Path other)
            throws IOException {
        BackupPoint.Builder point = timedPoint(0, 1).setHistory(16);
        point.addLossesBuilder()
                .setLastSequence(0)
                .setAfterMillis(secondsLater(15).toEpochMilli())
                .setBeforeMillis(secondsLater(25).toEpochMilli());
        BackupChain chain = chainOf(other, point, List.of(paidAt(0, 10), paidAt(1, 30)));

        assertThat(RestorePlan.toTime(chain, secondsLater(12), false).events()).isEqualTo(1);
        assertFails(Code.BACKUP_MISMATCH, () -> RestorePlan.toTime(chain, secondsLater(20), false));
        assertThat(RestorePlan.toTime(chain, secondsLater(35), false).events()).isEqualTo(2);
    }

    @Test
    void aLossThatAnEarlierBackupRevealsDoesNotConcernTimesAfterTheRecovery(@TempDir Path other)
            throws IOException {
        BackupPoint.Builder after = timedPoint(0, 1).setHistory(16).addAncestors(ancestor(0, 0));
        after.addLossesBuilder()
                .setLastSequence(0)
                .setBeforeMillis(secondsLater(25).toEpochMilli());
        BackupChain chain = chainAfterLoss(other, after, List.of(paidAt(0, 10), paidAt(1, 30)));

        assertFails(Code.BACKUP_MISMATCH, () -> RestorePlan.toTime(chain, secondsLater(23), false));
        assertThat(RestorePlan.toTime(chain, secondsLater(35), false).events()).isEqualTo(2);
    }

    @Test
    void eventsThatDamageGaveUpAreNotOmittedIfAnEarlierBackupHasThem(@TempDir Path other)
            throws IOException {
        BackupChain chain =
                chainAfterLoss(other, timedPoint(0, 0).setHistory(1), List.of(paidAt(0, 10)));

        assertFails(Code.BACKUP_MISMATCH, () -> RestorePlan.toTime(chain, secondsLater(23), false));
    }

    @Test
    void eventsWithoutCommitTimesOrMarksPrecedeTheFirstCommitTime(@TempDir Path other)
            throws IOException {
        BackupFolder converted = new BackupFolder(other);
        converted.commit(
                1,
                BackupManifest.newBuilder()
                        .addPartitions(
                                increment(
                                        converted, 1, timedPoint(0, 0), List.of(event("Paid", 0))))
                        .addPartitions(
                                increment(converted, 1, timedPoint(1, 0), List.of(paidAt(0, 10))))
                        .build(),
                FileCodec.Format.COMPRESSED);
        BackupChain chain = new BackupChain(converted);

        assertThat(RestorePlan.toTime(chain, secondsLater(15), false).events()).isEqualTo(2);
        assertFails(Code.BACKUP_NOT_FOUND, () -> RestorePlan.toTime(chain, secondsLater(5), false));
    }

    private static Instant secondsLater(int seconds) {
        return Instant.parse("2026-03-01T18:00:00Z").plusSeconds(seconds);
    }

    private static Transaction paidAt(int sequence, int seconds) {
        return event("Paid", sequence)
                .committedAt(Ordinals.atMicros(secondsLater(seconds).toEpochMilli() * 1_000));
    }

    private static BackupPoint.Builder timedPoint(int partition, int lastSequence) {
        return BackupPoint.newBuilder()
                .setCluster(CLUSTER)
                .setPartition(partition)
                .setLastSequence(lastSequence)
                .setClock(Long.MAX_VALUE)
                .setTimeMillis(secondsLater(60).toEpochMilli());
    }

    private static BackupChain chainOf(
            Path root, BackupPoint.Builder point, List<Transaction> transactions)
            throws IOException {
        BackupFolder timed = new BackupFolder(root);
        timed.commit(
                1,
                BackupManifest.newBuilder()
                        .addPartitions(increment(timed, 1, point, transactions))
                        .build(),
                FileCodec.Format.COMPRESSED);
        return new BackupChain(timed);
    }

    /// {@return two backups} The first is from second 21, and has the events of seconds 10 and 20.
    private static BackupChain chainAfterLoss(
            Path root, BackupPoint.Builder after, List<Transaction> transactions)
            throws IOException {
        BackupPoint.Builder before =
                timedPoint(0, 1).setTimeMillis(secondsLater(21).toEpochMilli());
        Backup first = chainOf(root, before, List.of(paidAt(0, 10), paidAt(1, 20))).newest();
        BackupFolder timed = new BackupFolder(root);
        timed.commit(
                2,
                BackupManifest.newBuilder()
                        .setPreviousChecksum(first.checksum())
                        .addPartitions(increment(timed, 2, after, transactions))
                        .build(),
                FileCodec.Format.COMPRESSED);
        return new BackupChain(timed);
    }

    private static PartitionIncrement increment(
            BackupFolder into,
            int backup,
            BackupPoint.Builder point,
            List<Transaction> transactions) {
        TransactionPage.Builder page = TransactionPage.newBuilder();
        for (Transaction each : transactions) {
            page.addTransactionsBuilder()
                    .setFirstSequence(each.firstSequence())
                    .setLastSequence(each.lastSequence())
                    .setPayload(ByteString.copyFrom(each.payload().duplicate()));
        }
        String path = BackupFolder.path(backup, point.getPartition() + ".events");
        return PartitionIncrement.newBuilder()
                .setPoint(point)
                .addFiles(
                        BackupWriter.describe(
                                into.write(path, page.build(), FileCodec.Format.COMPRESSED),
                                page.build()))
                .build();
    }

    private long eventsAt(long second, boolean approximate) {
        return RestorePlan.toTime(
                        new BackupChain(folder), Instant.ofEpochSecond(second), approximate)
                .events();
    }

    private RestorePlan upTo(String position) {
        return RestorePlan.toPosition(new BackupChain(folder), Position.parse(position));
    }

    private EventFile file(int backup, long first) {
        TransactionPage page =
                TransactionPage.newBuilder()
                        .addTransactions(
                                BackupWriterTest.stored(0, false).toBuilder()
                                        .setFirstSequence(first)
                                        .setLastSequence(first + 9))
                        .build();
        return BackupWriter.describe(
                folder.write(
                        BackupFolder.path(backup, first + ".events"), page, FileCodec.Format.FIRST),
                page);
    }

    private static TimeMark mark(long second, long sequence) {
        return TimeMark.newBuilder()
                .setTimeMillis(second * 1_000)
                .setLastSequence(sequence)
                .setPreviousSequence(sequence - 10)
                .build();
    }

    private static AncestorHistory ancestor(int history, long sequence) {
        return AncestorHistory.newBuilder()
                .setCluster(CLUSTER)
                .setHistory(history)
                .setLastSequence(sequence)
                .build();
    }

    private static void assertFails(Code code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        BackupException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
