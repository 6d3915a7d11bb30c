package io.ridgeline.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.BackupManifest;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.PartitionIncrement;
import io.ridgeline.api.v1.TimeMark;
import io.ridgeline.api.v1.TimeMarkPage;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.client.Lineage;
import io.ridgeline.client.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Partition 0 has ended after sequence 4, and has one later trim. Its children are 4 and 5.
/// Partitions 5 and 1 have ended after sequence 2, and continue in 6.
class SplitRestorePlanTest {
    private static final String CLUSTER = new UUID(1, 2).toString();

    private final BackupFolder folder;
    private final BackupChain chain;

    SplitRestorePlanTest(@TempDir Path root) throws IOException {
        folder = new BackupFolder(root);
        // The mark of the end of partition 0 is missing.
        TimeMarkPage marks =
                TimeMarkPage.newBuilder()
                        .addMarks(mark(100, 0, -1, 3))
                        .addMarks(mark(100, 1, -1, 2))
                        .addMarks(mark(200, 4, -1, 0))
                        .addMarks(mark(200, 5, -1, 1))
                        .addMarks(mark(300, 6, 2, 2))
                        .build();
        folder.commit(
                1,
                BackupManifest.newBuilder()
                        .addMarks(
                                folder.write(
                                        BackupFolder.path(1, "0.marks"),
                                        marks,
                                        FileCodec.Format.FIRST))
                        .addPartitions(saved(point(0, 5).setEndSequence(4)))
                        .addPartitions(saved(point(1, 2).setEndSequence(2)))
                        .addPartitions(saved(point(4, 2).addParents(0)))
                        .addPartitions(saved(point(5, 2).addParents(0).setEndSequence(2)))
                        .addPartitions(saved(point(6, 2).addParents(5).addParents(1)))
                        .build(),
                FileCodec.Format.FIRST);
        chain = new BackupChain(folder);
    }

    @Test
    void aWholeBackupHasTheTrimsAfterAnEnd() {
        RestorePlan plan = RestorePlan.of(chain, chain.newest());
        assertEnds(plan, "0:0:5,1:0:2,4:0:2,5:0:2,6:0:2");
        assertThat(plan.lastSequenceBeforeEnd(0)).isEqualTo(4);
    }

    @Test
    void aParentThatIsCutBeforeItsEndHasNoChildren() {
        assertEnds(upTo("0:0:3,1:0:2"), "0:0:3,1:0:2");
        assertEnds(upTo("1:0:1,5:0:2"), "0:0:4,1:0:1,4:0:-1,5:0:2");
        assertEnds(at(101), "0:0:3,1:0:2");
    }

    @Test
    void aChildImpliesTheEndsOfItsAncestors() {
        assertEnds(upTo("0:0:1,6:0:-1"), "0:0:4,1:0:2,4:0:-1,5:0:2,6:0:-1");
        assertEnds(at(201), "0:0:4,1:0:2,4:0:0,5:0:1");
    }

    @Test
    void theSuggestedBucketsAllowAllMerges() {
        Map<Integer, List<Integer>> parents =
                Map.of(20, List.of(1), 22, List.of(20, 9), 23, List.of(14, 2));
        assertThat(LineageReplay.bucketsMax(new Lineage(new TreeMap<>(parents)))).isEqualTo(4);
    }

    private static void assertEnds(RestorePlan plan, String ends) {
        assertThat(plan.position()).hasToString(CLUSTER + "/" + ends);
    }

    private RestorePlan upTo(String position) {
        return RestorePlan.toPosition(chain, Position.parse(position));
    }

    private RestorePlan at(long second) {
        return RestorePlan.toTime(chain, Instant.ofEpochSecond(second), false);
    }

    private static BackupPoint.Builder point(int partition, long lastSequence) {
        return BackupPoint.newBuilder()
                .setCluster(CLUSTER)
                .setPartition(partition)
                .setLastSequence(lastSequence)
                .setTimeMillis(500_000);
    }

    private PartitionIncrement saved(BackupPoint.Builder point) {
        TransactionPage.Builder events = TransactionPage.newBuilder();
        LongStream.rangeClosed(0, point.getLastSequence())
                .forEach(each ->
                        events.addTransactions(
                                BackupWriterTest.stored(0, false).toBuilder()
                                        .setFirstSequence(each)
                                        .setLastSequence(each)));
        TransactionPage page = events.build();
        String path = BackupFolder.path(1, point.getPartition() + ".events");
        return PartitionIncrement.newBuilder()
                .setPoint(point)
                .addFiles(
                        BackupWriter.describe(
                                folder.write(path, page, FileCodec.Format.FIRST), page))
                .build();
    }

    private static TimeMark mark(long second, int partition, long previous, long last) {
        return TimeMark.newBuilder()
                .setTimeMillis(second * 1_000)
                .setPartition(partition)
                .setPreviousSequence(previous)
                .setLastSequence(last)
                .build();
    }
}
