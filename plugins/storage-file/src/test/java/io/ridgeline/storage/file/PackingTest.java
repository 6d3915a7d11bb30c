package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.ProviderConfig;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import io.ridgeline.storage.file.packed.Frames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class PackingTest {
    private static final PartitionId P = new PartitionId(0);
    private static final PartitionId OTHER = new PartitionId(1);
    private static final int SEGMENT_BYTES = 64 << 10;
    private static final Duration AGE = Duration.ofHours(1);

    private final SplittableRandom random = new SplittableRandom(1);
    private final SimulatedDisk disk = new SimulatedDisk(random);
    private final List<Entry> written = new ArrayList<>();
    private final List<Entry> others = new ArrayList<>();
    private @Nullable Duration packAfter = AGE;
    private Set<PartitionId> unreplicated = Set.of();
    private LogBucket bucket = start(false);

    private LogBucket start(boolean isRepair) {
        disk.restart();
        return FileStorage.open(
                        disk,
                        new StorageOptions(SEGMENT_BYTES, 0, 3, 200, packAfter),
                        new NodeId("a"),
                        () -> new UUID(random.nextLong(), random.nextLong()),
                        isRepair)
                .bucket(0, unreplicated);
    }

    @BeforeEach
    void fill() {
        for (int i = 1; i <= 1_000; i++) {
            written.add(TestEntries.append(bucket.open(P), P, 1, "s", 1));
            others.add(TestEntries.append(bucket.open(OTHER), OTHER, 1, "s", 1));
            if (i % 10 == 0) {
                bucket.open(P).confirm(written.getLast().position());
                bucket.open(OTHER).confirm(others.getLast().position());
                pass(Duration.ZERO);
            }
        }
        pass(Duration.ofMinutes(1));
    }

    private void pass(Duration time) {
        bucket.sync();
        disk.advance(time.toNanos());
        while (bucket.maintain()) {
            // The call itself does the work.
        }
    }

    private void pack() {
        bucket.allowFormatsOf(7);
        pass(AGE);
        assertThat(disk.length(first())).isLessThan(SEGMENT_BYTES / 2);
    }

    private List<String> segments() {
        return disk.paths().stream().filter(path -> path.contains("segment-")).toList();
    }

    private String first() {
        return segments().getFirst();
    }

    private List<String> problems() {
        disk.restart();
        List<String> problems = FileStorage.verify(disk).problems();
        bucket = start(false);
        return problems;
    }

    private void assertEntries(PartitionId partition, List<Entry> expected) {
        assertThat(TestEntries.bytes(bucket.open(partition).reader().entries(1, 1_000, 1 << 30)))
                .isEqualTo(TestEntries.bytes(expected));
    }

    private void requestIndexRebuild() throws IOException {
        ChecksummedFile.replace(
                disk, "bucket-0", Maintenance.REBUILD_INDEX, ByteBuffer.allocate(0));
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /// {@return the part of an entry after its checksum, which a block does not have}
    private static String text(Entry entry) {
        return StandardCharsets.ISO_8859_1.decode(entry.encoded()).toString().substring(8);
    }

    /// {@return the position and the content of the block with an entry}
    private Map.Entry<Integer, byte[]> blockOf(Entry entry) {
        return Frames.in(disk.bytes(first())).entrySet().stream()
                .filter(frame -> text(frame.getValue()).contains(text(entry)))
                .findFirst()
                .orElseThrow();
    }

    private List<Entry> entriesOf(Map.Entry<Integer, byte[]> block) {
        return written.stream()
                .filter(each -> text(block.getValue()).contains(text(each)))
                .toList();
    }

    /// {@return the entries of the block with an entry, which is damaged now}
    private List<Entry> damageBlockOf(Entry entry) {
        Map.Entry<Integer, byte[]> block = blockOf(entry);
        disk.flip(first(), block.getKey() + 50L, 1);
        return entriesOf(block);
    }

    @Test
    void nothingIsPackedBeforeTheUpgradeIsFinished() throws IOException {
        bucket.allowFormatsOf(6);
        pass(AGE);
        assertThat(disk.length(first())).isEqualTo(SEGMENT_BYTES);

        pack();
        assertThat(disk.length(first())).isLessThan(SEGMENT_BYTES);
    }

    @Test
    void runsGetDenseRowsOnlyOnceTheUpgradeIsFinished() {
        bucket.allowFormatsOf(6);
        fill();
        assertThat(versionsOfStreamTables()).containsOnly(1);

        bucket.allowFormatsOf(7);
        fill();
        assertThat(versionsOfStreamTables()).contains(3);
        assertThat(problems()).isEmpty();
    }

    private long runCount() {
        return disk.paths().stream().filter(path -> path.endsWith(".streams")).count();
    }

    private List<Integer> versionsOfStreamTables() {
        int fromEnd = 48;
        return disk.paths().stream()
                .filter(path -> path.endsWith(".streams"))
                .map(disk::bytes)
                .map(bytes -> ByteBuffer.wrap(bytes).getInt(bytes.length - fromEnd))
                .toList();
    }

    @Test
    void youngSegmentsAreNotPacked() {
        bucket.allowFormatsOf(7);
        pass(AGE.dividedBy(2));
        assertThat(disk.length(first())).isEqualTo(SEGMENT_BYTES);
    }

    @Test
    void packingCanBeTurnedOffAndPackedSegmentsStayReadable() {
        packAfter = null;
        bucket = start(false);
        bucket.allowFormatsOf(7);
        pass(Duration.ofDays(1_000));
        assertThat(disk.length(first())).isEqualTo(SEGMENT_BYTES);

        packAfter = AGE;
        bucket = start(false);
        pack();
        packAfter = null;
        bucket = start(false);
        assertEntries(P, written);
    }

    @Test
    void theKeyTakesADurationOrOff() {
        assertThat(options("12h").packAfter()).isEqualTo(Duration.ofHours(12));
        assertThat(options("Off ").packAfter()).isNull();
        for (String text : List.of("7", "PT-1S", "")) {
            assertThatThrownBy(() -> options(text))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll("ridgeline.storage.file.pack-after", "or off");
        }
    }

    private static StorageOptions options(String packAfter) {
        return StorageOptions.of(
                new ProviderConfig("file", StorageOptions.KEYS, Map.of("pack-after", packAfter)));
    }

    @Test
    void theIndexCanBeRebuiltFromPackedSegments() throws IOException {
        pack();
        requestIndexRebuild();
        assertThat(problems()).isEmpty();
        assertEntries(P, written);
        assertEntries(OTHER, others);
        assertThat(versionsOfStreamTables()).as("with locations").containsOnly(3);
    }

    @Test
    void theManyRunsOfARebuiltIndexAreMergedInSteps() throws IOException {
        for (int i = 0; i < 4; i++) {
            fill();
        }
        pack();
        requestIndexRebuild();
        bucket = start(false);
        long rebuilt = runCount();
        assertThat(rebuilt).isGreaterThan(32);

        while (runCount() >= rebuilt) {
            assertThat(bucket.maintain()).isTrue();
        }
        assertThat(runCount()).isEqualTo(rebuilt - 15);

        pass(Duration.ZERO);
        assertThat(runCount()).isLessThan(8);
        assertThat(problems()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void pagesOfAnySizeHaveAllEntriesWhileLogsTakeTurns(Direction direction) {
        pack();
        boolean isForward = direction == Direction.FORWARD;
        for (int pageBytes : new int[] {1, 700, 7_000, 20_000}) {
            List<Entry> own = new ArrayList<>();
            List<Entry> other = new ArrayList<>();
            Map<PartitionId, List<Entry>> found = new TreeMap<>(Map.of(P, own, OTHER, other));
            while (found.values().stream().anyMatch(entries -> entries.size() < 1_000)) {
                found.forEach((partition, entries) -> {
                    long next = isForward ? entries.size() : 999 - entries.size();
                    if (entries.size() < 1_000) {
                        LogReader reader = bucket.open(partition).reader();
                        entries.addAll(reader.transactions(next, direction, 1_000, pageBytes));
                    }
                });
            }

            assertThat(TestEntries.bytes(own))
                    .isEqualTo(TestEntries.bytes(isForward ? written : written.reversed()));
            assertThat(TestEntries.bytes(other))
                    .isEqualTo(TestEntries.bytes(isForward ? others : others.reversed()));
        }
    }

    /// Entries with one event share a checksum, and those with ten keep their own.
    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void aScatteredStreamIsReadUpToADamagedBlock(int events) {
        disk.shareMappings();
        PartitionLog log = bucket.open(P);
        List<Entry> scattered = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            boolean isScattered = i % 301 == 0 && i < 1_000;
            Entry entry = TestEntries.append(log, P, 1, isScattered ? "scattered" : "s", events);
            if (isScattered) {
                scattered.add(entry);
            }
            if (i % 10 == 9) {
                log.confirm(entry.position());
                pass(Duration.ZERO);
            }
        }
        pass(Duration.ofMinutes(1));
        pack();

        List<Entry> found = readScattered(Direction.FORWARD);
        assertThat(TestEntries.bytes(found)).isEqualTo(TestEntries.bytes(scattered));
        assertThat(arraysOf(found).stream().map(array -> array.length))
                .isEqualTo(scattered.stream().map(Entry::lengthBytes).toList());
        assertThat(TestEntries.bytes(readScattered(Direction.BACKWARD)))
                .isEqualTo(TestEntries.bytes(scattered.reversed()));

        for (String segment : segments()) {
            Frames.in(disk.bytes(segment)).entrySet().stream()
                    .filter(frame -> text(frame.getValue()).contains(text(scattered.getLast())))
                    .forEach(frame -> disk.flip(segment, frame.getKey() + 50L, 1));
        }

        assertThat(TestEntries.bytes(readScattered(Direction.FORWARD)))
                .isEqualTo(TestEntries.bytes(scattered.subList(0, 3)));
    }

    private List<Entry> readScattered(Direction direction) {
        long version = direction == Direction.FORWARD ? 0 : Long.MAX_VALUE;
        return bucket.open(P).reader().stream(
                new StreamKey("scattered", "scattered"),
                version,
                direction,
                Long.MAX_VALUE,
                1 << 30);
    }

    @Test
    void aResultKeepsOnlyWholeBlocksInMemory() {
        pack();
        LogReader reader = bucket.open(P).reader();
        for (int count : new int[] {1, 2, 20, 150}) {
            List<Entry> found = reader.entries(10, 9 + count, 1 << 30);

            int held = arraysOf(found).stream().mapToInt(array -> array.length).sum();
            int needed = found.stream().mapToInt(Entry::lengthBytes).sum();
            assertThat(held).as("%d entries", count).isBetween(needed, needed * 11 / 10);
        }
    }

    @Test
    void readsOfAWholeBlockShareIt() {
        pack();
        LogReader reader = bucket.open(P).reader();
        List<Entry> block = entriesOf(blockOf(written.get(50)));
        long firstIndex = block.getFirst().index();

        List<Entry> found = new ArrayList<>();
        found.addAll(reader.entries(firstIndex, block.getLast().index(), 1 << 30));
        found.addAll(reader.entries(firstIndex, block.getLast().index(), 1 << 30));

        assertThat(found).hasSize(2 * block.size());
        assertThat(arraysOf(found)).hasSize(1);
    }

    private static List<byte[]> arraysOf(List<Entry> entries) {
        return entries.stream().map(entry -> entry.encoded().array()).distinct().toList();
    }

    @Test
    void aCheckFindsDamageInABlockThatWasJustRead() {
        disk.shareMappings();
        pack();
        LogReader reader = bucket.open(P).reader();
        assertThat(reader.storedEntries(51, 51, 1)).hasSize(1);

        damageBlockOf(written.get(50));

        assertThat(reader.entries(51, 51, 1)).hasSize(1);
        assertThat(reader.storedEntries(51, 51, 1)).isEmpty();
        assertThat(bucket.open(P).repair(written.get(50))).isTrue();
    }

    @Test
    void noFlippedBitOutsideOfBlocksCostsAnEntry() {
        pack();
        var frames = Frames.in(disk.bytes(first()));
        int firstOutline = frames.lowerKey(frames.lastKey());
        List<Long> offsets = new ArrayList<>(List.of(0L, 13L, 27L, 4_096L, 4_110L));
        for (long offset = firstOutline - 12L; offset < disk.length(first()); offset += 97) {
            offsets.add(offset);
        }
        for (long offset : offsets) {
            disk.flip(first(), offset, 4);
            assertThat(problems()).as("offset %d", offset).isEmpty();
            assertEntries(P, written);
            disk.flip(first(), offset, 4);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedBlockIsFoundAndRepaired(boolean rebuildsIndex) throws IOException {
        pack();
        List<Entry> lost = damageBlockOf(written.get(50));
        if (rebuildsIndex) {
            requestIndexRebuild();
        }
        assertThat(problems()).isNotEmpty();
        PartitionLog log = bucket.open(P);
        for (Entry entry : lost) {
            assertThatThrownBy(() -> log.reader().entries(entry.index(), entry.index(), 1))
                    .isInstanceOf(StorageException.class);
            assertThat(log.repair(entry)).isTrue();
        }
        bucket.sync();

        assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
        assertEntries(P, written);
        assertEntries(OTHER, others);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedBlockCostsASingleNodeOnlyItsEntries(boolean rebuildsIndex) throws IOException {
        pack();
        List<Entry> lost = damageBlockOf(written.get(50));
        if (rebuildsIndex) {
            requestIndexRebuild();
        }
        unreplicated = Set.of(P, OTHER);
        bucket = start(true);

        List<Entry> found = bucket.open(P).reader().entries(1, 1_000, 1 << 30);
        assertThat(written)
                .filteredOn(entry -> !text(entry).equals(text(found.get((int) entry.index() - 1))))
                .isEqualTo(lost)
                .hasSizeLessThan(50);
        assertEntries(OTHER, others);
    }

    @Test
    void aRemovedLogIsFreedDespiteADamagedBlockWhichStaysDamaged() {
        pack();
        damageBlockOf(written.get(50));
        long before = disk.length(first());
        bucket.remove(OTHER);
        pass(Duration.ZERO);

        assertThat(disk.length(first())).isLessThan(before - 2_000);
        assertThat(problems()).isNotEmpty();
    }

    @Test
    void aDamagedSegmentIsNotPackedAndHoldsUpNoOther() {
        disk.flip(first(), text(disk.bytes(first())).indexOf(text(written.get(50))) + 60L, 1);
        byte[] damaged = disk.bytes(first());
        bucket.allowFormatsOf(7);
        pass(AGE);

        assertThat(disk.bytes(first())).isEqualTo(damaged);
        assertThat(disk.length(segments().get(1))).isLessThan(SEGMENT_BYTES / 2);
    }

    @Test
    void aMissingSegmentHoldsUpNoOther() throws IOException {
        bucket.allowFormatsOf(7);
        pass(Duration.ofMinutes(1));
        disk.delete(first());
        pack();
    }

    @Test
    void aPackedSegmentIsNotWrittenEvenIfAllLaterOnesAreLost() throws IOException {
        pack();
        for (String path : segments().subList(1, segments().size())) {
            disk.delete(path);
        }
        requestIndexRebuild();
        byte[] packed = disk.bytes(first());
        bucket = start(false);
        long last = TestEntries.append(bucket.open(P), P, 2, "s", 1).index();
        bucket.sync();

        assertThat(disk.bytes(first())).isEqualTo(packed);
        assertThat(start(false).open(P).state().last().index()).isEqualTo(last);
    }
}
