package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.CachedPages;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.PageCacheMisses;
import io.ridgeline.storage.file.disk.RealDisk;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Reads a stream whose entries lie far apart in a segment that is not in the page cache.
@EnabledOnOs(OS.LINUX)
@ParameterizedClass(name = "packed: {0}")
@ValueSource(booleans = {false, true})
class ColdReadTest {
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final StreamKey STREAM = new StreamKey("s50", "s50");

    /// Has more entries than are requested together, in several segments.
    private static final StreamKey LONG_STREAM = new StreamKey("long", "long");

    private static final int STREAMS = 100;
    private static final int VERSIONS = 15;
    private static final int DATA_BYTES = 2_000;
    private static final int SEGMENT_BYTES = 4 << 20;
    private static final int LOCATED_FROM = STREAMS * VERSIONS + 3_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedDisk written = new SimulatedDisk(random);
    private final List<Entry> stream = new ArrayList<>();
    private final boolean isPacked;
    private final String segment;
    private final LogReader simulated;

    @TempDir private Path folder;

    ColdReadTest(boolean isPacked) {
        this.isPacked = isPacked;
        LogBucket bucket = open(written).bucket(0, Set.of());
        for (int i = 0; i < 3 * SEGMENT_BYTES / DATA_BYTES; i++) {
            // Without packing, postings get locations only from the long stream's 100th entry on.
            bucket.allowFormatsOf(isPacked || i >= LOCATED_FROM ? 7 : 6);
            append(
                    bucket,
                    i < STREAMS * VERSIONS ? "s" + i % STREAMS : i % 30 == 0 ? "long" : "other");
            if (i % 100 == 0) {
                maintain(bucket, Duration.ofSeconds(1));
            }
        }
        maintain(bucket, Duration.ofDays(1));
        simulated = bucket.open(PARTITION).reader();
        segment =
                written.paths().stream()
                        .filter(path -> path.contains("segment-"))
                        .findFirst()
                        .orElseThrow();
        assertThat(text(written.bytes(segment)).startsWith("RLP1")).isEqualTo(isPacked);
    }

    private FileStorage open(Disk disk) {
        return FileStorage.open(
                disk,
                new StorageOptions(SEGMENT_BYTES, 0, 3, 200, isPacked ? Duration.ofHours(1) : null),
                new NodeId("a"),
                () -> new UUID(random.nextLong(), random.nextLong()),
                false);
    }

    private void append(LogBucket bucket, String name) {
        byte[] data = new byte[DATA_BYTES];
        random.nextBytes(data);
        PartitionLog log = bucket.open(PARTITION);
        NewEvent event =
                new NewEvent(
                        TestEntries.id(log.state().nextSequence()),
                        name,
                        name,
                        "",
                        0,
                        0,
                        List.of(),
                        ByteBuffer.allocate(0),
                        ByteBuffer.wrap(data));
        Entry entry = TestEntries.next(log, PARTITION, 1, name, List.of(event));
        log.append(entry);
        log.confirm(entry.position());
        if (name.equals(STREAM.partitionKey())) {
            stream.add(entry);
        }
    }

