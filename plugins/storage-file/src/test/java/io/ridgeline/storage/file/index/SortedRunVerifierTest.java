package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.FileStorage;
import io.ridgeline.storage.file.StorageOptions;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SortedRunVerifierTest {
    private static final PartitionId P = new PartitionId(0);

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedDisk disk = new SimulatedDisk(random);

    @Test
    void aWrongLocationInAPostingIsReported() throws IOException {
        LogBucket bucket =
                FileStorage.open(
                                disk,
                                new StorageOptions(64 << 10, 0, 1, 16),
                                new NodeId("a"),
                                () -> new UUID(random.nextLong(), random.nextLong()))
                        .bucket(0, Set.of());
        bucket.allowFormatsOf(7);
        PartitionLog log = bucket.open(P);
        for (int i = 0; i < 20; i++) {
            log.confirm(TestEntries.append(log, P, 1, "s", 1).position());
        }
        bucket.sync();
        while (bucket.maintain()) {
            // Flushes the index.
        }
        disk.restart();
        assertThat(FileStorage.verify(disk).problems()).isEmpty();

        moveLocations(
                disk.paths().stream()
                        .filter(path -> path.endsWith(".streams"))
                        .findAny()
                        .orElseThrow());

        disk.restart();
        assertThat(FileStorage.verify(disk).problems())
                .singleElement()
                .asString()
                .contains("has a wrong location");
    }

    private void moveLocations(String path) throws IOException {
        // The mapping of a simulated file is a copy.
        try (PostingTable table = new PostingTable(disk, path, PostingKind.STREAMS);
                PostingTable.Writer out =
                        new PostingTable.Writer(
                                disk, path, PostingKind.STREAMS, 1, new RunFormat(true, false))) {
            for (PostingTable.Cursor row = table.allRows(); row.next(); ) {
                PostedLocation old = row.location();
                out.add(
                        row.key,
                        row.second,
                        row.third,
                        old == null
                                ? null
                                : new PostedLocation(
                                        old.logId(), old.location() + 8, old.length()));
            }
            out.finish(new IdRange());
        }
    }
}
