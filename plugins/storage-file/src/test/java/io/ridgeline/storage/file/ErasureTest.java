package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.ChecksummedFile;
import io.ridgeline.storage.file.disk.DiskFile;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import io.ridgeline.storage.file.disk.SimulatedDisk.Fault;
import io.ridgeline.storage.file.index.StoredPostings;
import io.ridgeline.storage.file.packed.Frames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ErasureTest {
    private static final String SECRET = "Erika-Mustermann";
    private static final Tag SECRET_TAG = new Tag("person", SECRET);
    private static final PartitionId P = new PartitionId(0);
    private static final PartitionId OTHER = new PartitionId(1);
    private static final PartitionId GONE = new PartitionId(2);
    private static final long MINUTE_NANOS = 60_000_000_000L;

    /// A bucket on a simulated disk, with the entries that it must have.
    private static final class Store {
        final SplittableRandom random = new SplittableRandom(1);
        final SimulatedDisk disk = new SimulatedDisk(random);
        final Map<PartitionId, List<Entry>> written = new TreeMap<>();
        final List<Long> secrets = new ArrayList<>();
        ErasedEntries erased = ErasedEntries.NONE;
        long epoch = 1;
        boolean packs;

        /// The partitions that give up their damaged entries at the next start.
        Set<PartitionId> givingUp = Set.of();

        LogBucket bucket = open();

        private LogBucket open() {
            disk.restart();
            return FileStorage.open(
                            disk,
                            new StorageOptions(64 << 10, 0, 3, 100, Duration.ZERO),
                            new NodeId("a"),
                            () -> new UUID(random.nextLong(), random.nextLong()),
                            !givingUp.isEmpty())
                    .bucket(0, givingUp);
        }

        /// Packs all full segments, now and from now on.
        void pack() {
            packs = true;
            bucket.allowFormatsOf(FileStorage.PACKED_LOG_VERSION);
            finish();
            assertThat(text(segments().getFirst())).startsWith("RLP1");
        }

        void restart() {
            bucket = open();
            if (packs) {
                bucket.allowFormatsOf(FileStorage.PACKED_LOG_VERSION);
            }
            written.forEach((partition, entries) ->
                    bucket.open(partition).confirm(entries.getLast().position()));
            log().erase(erased);
        }

        PartitionLog log() {
            return bucket.open(P);
        }

        Entry next(PartitionId partition, String text) {
            PartitionLog log = bucket.open(partition);
            return TestEntries.next(
                    log,
                    partition,
                    epoch,
                    "k",
                    List.of(
                            TestEntries.eventWithText(
                                    TestEntries.id(log.state().nextSequence()), "s", text)));
        }

        Entry append(Entry entry) {
            bucket.open(entry.partition()).append(entry);
            written.computeIfAbsent(entry.partition(), _ -> new ArrayList<>()).add(entry);
            return entry;
        }

        Entry appendSecret() {
            secrets.add(log().state().nextSequence());
            return append(next(P, SECRET));
        }

        void fill(int count) {
            for (int i = 0; i < count; i++) {
                append(next(P, "someone " + i));
                append(next(OTHER, "another " + i));
                if (i % 10 == 9) {
                    settle();
                }
            }
        }

        /// Ends the segment with few entries, which is quicker.
        void fillSegment() {
            for (int i = 0; i < 12; i++) {
                append(next(i % 2 == 0 ? P : OTHER, "x".repeat(2_000)));
            }
            settle();
            bucket.sync();
            ((ReplaceableBucket) bucket).opened().beginSegment();
        }

        /// Leaves the secret in a truncated entry.
        void truncateSecret() {
            long last = log().state().last().index();
            log().append(next(P, SECRET));
            bucket.sync();
            log().truncateAfter(last);
            epoch++;
        }

        void erase() {
            Entry erasure =
                    append(
                            TestEntries.erasure(
                                    log(),
                                    P,
                                    epoch,
                                    secrets.stream().mapToLong(Long::longValue).toArray()));
            secrets.clear();
            confirm();
            erased = erased.plus(List.of(erasure));
            log().erase(erased);
        }

        void confirm() {
            bucket.sync();
            bucket.partitions().stream()
                    .map(bucket::open)
                    .forEach(log -> log.confirm(log.state().last()));
        }

        void settle() {
            confirm();
            while (bucket.maintain()) {
                // The call itself does the work.
            }
        }

        /// Waits through all pauses.
        void finish() {
            for (int i = 0; i < 4; i++) {
                disk.advance(MINUTE_NANOS);
                settle();
            }
        }

        boolean isDone() {
            return log().erasedIndex() == erased.lastIndex();
        }

        List<String> filesWith(ByteBuffer bytes) {
            String wanted = StandardCharsets.ISO_8859_1.decode(bytes).toString();
            return disk.paths().stream().filter(path -> text(path).contains(wanted)).toList();
        }

        String text(String path) {
            return new String(Frames.withContent(disk.bytes(path)), StandardCharsets.ISO_8859_1);
        }

        List<String> segments() {
            return disk.paths().stream().filter(path -> path.contains("segment-")).toList();
        }

        /// Flips bits at some distances from the beginning of an entry.
        void damage(Entry entry, int... distances) {
            String path = filesWith(entry.encoded()).getFirst();
            int at =
                    text(path)
                            .indexOf(
                                    StandardCharsets.ISO_8859_1.decode(entry.encoded()).toString());
            Arrays.stream(distances)
                    .forEach(distance -> disk.flip(path, (long) at + distance, 0x40));
        }

        long secretPostings() throws IOException {
            return StoredPostings.count(disk, "bucket-0", "k", SECRET_TAG);
        }

        void assertNoTrace() throws IOException {
            assertThat(filesWith(StandardCharsets.UTF_8.encode(SECRET))).isEmpty();
            assertThat(secretPostings()).isZero();
        }

        void assertEntries() {
            written.forEach((partition, entries) -> {
                ErasedEntries applied = partition.equals(P) ? erased : ErasedEntries.NONE;
                List<Entry> found =
                        bucket.open(partition).reader().entries(1, Long.MAX_VALUE, 1 << 30);
                assertThat(TestEntries.bytes(found.stream().map(applied::apply).toList()))
                        .isEqualTo(
                                TestEntries.bytes(entries.stream().map(applied::apply).toList()));
            });
        }

        List<String> problems() {
            disk.restart();
            List<String> problems = FileStorage.verify(disk).problems();
            restart();
            return problems;
        }

        void rebuildIndex() throws IOException {
            ChecksummedFile.replace(
                    disk, "bucket-0", Maintenance.REBUILD_INDEX, ByteBuffer.allocate(0));
            restart();
        }
    }

    private final Store store = new Store();

    @Test
    void aBlockThatWasJustReadIsNotServedAfterItsErasure() {
        store.fill(3);
        long index = store.appendSecret().index();
        store.fillSegment();
        store.fill(3);
        store.pack();
        assertThat(store.log().reader().entries(index, index, 1).getFirst().isErased()).isFalse();

        store.erase();
        store.finish();

        assertThat(store.isDone()).isTrue();
        assertThat(store.log().reader().entries(index, index, 1).getFirst().isErased()).isTrue();
    }

    @org.junit.jupiter.api.Tag("ci")
    @ParameterizedTest
    @CsvSource({"POWER_LOSS,false", "KILL,false", "ERROR,false", "POWER_LOSS,true", "FULL,true"})
    void aFaultAtAnyDiskOperationLosesNothingAndNeverFakesSuccess(
            Fault fault, boolean hasRemovedLog) throws IOException {
        failAtEachOperation(fault, () -> withSecretsEverywhere(hasRemovedLog, false), false);
    }

    @org.junit.jupiter.api.Tag("ci")
    @ParameterizedTest
    @CsvSource({"POWER_LOSS,false", "ERROR,true"})
    void theSameHoldsInPackedSegments(Fault fault, boolean hasRemovedLog) throws IOException {
        failAtEachOperation(fault, () -> withSecretsEverywhere(hasRemovedLog, true), false);
    }

    /// After an error, the same process continues, and sees data that the disk does not have.
    @org.junit.jupiter.api.Tag("ci")
    @ParameterizedTest
    @EnumSource(names = {"POWER_LOSS", "KILL", "ERROR"})
    void theSameHoldsInSettledPackedSegments(Fault fault) throws IOException {
        failAtEachOperation(fault, ErasureTest::withSettledSecrets, true);
    }

    @org.junit.jupiter.api.Tag("ci")
    @Test
    void theSameHoldsOnACopyOnWriteFileSystem() throws IOException {
        failAtEachOperation(
                Fault.POWER_LOSS,
                () -> {
                    Store store = withSettledSecrets();
                    store.disk.copyOnWrite();
                    return store;
                },
                true);
    }

    private static void failAtEachOperation(Fault fault, Supplier<Store> stores, boolean retries)
            throws IOException {
        boolean hasFailed = true;
        for (int operation = 0; hasFailed; operation++) {
            Store each = stores.get();
            long faultAt = each.disk.operations() + operation;
            each.disk.failAt(faultAt, fault);
            boolean wasReported = false;
            try {
                each.settle();
                if (retries) {
                    each.finish();
                }
                wasReported = each.isDone();
                each.disk.failAt(-1, fault);
                each.disk.cutPower();
            } catch (SimulatedDisk.ProcessEnded | StorageException e) {
                // The next process continues.
            }
            hasFailed = each.disk.operations() > faultAt;
            try {
                each.restart();
                if (wasReported || each.isDone()) {
                    each.assertNoTrace();
                }
                each.assertEntries();
                each.finish();
                assertThat(each.isDone()).isTrue();
                each.disk.cutPower();
                assertThat(each.problems()).isEmpty();
                each.assertNoTrace();
                each.assertEntries();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("fault at operation " + operation, e);
            }
        }
    }

    private static Store withSecretsEverywhere(boolean hasRemovedLog, boolean isPacked) {
        Store store = new Store();
        if (hasRemovedLog) {
            store.bucket.open(GONE).append(store.next(GONE, SECRET));
        }
        store.appendSecret();
        store.truncateSecret();
        if (isPacked) {
            store.fillSegment();
            store.pack();
        } else {
            store.fill(70);
        }
        store.bucket.remove(GONE);
        store.append(
                Entry.of(
                        P,
                        new LogPosition(store.log().state().last().index() + 1, store.epoch),
                        EntryKind.LOCKS,
                        StandardCharsets.UTF_8.encode(SECRET)));
        store.appendSecret();
        store.erase();
        return store;
    }

    /// {@return a store with a new erasure of two events in a packed segment that an earlier
    /// erasure has checked}
    private static Store withSettledSecrets() {
        Store store = new Store();
        store.appendSecret();
        store.append(store.next(P, "x".repeat(5_000)));
        store.appendSecret();
        List<Long> secrets = List.copyOf(store.secrets);
        store.secrets.clear();
        store.fillSegment();
        store.pack();
        store.erase();
        store.finish();
        assertThat(store.filesWith(StandardCharsets.UTF_8.encode(SECRET)))
                .containsExactly(store.segments().getFirst());
        store.secrets.addAll(secrets);
        store.erase();
        return store;
    }

    @Test
    void anErasureChangesOnlyItsBlocksOfAPackedSegment() throws IOException {
        Store packed = withSettledSecrets();
        byte[] before = packed.disk.bytes(packed.segments().getFirst());
        // No time passes, so the segment is not packed anew.
        packed.settle();
        assertThat(packed.isDone()).isTrue();
        packed.assertNoTrace();
        packed.assertEntries();
        var blocks = Frames.in(before);
        var remaining = Frames.in(packed.disk.bytes(packed.segments().getFirst()));
        assertThat(blocks.keySet()).filteredOn(at -> !remaining.containsKey(at)).hasSize(2);
        assertThat(remaining.tailMap(before.length)).hasSize(2);
    }

    @Test
    void anErasureThatWaitsForARepairReportsTheWholeBlockAndTakesNoSpace() {
        store.appendSecret();
        store.fill(700);
        store.pack();
        store.erase();
        String path = store.segments().getFirst();
        long length = store.disk.length(path);
        int block =
                Frames.in(store.disk.bytes(path)).entrySet().stream()
                        .filter(frame ->
                                new String(frame.getValue(), StandardCharsets.ISO_8859_1)
                                        .contains("another 50"))
                        .findFirst()
                        .orElseThrow()
                        .getKey();
        store.disk.flip(path, block + 30L, 1);
        store.finish();
        assertThat(store.isDone()).isFalse();
        assertThat(store.disk.length(path)).isEqualTo(length);
        assertThat(store.bucket.open(OTHER).state().condition())
                .isInstanceOfSatisfying(
                        Condition.Damaged.class,
                        damaged ->
                                assertThat(
                                                damaged.ranges().getFirst().lastIndex()
                                                        - damaged.ranges().getFirst().firstIndex())
                                        .isGreaterThan(5));
    }

    @Test
    void theSpaceOfManyReplacedBlocksIsFreed() throws IOException {
        for (int i = 0; i < 40; i++) {
            store.appendSecret();
            store.fill(10);
        }
        List<Long> secrets = List.copyOf(store.secrets);
        store.secrets.clear();
        store.pack();
        long before = store.disk.length(store.segments().getFirst());
        for (long secret : secrets) {
            store.secrets.add(secret);
            store.erase();
            store.finish();
            assertThat(store.disk.length(store.segments().getFirst())).isLessThan(before * 4 / 3);
        }
        store.assertNoTrace();
        store.assertEntries();
    }

    /// The damage is in the block of the secret, or in both copies of the directory.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damagedBlocksAreDestroyedOnceTheyAreRepaired(boolean isInDirectory) throws IOException {
        store.appendSecret();
        store.fill(700);
        store.pack();
        store.erase();
        String path = store.segments().getFirst();
        byte[] before = store.disk.bytes(path);
        var frames = Frames.in(before);
        int block =
                frames.entrySet().stream()
                        .filter(frame ->
                                new String(frame.getValue(), StandardCharsets.ISO_8859_1)
                                        .contains(SECRET))
                        .findFirst()
                        .orElseThrow()
                        .getKey();
        if (isInDirectory) {
            store.disk.flip(path, before.length - 1L, 1);
            store.disk.flip(
                    path,
                    before.length - 1L - frames.lastKey() + frames.lowerKey(frames.lastKey()),
                    1);
        } else {
            store.disk.flip(path, block + 30L, 1);
        }
        store.restart();
        store.finish();
        assertThat(store.isDone()).isFalse();
        store.written.forEach(
                (partition, entries) -> entries.forEach(store.bucket.open(partition)::repair));
        store.finish();
        assertThat(store.isDone()).isTrue();
        store.assertNoTrace();
        assertThat(store.filesWith(ByteBuffer.wrap(before, block + 40, 40))).isEmpty();
        store.restart();
        store.assertEntries();
    }

    @Test
    void thePostingsOfPurgedEventsGoToo() throws IOException {
        for (int i = 0; i < 400; i++) {
            store.appendSecret();
        }
        store.append(TestEntries.trim(store.log(), P, 1, new StreamKey("k", "s"), 400));
        store.fill(200);
        store.finish();
        assertThat(store.log().reader().entries(1, 1, 1).getFirst().isPurged()).isTrue();
        assertThat(store.secretPostings()).isPositive();
        store.erase();
        store.finish();
        store.assertNoTrace();
        assertThat(store.problems()).isEmpty();
        store.assertEntries();
    }

    @Test
    void thePostingsOfAnEntryThatIsGivenUpGoToo() throws IOException {
        Entry secret = store.appendSecret();
        store.fill(200);
        store.damage(secret, 60);
        store.erase();
        store.finish();
        assertThat(store.isDone()).isFalse();

        store.givingUp = Set.of(P);
        store.restart();
        assertThat(store.secretPostings()).isPositive();
        store.finish();

        assertThat(store.isDone()).isTrue();
        store.assertNoTrace();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theIndexIsSearchedOnlyForEventsWithTags(boolean hasTags) {
        store.disk.shareMappings();
        byte[] data = SECRET.getBytes(StandardCharsets.UTF_8);
        List<Tag> tags = hasTags ? List.of(SECRET_TAG) : List.of();
        NewEvent event =
                new NewEvent(
                        new UUID(7, 7),
                        "s",
                        "T",
                        "",
                        0,
                        0,
                        tags,
                        ByteBuffer.allocate(0),
                        ByteBuffer.wrap(data));
        store.secrets.add(0L);
        store.append(TestEntries.next(store.log(), P, 1, "k", List.of(event)));
        store.fill(200);
        store.erase();
        // An erasure that read these postings would wait for a new index.
        store.disk.paths().stream()
                .filter(path -> path.endsWith("filters"))
                .forEach(path ->
                        store.disk.flip(
                                path, StoredPostings.inLastBlock(store.disk.bytes(path)), 0x40));
        store.finish();

        assertThat(store.filesWith(ByteBuffer.wrap(data))).isEmpty();
        assertThat(store.isDone()).isNotEqualTo(hasTags);
    }

    @Test
    void aLargeIndexIsRebuiltWithoutARemovedLog() throws IOException {
        store.bucket.open(GONE).append(store.next(GONE, SECRET));
        store.fill(1_500);
        store.bucket.remove(GONE);
        store.finish();
        assertThat(store.secretPostings()).isPositive();
        assertThat(store.bucket.eraseRemoved()).isFalse();
        store.finish();
        assertThat(store.bucket.eraseRemoved()).isTrue();
        store.assertNoTrace();
        assertThat(store.problems()).isEmpty();
        assertThat(store.bucket.eraseRemoved()).isTrue();

        store.assertEntries();
    }

    @Test
    void noChecksumInAnotherSegmentDependsOnTheContent() {
        List<List<String>> files = new ArrayList<>();
        for (String text : List.of(SECRET, SECRET.toUpperCase(Locale.ROOT))) {
            Store each = new Store();
            each.secrets.add(0L);
            each.append(each.next(P, text));
            each.fill(400);
            each.erase();
            each.finish();
            files.add(each.disk.paths().stream().map(each::text).toList());
        }
        assertThat(files.getFirst().equals(files.getLast())).as("all files are equal").isTrue();
    }

    @Test
    void aLaterErasureAndAStartLeaveSettledSegmentsAlone() {
        store.appendSecret();
        store.fill(200);
        Entry unrelated = store.append(store.next(OTHER, "unrelated"));
        store.fill(600);
        store.erase();
        store.finish();
        // An erasure that read this segment would wait for the repair.
        store.damage(unrelated, 60);
        store.restart();
        assertThat(store.isDone()).isTrue();
        store.appendSecret();
        store.erase();
        store.finish();
        assertThat(store.isDone()).isTrue();
    }

    @Test
    void anEntryThatIsTruncatedAfterOneErasureIsFoundByTheNext() throws IOException {
        store.appendSecret();
        store.erase();
        long last = store.log().state().last().index();
        store.log().append(store.next(P, SECRET));
        store.bucket.sync();
        while (store.bucket.maintain()) {
            // Does not confirm the entry.
        }
        assertThat(store.isDone()).isTrue();
        store.log().truncateAfter(last);
        store.epoch++;
        store.erase();
        store.finish();
        store.assertNoTrace();
        store.rebuildIndex();
        store.assertEntries();
    }

    @Test
    void erasuresInQuickSuccessionShareSegments() throws IOException {
        store.fill(10);
        int before = store.segments().size();
        for (int i = 0; i < 20; i++) {
            store.appendSecret();
            store.erase();
            store.settle();
        }
        store.finish();
        assertThat(store.isDone()).isTrue();
        store.assertNoTrace();
        assertThat(store.segments()).hasSizeLessThanOrEqualTo(before + 2);
    }

    @Test
    void noSegmentEndsEarlyIfNothingIsStoredUnerased() {
        store.fill(10);
        List<String> before = store.segments();
        store.erase();
        store.finish();
        assertThat(store.isDone()).isTrue();
        assertThat(store.segments()).isEqualTo(before);
    }

    @Test
    void anErasureWaitsForDiskSpace() throws IOException {
        store.appendSecret();
        store.fill(200);
        store.erase();
        store.disk.capacity(store.disk.usedBytes());
        store.finish();
        assertThat(store.isDone()).isFalse();
        store.assertEntries();
        store.disk.capacity(1L << 40);
        store.finish();
        assertThat(store.isDone()).isTrue();
        store.assertNoTrace();
    }

    /// The damage is in the length, the checksum, the index, the kind and the data of the entry, or
    /// in the header of its batch, or in both.
    @ParameterizedTest
    @CsvSource({"1,", "3,", "5,", "19,", "28,", "150,", "-20,", "150,-20"})
    void damagedBytesAreDestroyedOnceTheyAreRepaired(int distance, @Nullable Integer second)
            throws IOException {
        store.fill(10);
        Entry secret = store.appendSecret();
        store.fill(700);
        store.erase();
        store.damage(secret, second == null ? new int[] {distance} : new int[] {distance, second});
        store.restart();
        store.finish();
        if (distance >= 0) {
            assertThat(store.isDone()).isFalse();
            assertThat(store.log().state().condition()).isInstanceOf(Condition.Damaged.class);
            assertThat(store.log().repair(secret)).isTrue();
            store.finish();
        }
        assertThat(store.isDone()).isTrue();
        store.assertNoTrace();
        assertThat(store.filesWith(ByteBuffer.allocate(4).putInt(0, secret.checksum()))).isEmpty();
        store.restart();
        store.assertEntries();
        assertThat(store.problems().isEmpty()).isEqualTo(distance < 0);
    }

    @Test
    void theBytesThatARecoveryLeavesBehindAreDestroyed() throws IOException {
        store.fill(10);
        store.append(store.next(OTHER, "last"));
        store.settle();
        Entry damaged = store.next(OTHER, "damaged");
        store.bucket.open(OTHER).append(damaged);
        store.bucket.open(OTHER).saveHardState(store.log().state().hardState());
        store.bucket.sync();
        Entry secret = store.appendSecret();
        store.bucket.sync();
        store.damage(damaged, 1);
        store.bucket = store.open();
        store.epoch++;
        if (store.log().state().last().index() < secret.index()) {
            store.log().append(secret);
        }
        store.erase();
        store.finish();
        assertThat(store.isDone()).isTrue();
        store.assertNoTrace();
        store.restart();
        store.assertEntries();
    }

    @Test
    void anErasureDeletesAnUnlistedSegmentThatAnEarlierStartHasKept() throws IOException {
        Store store = new Store();
        store.appendSecret();
        store.fill(100);
        store.finish();
        String unlisted = "bucket-0/segment-00000099-0123456789abcdef";
        try (DiskFile file = store.disk.open(unlisted, true)) {
            file.write(StandardCharsets.UTF_8.encode(SECRET), 0);
        }
        store.disk.delete(
                store.disk.paths().stream()
                        .filter(path -> path.endsWith(".ids"))
                        .findFirst()
                        .orElseThrow());
        store.restart();
        store.restart();
        assertThat(store.disk.paths()).contains(unlisted.replace("segment-", "unlisted-segment-"));

        store.erase();
        store.finish();

        assertThat(store.isDone()).isTrue();
        store.assertNoTrace();
        store.assertEntries();
    }
}
