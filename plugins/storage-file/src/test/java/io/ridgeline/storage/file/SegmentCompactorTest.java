package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SegmentCompactorTest {
    private static final PartitionId KEPT = new PartitionId(0);
    private static final PartitionId GONE = new PartitionId(1);

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedDisk disk = new SimulatedDisk(random);
    private final List<Entry> kept = new ArrayList<>();
    private LogBucket bucket = start();

    private LogBucket start() {
        disk.restart();
        return FileStorage.open(
                        disk,
                        new StorageOptions(64 << 10, 0, 3, 200),
                        new NodeId("a"),
                        () -> new UUID(random.nextLong(), random.nextLong()))
                .bucket(0);
    }

    @BeforeEach
    void fill() {
        PartitionLog log = bucket.open(KEPT);
        for (int i = 1; i <= 1_000; i++) {
            kept.add(TestEntries.append(log, KEPT, 1, "s", 1));
            TestEntries.append(bucket.open(GONE), GONE, 1, "s", 1);
            if (i % 10 == 0) {
                log.confirm(log.state().last());
                settle();
            }
        }
    }

    private void settle() {
        bucket.sync();
        while (bucket.maintain()) {
            // The call itself does the work.
        }
    }

    private void compact() {
        bucket.remove(GONE);
        settle();
        assertThat(disk.length(segments().getFirst())).isLessThan(44 << 10);
    }

    private List<String> segments() {
        return disk.paths().stream().filter(path -> path.contains("segment-")).toList();
    }

    private int formatVersion() throws IOException {
        return Objects.requireNonNull(ChecksummedFile.read(disk, FileStorage.FORMAT)).getInt();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldFormatVersionRisesOnlyWithAnAppendOrACompactedSegment(boolean appends)
            throws IOException {
        ChecksummedFile.replace(disk, "", FileStorage.FORMAT, ByteBuffer.allocate(4).putInt(0, 2));
        bucket = start();
        bucket.open(new PartitionId(2)).format();
        settle();
        assertThat(formatVersion()).isEqualTo(2);

        if (appends) {
            TestEntries.append(bucket.open(KEPT), KEPT, 1, "s", 1);
        } else {
            compact();
        }

        assertThat(formatVersion()).isEqualTo(FileStorage.FORMAT_VERSION);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7, 23, 47, -1, -23})
    void oneCopyOfTheDirectoryAndOfEachTableSuffices(int offset) {
        compact();
        String path = segments().getFirst();
        disk.flip(path, Math.floorMod(offset, disk.length(path)), 1);
        assertThat(TestEntries.bytes(start().open(KEPT).reader().entries(1, 1_000, 1 << 30)))
                .isEqualTo(TestEntries.bytes(kept));
    }

    @Test
    void damageStaysVisibleInTheCopy() {
        String path = segments().getFirst();
        String entry = StandardCharsets.ISO_8859_1.decode(kept.get(50).encoded()).toString();
        disk.flip(
                path,
                new String(disk.bytes(path), StandardCharsets.ISO_8859_1).indexOf(entry) + 60L,
                1);
        disk.restart();
        List<String> problems = FileStorage.verify(disk).problems();
        bucket = start();
        compact();
        disk.restart();
        assertThat(FileStorage.verify(disk).problems()).isNotEmpty().isEqualTo(problems);
    }

    @Test
    void aCompactedSegmentIsNotWrittenEvenIfAllLaterOnesAreLost() throws IOException {
        bucket.remove(KEPT);
        compact();
        for (String path : segments().subList(1, segments().size())) {
            disk.delete(path);
        }
        byte[] compacted = disk.bytes(segments().getFirst());
        bucket = start();
        TestEntries.append(bucket.open(KEPT), KEPT, 1, "s", 1);
        bucket.sync();
        assertThat(disk.bytes(segments().getFirst())).isEqualTo(compacted);
        assertThat(start().open(KEPT).state().last().index()).isEqualTo(1);
    }
}