    private void maintain(LogBucket bucket, Duration later) {
        bucket.sync();
        written.advance(later.toNanos());
        while (bucket.maintain()) {
            // The call itself does the work.
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /// {@return an offset in the segment that belongs to an entry} Random data is not compressed.
    private int offsetOf(Entry entry) {
        String part =
                StandardCharsets.ISO_8859_1
                        .decode(entry.encoded())
                        .toString()
                        .substring(1_000, 1_016);
        int offset = text(written.bytes(segment)).indexOf(part);
        assertThat(offset).isPositive();
        return offset;
    }

    private CachedPages copyToRealDisk() throws IOException, InterruptedException {
        for (String path : written.paths()) {
            Files.createDirectories(folder.resolve(path).getParent());
            Files.write(folder.resolve(path), written.bytes(path));
        }
        return new CachedPages(folder, segment);
    }

    private static List<Entry> read(FileStorage storage, Direction direction) {
        LogReader reader = storage.bucket(0, Set.of()).open(PARTITION).reader();
        PageCacheMisses.onMiss();
        return reader.stream(
                STREAM,
                direction == Direction.FORWARD ? 0 : VERSIONS,
                direction,
                Long.MAX_VALUE,
                1 << 20);
    }

    @ParameterizedTest
    @EnumSource
    void littleElseIsRead(Direction direction) throws IOException, InterruptedException {
        try (CachedPages cached = copyToRealDisk();
                FileStorage storage = open(new RealDisk(folder))) {
            assertThat(TestEntries.bytes(read(storage, direction)))
                    .isEqualTo(
                            TestEntries.bytes(
                                    direction == Direction.FORWARD ? stream : stream.reversed()));
            assertThat(cached.count()).isLessThan(6 * VERSIONS);
        }
    }

    @Test
    void pagesAreTheSameAsWithoutPrefetching() throws IOException, InterruptedException {
        try (CachedPages _ = copyToRealDisk();
                FileStorage storage = open(new RealDisk(folder))) {
            LogReader cold = storage.bucket(0, Set.of()).open(PARTITION).reader();
            for (int round = 0; round < 300; round++) {
                long version = random.nextInt(160);
                Direction direction = round % 2 == 0 ? Direction.FORWARD : Direction.BACKWARD;
                long lastIndex = random.nextInt(10_000);
                int bytesMax = 1 << random.nextInt(10, 21);
                PageCacheMisses.onMiss();

                assertThat(
                                TestEntries.bytes(
                                        cold.stream(
                                                LONG_STREAM,
                                                version,
                                                direction,
                                                lastIndex,
                                                bytesMax)))
                        .as("round %d", round)
                        .isEqualTo(
                                TestEntries.bytes(
                                        simulated.stream(
                                                LONG_STREAM,
                                                version,
                                                direction,
                                                lastIndex,
                                                bytesMax)));
            }
        }
    }

    @Test
    void newPostingsNeedNoTableOfEntries() throws IOException, InterruptedException {
        try (CachedPages _ = copyToRealDisk();
                FileStorage storage = open(new RealDisk(folder))) {
            LogReader reader = storage.bucket(0, Set.of()).open(PARTITION).reader();
            for (String path : written.paths()) {
                if (path.endsWith(".entries")) {
                    Files.write(
                            folder.resolve(path),
                            new byte[written.bytes(path).length],
                            StandardOpenOption.WRITE);
                }
            }

            assertThat(TestEntries.bytes(endOfLongStream(reader)))
                    .hasSizeGreaterThan(40)
                    .isEqualTo(TestEntries.bytes(endOfLongStream(simulated)));
            assertThatThrownBy(() -> reader.entries(1, 1, 1)).hasMessageContaining(".entries");
        }
    }

    private static List<Entry> endOfLongStream(LogReader reader) {
        return reader.stream(LONG_STREAM, 110, Direction.FORWARD, Long.MAX_VALUE, 1 << 20);
    }

    @ParameterizedTest
    @EnumSource
    void selectionsAreTheSameAsWithoutPrefetching(Direction direction)
            throws IOException, InterruptedException {
        Selection selection =
                new Selection(
                        List.of(), new Query(List.of(new Query.Item(List.of("long"), List.of()))));
        long sequence = direction == Direction.FORWARD ? 0 : Long.MAX_VALUE;
        List<Entry> expected =
                simulated.select(selection, sequence, direction, Long.MAX_VALUE, 1 << 20);
        assertThat(expected).as("several batches of requests").hasSizeBetween(130, 170);

        try (CachedPages _ = copyToRealDisk();
                FileStorage storage = open(new RealDisk(folder))) {
            LogReader cold = storage.bucket(0, Set.of()).open(PARTITION).reader();
            PageCacheMisses.onMiss();

            List<Entry> found =
                    cold.select(selection, sequence, direction, Long.MAX_VALUE, 1 << 20);

            assertThat(TestEntries.bytes(found)).isEqualTo(TestEntries.bytes(expected));
        }
    }

    /// The read ends at the first entry. In a packed segment, only a prefetch can then have loaded
    /// the others.
    @Test
    void allEntriesAreRequestedBeforeTheFirstIsDecoded() throws IOException, InterruptedException {
        written.flip(segment, offsetOf(stream.getFirst()), 1);

        try (CachedPages cached = copyToRealDisk();
                FileStorage storage = open(new RealDisk(folder))) {
            assertThatThrownBy(() -> read(storage, Direction.FORWARD))
                    .hasMessageContaining("is damaged");

            stream.stream().skip(1).forEach(entry -> cached.await(offsetOf(entry)));
            assertThat(cached.count()).isBetween((long) VERSIONS, 6L * VERSIONS);
        }
    }
}
