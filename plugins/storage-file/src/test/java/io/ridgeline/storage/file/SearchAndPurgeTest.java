package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.tck.SearchResult;
import io.ridgeline.spi.tck.SelectionResult;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.Disk;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import io.ridgeline.storage.file.disk.SimulatedDisk.Fault;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class SearchAndPurgeTest {
    private static final PartitionId P = new PartitionId(0);
    private static final StreamKey STREAM = new StreamKey("k", "s");
    private static final Tag TAG = new Tag("t", "v");

    /// A storage with one log on a simulated disk.
    private static final class Node {
        private final SplittableRandom random = new SplittableRandom(1);
        final SimulatedDisk disk = new SimulatedDisk(random);

        /// Runs while a flush writes its files, like the work of another thread.
        Runnable duringFlush = () -> {};

        LogBucket bucket = open();
        PartitionLog log = bucket.open(P);

        private LogBucket open() {
            InvocationHandler observed =
                    (_, method, arguments) -> {
                        if (method.getName().equals("open")
                                && arguments[0].toString().endsWith(".entries")
                                && arguments[1].equals(true)) {
                            duringFlush.run();
                        }
                        try {
                            return method.invoke(disk, arguments);
                        } catch (InvocationTargetException e) {
                            throw e.getCause();
                        }
                    };
            return FileStorage.open(
                            (Disk)
                                    Proxy.newProxyInstance(
                                            Disk.class.getClassLoader(),
                                            new Class<?>[] {Disk.class},
                                            observed),
                            new StorageOptions(64 << 10, 0, 3, 100),
                            new NodeId("a"),
                            () -> new UUID(random.nextLong(), random.nextLong()))
                    .bucket(0);
        }

        void restart() {
            disk.restart();
            bucket = open();
            log = bucket.open(P);
        }

        long fileBytes(String suffix) {
            return disk.length(files(suffix).getFirst());
        }

        void verifyAndRestart() {
            disk.restart();
            disk.failAt(-1, Fault.ERROR);
            assertThat(FileStorage.verify(disk).problems()).isEmpty();
            bucket = open();
            log = bucket.open(P);
        }

        Entry append(List<Tag> tags) {
            UUID id = TestEntries.id(log.state().nextSequence());
            Entry entry =
                    TestEntries.next(
                            log, P, 1, "k", List.of(TestEntries.event(id, "s", "T", tags, 1_000)));
            log.append(entry);
            return entry;
        }

        /// Fills two segments, and begins a third one.
        Node filled() {
            for (int i = 0; i < 120; i++) {
                append(List.of(TAG));
            }
            settle();
            return this;
        }

        void trim(long firstVersion) {
            log.append(TestEntries.trim(log, P, 1, STREAM, firstVersion));
            bucket.sync();
        }

        void settle() {
            bucket.sync();
            log.confirm(log.state().last());
            do {
                disk.advance(60_000_000_000L);
            } while (bucket.maintain());
        }

        List<String> files(String part) {
            return disk.paths().stream().filter(path -> path.contains(part)).toList();
        }

        void deleteFiles(String... suffixes) throws IOException {
            for (String suffix : suffixes) {
                for (String path : files(suffix)) {
                    disk.delete(path);
                }
            }
        }

        List<Long> selected() {
            Selection selection =
                    new Selection(
                            List.of(), new Query(List.of(new Query.Item(List.of(), List.of(TAG)))));
            return SelectionResult.of(
                            log.reader(), selection, 0, Direction.FORWARD, Long.MAX_VALUE, 1 << 20)
                    .sequences();
        }

        List<StreamKey> streams() {
            return log.reader()
                    .streams("", new StreamKey("", ""), Long.MAX_VALUE, 10)
                    .orElseThrow();
        }

        long segmentBytes(int place) {
            return disk.length(files("segment-").get(place));
        }

        List<Long> matches(Tag tag) {
            Query query = new Query(List.of(new Query.Item(List.of("T"), List.of(tag))));
            return SearchResult.of(
                            log.reader(),
                            new Search("k", query, -1),
                            log.state().last().index(),
                            1 << 20)
                    .sequences();
        }
    }

    @Test
    void anIndexOfThePreviousReleaseIsRebuilt() throws IOException {
        Node node = new Node().filled();
        assertThat(node.files(".terms")).isNotEmpty();
        node.deleteFiles(".terms", ".filters", ".names");
        node.verifyAndRestart();
        assertThat(node.matches(TAG)).hasSize(120);
    }

    @Test
    void anIndexWithoutFiltersAndNamesIsRebuilt() throws IOException {
        Node node = new Node().filled();
        node.deleteFiles(".filters", ".names");
        node.verifyAndRestart();
        assertThat(node.selected()).hasSize(120);
        assertThat(node.streams()).containsExactly(STREAM);
    }

    @ParameterizedTest
    @ValueSource(strings = {".filters", ".names"})
    void aDamagedIndexIsReportedAndNeverHidesAnything(String suffix) {
        long length = new Node().filled().fileBytes(suffix);
        for (int at = 0; at < length; at += 17) {
            Node node = new Node().filled();
            node.disk.flip(node.files(suffix).getFirst(), at, 4);
            node.disk.restart();
            assertThat(FileStorage.verify(node.disk).problems()).as("byte %d", at).isNotEmpty();
            node.restart();
            try {
                assertThat(node.selected()).hasSize(120);
                assertThat(node.streams()).containsExactly(STREAM);
            } catch (StorageException e) {
                assertThat(e.kind()).isEqualTo(StorageException.Kind.DAMAGED);
                node.settle();
                node.restart();
                assertThat(node.selected()).hasSize(120);
                assertThat(node.streams()).containsExactly(STREAM);
            }
        }
    }

    @Test
    void longNamesAreFlushedEvenWithoutMaintenance() {
        Node node = new Node();
        for (int i = 0; i < 10; i++) {
            String stream = "s".repeat(8_000) + i;
            TestEntries.append(node.log, P, 1, stream, 1);
            node.bucket.sync();
            node.log.confirm(node.log.state().last());
        }
        assertThat(node.files(".names")).isNotEmpty();
        assertThat(node.streams()).hasSize(10);
    }

    @Test
    void manyTagsAreFlushedEvenWithoutMaintenance() {
        Node node = new Node();
        Tag shared = new Tag("t", "v1");
        for (int i = 1; i <= 20; i++) {
            node.append(
                    IntStream.range(0, i % 2 == 0 ? 300 + i : 5)
                            .mapToObj(n -> new Tag("t", "v" + n))
                            .toList());
            node.bucket.sync();
            node.log.confirm(node.log.state().last());
            assertThat(node.matches(shared)).hasSize(i);
        }
        assertThat(node.files(".terms")).hasSizeGreaterThan(3);
        node.settle();
        node.verifyAndRestart();
        assertThat(node.matches(shared)).hasSize(20);
        assertThat(node.matches(new Tag("t", "v314"))).containsExactly(15L, 17L, 19L);
    }

    @ParameterizedTest
    @EnumSource(Fault.class)
    void spaceIsFreedDespiteAFaultAtEachDiskOperation(Fault fault) {
        boolean hasFailed = true;
        for (int operation = 0; hasFailed; operation++) {
            Node node = new Node().filled();
            node.trim(55);
            long faultAt = node.disk.operations() + operation;
            node.disk.failAt(faultAt, fault);
            try {
                node.settle();
            } catch (SimulatedDisk.ProcessEnded | StorageException e) {
                // The next process continues.
            }
            hasFailed = node.disk.operations() > faultAt;
            node.verifyAndRestart();
            node.settle();
            assertThat(node.segmentBytes(0))
                    .as("fault at operation %d", operation)
                    .isLessThan(10_000);
            assertThat(node.matches(TAG)).containsAll(LongStream.range(55, 120).boxed().toList());
        }
    }

    @Test
    void constantTrimsRewriteASegmentOnlyAFewTimes() {
        Node node = new Node().filled();
        Set<Long> sizes = new TreeSet<>();
        for (int version = 1; version <= 60; version++) {
            node.trim(version);
            node.settle();
            sizes.add(node.segmentBytes(0));
        }
        assertThat(node.segmentBytes(0)).isLessThan(12_000);
        assertThat(sizes.stream().mapToLong(Long::longValue).sum()).isLessThan(5 * (64 << 10));
    }

    @Test
    void onAFullDiskThePurgeTakesTheSpaceOfTheNextSegment() {
        Node node = new Node().filled();
        node.trim(119);
        node.disk.capacity(node.disk.usedBytes() + 5_000);
        node.settle();

        assertThat(node.segmentBytes(0) + node.segmentBytes(1)).isLessThan(20_000);
        node.verifyAndRestart();
    }

    @Test
    void aPurgedCopyRepairsAnEntryOfASortedRun() {
        Node node = new Node();
        Entry full = node.append(List.of(TAG));
        node.filled();
        String path = node.files("segment-").getFirst();
        node.disk.flip(
                path,
                new String(node.disk.bytes(path), StandardCharsets.ISO_8859_1).indexOf("xxxxxxxx"),
                1);
        Entry copy = full.purge(_ -> true);
        assertThat(node.log.repair(copy)).isTrue();
        node.settle();
        assertThat(TestEntries.bytes(node.log.reader().entries(1, 1, 1)))
                .containsExactly(copy.encoded());
    }

    /// The flush has copied the location of the damaged entry, and writes that to its run.
    @Test
    void aRepairDuringAFlushLasts() {
        Node node = new Node();
        Entry entry = node.append(List.of(TAG));
        node.bucket.sync();
        String path = node.files("segment-").getFirst();
        node.disk.flip(
                path,
                new String(node.disk.bytes(path), StandardCharsets.ISO_8859_1).indexOf("xxxxxxxx"),
                1);
        List<Boolean> repairs = new ArrayList<>();
        node.duringFlush =
                () -> {
                    if (repairs.isEmpty()) {
                        repairs.add(node.log.repair(entry));
                    }
                };

        node.filled();

        assertThat(repairs).containsExactly(true);
        assertThat(TestEntries.bytes(node.log.reader().storedEntries(1, 1, 1)))
                .containsExactly(entry.encoded());
        // After further flushes, recovery does not read the segment of the copy.
        node.filled().filled().restart();
        assertThat(TestEntries.bytes(node.log.reader().storedEntries(1, 1, 1)))
                .containsExactly(entry.encoded());
    }
}
