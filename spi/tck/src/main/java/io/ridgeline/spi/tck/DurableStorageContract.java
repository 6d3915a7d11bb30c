package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StorageException.Kind;
import io.ridgeline.spi.storage.StreamEntries;
import io.ridgeline.spi.storage.VerificationReport;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the contract of a storage that survives the end of its process: restarts, `kill -9`,
/// damage, a second process, and the offline verification. To test such a plugin, extend this class
/// instead of [EventStorageContract], and implement how to damage and delete its data.
public abstract class DurableStorageContract extends EventStorageContract {

    /// For subclasses.
    protected DurableStorageContract() {}

    /// Damages the stored bytes of an entry while the storage is closed. The entry is confirmed.
    ///
    /// @param entry the encoded entry
    protected abstract void damage(Path dataFolder, ByteBuffer entry) throws Exception;

    /// Deletes all data while the storage is closed.
    protected abstract void deleteAll(Path dataFolder) throws Exception;

    /// Waits until the indexes on disk have a confirmed entry. Override it if another thread writes
    /// them. Otherwise a start may find the entry damaged without knowing its ids and streams.
    ///
    /// @param index that of an entry which is followed by 2,000 others
    protected void awaitIndexed(LogBucket bucket, PartitionLog log, long index) {}

    /// {@return whether the stored data has some bytes anywhere, while the storage is closed} By
    /// default, this searches all files in the data folder.
    protected boolean isStored(Path dataFolder, byte[] bytes) throws Exception {
        String wanted = new String(bytes, StandardCharsets.ISO_8859_1);
        try (Stream<Path> paths = Files.walk(dataFolder)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(wanted)) {
                    return true;
                }
            }
        }
        return false;
    }

    private void reopen() {
        storage.close();
        open();
    }

    /// {@return whether the storage frees the space of trimmed events}
    protected boolean purgesTrimmedEvents() {
        return false;
    }

    @Override
    void persist() {
        super.persist();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (bucket.maintain() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(1_000_000);
        }
        reopen();
    }

    @Test
    void anIdIsFoundUnderKeysFromBeforeAndAfterARestart() {
        for (String key : List.of("a", "b", "c")) {
            bucket.sync();
            confirmAll();
            reopen();
            log.append(
                    TestEntries.next(
                            log, P, 1, key, List.of(TestEntries.event(TestEntries.id(7), "s", 1))));
        }
        assertThat(log.reader().keysOfEvent(TestEntries.id(7), 3))
                .containsExactlyInAnyOrder("a", "b", "c");
    }

    @Nested
    class Purging {
        @Test
        void freesOnlyTheEventsOfConfirmedTrims() throws Exception {
            assumeTrue(purgesTrimmedEvents(), "the storage keeps trimmed events");
            List<Entry> written = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                written.add(
                        appendEvents(
                                KEY,
                                3,
                                place ->
                                        event(
                                                place == 0 ? "kept" : "s",
                                                "T",
                                                List.of(COMMON),
                                                400)));
            }
            trim(new StreamKey(KEY, "s"), 301);
            confirmAll();
            trim(new StreamKey(KEY, "kept"), 200);
            bucket.sync();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (all().stream().filter(Entry::isPurged).count() < 130) {
                assertThat(System.nanoTime() - deadline).as("time to purge").isNegative();
                maintain();
                Thread.sleep(5);
            }
            storage.close();
            assertThat(provider().verify(context()).problems()).isEmpty();
            open();
            List<Entry> found = all();
            for (int i = 0; i < written.size(); i++) {
                Entry full = written.get(i);
                assertThat(found.get(i).encoded())
                        .isIn(
                                full.encoded(),
                                full.purge(event ->
                                                event.stream().equals("s") && event.version() < 301)
                                        .encoded());
            }
            assertThat(log.find(KEY, TestEntries.id(1))).isPresent();
            assertThat(
                            log.reader().stream(
                                    new StreamKey(KEY, "s"), 0, Direction.FORWARD, 200, 1 << 20))
                    .hasSize(200);
            assertThat(search(List.of(), List.of(COMMON), -1).sequences())
                    .contains(0L, 3L, 452L, 599L);
            assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
        }

        @Test
        void keepsHeldEventsUntilTheirRelease() throws Exception {
            assumeTrue(purgesTrimmedEvents(), "the storage keeps trimmed events");
            StreamKey stream = new StreamKey(KEY, "s");
            for (int i = 0; i < 200; i++) {
                // The events of a segment that stay are mixed with those that go.
                appendEvents(
                        KEY, 3, place -> event(place == 0 ? "held" : "s", "T", List.of(), 400));
            }
            log.append(
                    TestEntries.trim(
                            log, P, 1, Trim.Kind.FORCED, new StreamKey(KEY, "held"), 199, 200));
            log.append(TestEntries.trim(log, P, 1, Trim.Kind.HELD, stream, 349, 350));
            log.append(TestEntries.trim(log, P, 1, Trim.Kind.RELEASE, stream, 300, 350));
            log.append(TestEntries.trim(log, P, 1, Trim.Kind.HELD, stream, 399, 400));
            confirmAll();
            bucket.sync();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (all().stream().filter(Entry::isPurged).count() < 130) {
                assertThat(System.nanoTime() - deadline).as("time to purge").isNegative();
                maintain();
                Thread.sleep(5);
            }
            storage.close();
            open();
            for (Entry entry : all()) {
                for (Events event = entry.transaction().events(); event.next(); ) {
                    assertThat(
                                    !event.isPurged()
                                            || (event.stream().equals("s")
                                                    && event.version() <= 300))
                            .as(
                                    "version %d of %s is intact or released",
                                    event.version(), event.stream())
                            .isTrue();
                }
            }
            Selection held =
                    new Selection(
                            List.of(),
                            new Query(
                                    List.of(
                                            new Query.Item(
                                                    List.of(), List.of(Trim.Kind.HELD.tag())))));
            assertThat(log.reader().select(held, 0, Direction.FORWARD, 204, 1 << 20))
                    .map(Entry::index)
                    .contains(202L, 204L);
        }

        @Test
        void doesNotPreventRepairs() throws Exception {
            // The number of purged events in each damaged entry, and in its copy.
            int[][] cases = {{0, 1}, {2, 0}, {1, 2}, {2, 1}};
            List<Entry> copies = new ArrayList<>();
            List<Entry> damaged = new ArrayList<>();
            for (int[] counts : cases) {
                Entry full =
                        TestEntries.next(
                                log,
                                P,
                                1,
                                KEY,
                                List.of(
                                        event("s", "T", List.of(RARE), 200),
                                        event("s", "T", List.of(RARE), 200)));
                damaged.add(full.purge(event -> event.place() < counts[0]));
                copies.add(full.purge(event -> event.place() < counts[1]));
                log.append(damaged.getLast());
                appendEvents("other", 1, _ -> event("s", "T", List.of(), 1));
                bucket.sync();
            }
            persist();
            storage.close();
            for (Entry entry : damaged) {
                damage(data, entry.encoded());
            }
            open();
            for (Entry copy : copies) {
                assertThat(kindThrownBy(() -> search(List.of("T"), List.of(), -1)))
                        .isEqualTo(Kind.DAMAGED);
                assertThat(log.repair(copy)).isTrue();
            }
            persist();
            assertThat(TestEntries.bytes(all())).containsAll(TestEntries.bytes(copies));
            assertThat(search(List.of(), List.of(RARE), -1).sequences()).contains(1L);
        }
    }

    @Nested
    class Destruction {
        private void assertSecretIsGone() throws Exception {
            boolean canErase = bucket.canErase();
            storage.close();
            if (canErase) {
                assertThat(isStored(data, SECRET.getBytes(StandardCharsets.UTF_8))).isFalse();
            }
            open();
        }

        private void assertVerified() {
            storage.close();
            assertThat(provider().verify(context()).problems()).isEmpty();
            open();
        }

        @Test
        void leavesNoCopyAndNoChecksum() throws Exception {
            List<Entry> written = new ArrayList<>();
            written.add(nextLocks(SECRET));
            log.append(written.getLast());
            written.add(appendTexts(SECRET, "a"));
            appendTexts(SECRET);
            bucket.sync();
            log.truncateAfter(2);
            written.add(TestEntries.append(log, P, 2, EntryKind.EPOCH_START, "x"));
            for (int i = 0; i < 1_000; i++) {
                written.add(appendTexts("b"));
            }
            persist();
            written.add(appendTexts(SECRET));
            appendErasure(0, 1_002);
            storage.close();
            assertThat(isStored(data, SECRET.getBytes(StandardCharsets.UTF_8))).isTrue();
            open();
            confirmAll();
            destroy();
            assertSecretIsGone();
            boolean canErase = bucket.canErase();
            storage.close();
            byte[] checksum = ByteBuffer.allocate(4).putInt(written.get(1).checksum()).array();
            assertThat(canErase && isStored(data, checksum)).isFalse();
            assertVerified();
            destroy();
            assertErased(written);
        }

        @Test
        void includesTheCopyInAFormattedLog() throws Exception {
            Entry entry = appendTexts(SECRET);
            persist();
            log.format();
            log.append(erasedCopy(entry, 0));
            appendErasure(0);
            destroy();
            assertSecretIsGone();
            assertVerified();
        }

        @Test
        void ofARemovedLogLeavesNothingHoweverSmallItIs() throws Exception {
            PartitionLog other = bucket.open(Q);
            other.append(
                    TestEntries.next(
                            other,
                            Q,
                            1,
                            SECRET,
                            List.of(TestEntries.eventWithText(TestEntries.id(0), SECRET, SECRET))));
            other.confirm(other.state().last());
            List<Entry> written = new ArrayList<>();
            for (int i = 0; i < 1_000; i++) {
                written.add(appendTexts("b"));
            }
            persist();
            TestEntries.append(bucket.open(Q), Q, 1, EntryKind.LOCKS, SECRET);
            bucket.remove(Q);
            assertThat(bucket.eraseRemoved()).isFalse();
            bucket.sync();
            maintainUntil(() -> bucket.eraseRemoved() == bucket.canErase());
            assertSecretIsGone();
            assertVerified();
            assertThat(TestEntries.bytes(all())).isEqualTo(TestEntries.bytes(written));
            assertThat(search(List.of("T"), List.of(), -1).sequences()).hasSize(1_000);
        }

        @Test
        void doesNotPreventRepairsInEitherDirection() throws Exception {
            List<Entry> damaged = new ArrayList<>();
            List<Entry> copies = new ArrayList<>();
            List<Long> sequences = new ArrayList<>();
            List<Supplier<Entry>> kinds =
                    List.of(
                            () -> nextWithTexts(SECRET, "a"),
                            () -> nextLocks(SECRET + " and more"),
                            () ->
                                    TestEntries.next(
                                            log,
                                            P,
                                            1,
                                            KEY,
                                            List.of(
                                                    event("s", "T", List.of(), 0),
                                                    event("s", "T", List.of(), 9))));
            for (Supplier<Entry> kind : kinds) {
                for (boolean isCopyErased : List.of(true, false)) {
                    Entry full = kind.get();
                    sequences.add(log.state().nextSequence());
                    Entry erasedForm = erasedCopy(full, sequences.getLast());
                    damaged.add(isCopyErased ? full : erasedForm);
                    copies.add(isCopyErased ? erasedForm : full);
                    log.append(damaged.getLast());
                    appendTexts("b");
                    bucket.sync();
                }
            }
            for (int i = 0; i < 1_000; i++) {
                appendTexts("b");
            }
            appendErasure(sequences.stream().mapToLong(Long::longValue).toArray());
            persist();
            storage.close();
            for (Entry entry : damaged) {
                damage(data, entry.encoded());
            }
            open();
            log.erase(erased);
            for (Entry copy : copies) {
                assertThat(kindThrownBy(() -> log.reader().entries(copy.index(), copy.index(), 1)))
                        .isEqualTo(Kind.DAMAGED);
                assertThat(log.erasedIndex()).isZero();
                assertThat(log.repair(copy)).as("repair of %s", copy).isTrue();
            }
            bucket.sync();
            destroy();
            assertSecretIsGone();
            assertThat(TestEntries.bytes(all().stream().map(erased::apply).toList()))
                    .containsAll(TestEntries.bytes(copies.stream().map(erased::apply).toList()));
        }

        @Test
        void isNotUndoneByARepair() throws Exception {
            Entry full = nextWithTexts(SECRET, "a");
            Entry stored = erasedCopy(full, 0);
            log.append(stored);
            for (int i = 0; i < 1_000; i++) {
                appendTexts("b");
            }
            appendErasure(0);
            destroy();
            persist();
            storage.close();
            damage(data, stored.encoded());
            open();
            assertThat(log.repair(full)).isTrue();
            bucket.sync();
            destroy();
            assertSecretIsGone();
        }
    }

    @Nested
    class AfterARestart {
        @Test
        void aRemovedLogIsGoneAndItsSpaceIsFreed() throws Exception {
            long empty = usedBytes(data, bucket);
            List<Entry> kept = fillBothPartitions();
            long filled = usedBytes(data, bucket);
            bucket.remove(Q);
            bucket.sync();
            verifyAndReopen();
            assertThat(bucket.partitions()).containsExactly(P);
            awaitFreedSpace(empty, filled, kept);
            verifyAndReopen();
            assertThat(bucket.partitions()).containsExactly(P);
            assertThat(TestEntries.bytes(all())).isEqualTo(TestEntries.bytes(kept));
        }

        private void verifyAndReopen() {
            storage.close();
            VerificationReport report = provider().verify(context());
            assertThat(report.problems()).isEmpty();
            assertThat(report.partitions()).isEqualTo(1);
            open();
        }

        @Test
        void aLogThatFollowsARemovedOneHasOnlyItsOwnEntries() {
            append("old");
            append("old");
            bucket.sync();
            confirmAll();
            maintain();
            bucket.remove(P);
            bucket.sync();
            log = bucket.open(P);
            UUID storageId = log.state().storageId();
            Entry entry = append("new");
            bucket.sync();
            maintain();
            verifyAndReopen();
            assertThat(log.state().storageId()).isEqualTo(storageId);
            assertThat(TestEntries.bytes(all())).containsExactly(entry.encoded());
            assertThat(log.lastVersion(new StreamKey("old", "old"))).isEqualTo(-1);
        }

        @Test
        void anEmptyLogExistsIfItWasSynced() {
            UUID storageId = log.state().storageId();
            bucket.sync();
            reopen();
            assertThat(bucket.partitions()).containsExactly(P);
            assertThat(log.state().storageId()).isEqualTo(storageId);
        }

        @Test
        void partitionsAreIndependent() {
            PartitionLog other = bucket.open(Q);
            for (int i = 0; i < 20; i++) {
                append("s");
                TestEntries.append(other, Q, 3, "s", 2);
            }
            bucket.sync();
            reopen();
            assertThat(bucket.partitions()).containsExactly(P, Q);
            assertThat(log.state().nextSequence()).isEqualTo(20);
            assertThat(bucket.open(Q).state().nextSequence()).isEqualTo(40);
            assertThat(bucket.open(Q).state().last()).isEqualTo(new LogPosition(20, 3));
        }

        @Test
        void allSyncedEntriesExist() {
            List<Entry> appended = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                appended.add(append("s" + i % 3));
                bucket.sync();
            }
            reopen();
            assertThat(TestEntries.bytes(all())).isEqualTo(TestEntries.bytes(appended));
            assertThat(log.state().durable()).isEqualTo(log.state().last());
            assertThat(log.state().nextSequence()).isEqualTo(30);
            assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
            assertThat(log.lastVersion(new StreamKey("s0", "s0"))).isEqualTo(9);
        }

        @Test
        void unsyncedEntriesAreDurableIfTheyExist() {
            append("s");
            bucket.sync();
            append("s");
            reopen();
            // The second entry may exist. If it does, it must be durable now.
            assertThat(log.state().last().index()).isBetween(1L, 2L);
            assertThat(log.state().durable()).isEqualTo(log.state().last());
        }

        @Test
        void removedEntriesStayReplaced() {
            for (int i = 0; i < 10; i++) {
                append("s");
            }
            bucket.sync();
            log.truncateAfter(4);
            TestEntries.append(log, P, 2, EntryKind.EPOCH_START, "two");
            Entry replaced = TestEntries.append(log, P, 2, "other", 3);
            bucket.sync();
            reopen();
            assertThat(log.state().last()).isEqualTo(new LogPosition(6, 2));
            assertThat(log.state().nextSequence()).isEqualTo(7);
            assertThat(TestEntries.bytes(log.reader().entries(6, 6, 1)))
                    .containsExactly(replaced.encoded());
            assertThat(log.epochAt(4)).isEqualTo(1);
            assertThat(log.epochAt(5)).isEqualTo(2);
            assertThat(log.lastVersion(new StreamKey("s", "s"))).isEqualTo(3);
            assertThat(log.lastVersion(new StreamKey("other", "other"))).isEqualTo(2);
        }

        @Test
        void theSyncedHardStateExists() {
            log.saveHardState(PROMISE);
            assertThat(log.state().hardState()).isEqualTo(PROMISE);
            assertThat(bucket.isDirty()).isTrue();
            bucket.sync();
            reopen();
            assertThat(log.state().hardState()).isEqualTo(PROMISE);
        }

        @Test
        void theHardStatesOfManyPartitionsExistAfterASingleSync() {
            for (int i = 100; i < 400; i++) {
                bucket.open(new PartitionId(i)).saveHardState(PROMISE);
            }
            bucket.sync();
            HardState next = new HardState(10, new Incarnation(new NodeId("c"), 78), 2);
            for (int i = 100; i < 400; i += 2) {
                bucket.open(new PartitionId(i)).saveHardState(next);
            }
            bucket.sync();
            reopen();
            for (int i = 100; i < 400; i++) {
                assertThat(bucket.open(new PartitionId(i)).state().hardState())
                        .isEqualTo(i % 2 == 0 ? next : PROMISE);
            }
        }

        @Test
        void watermarksAreNotHigherThanBefore() {
            for (int i = 0; i < 5; i++) {
                append("s");
            }
            bucket.sync();
            log.confirm(new LogPosition(4, 1));
            log.confirm(new LogPosition(2, 1));
            assertThat(log.state().watermark()).isEqualTo(new LogPosition(4, 1));
            reopen();
            assertThat(log.state().watermark().index()).isBetween(0L, 4L);
            assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
        }

        @Test
        void aReplicaWithAnotherStorageIdKeepsEverythingElse() {
            append("s");
            confirmAll();
            Entry unconfirmed = append("s");
            log.saveHardState(PROMISE);
            bucket.sync();
            UUID next = new UUID(20, 1);
            log.changeStorageId(next);
            bucket.sync();
            reopen();
            assertThat(log.state().storageId()).isEqualTo(next);
            assertThat(log.state().hardState()).isEqualTo(PROMISE);
            assertThat(log.state().last()).isEqualTo(unconfirmed.position());
        }

        @Test
        void aFormattedReplicaIsBlank() {
            for (int i = 0; i < 5; i++) {
                append("s");
            }
            log.saveHardState(PROMISE);
            bucket.sync();
            confirmAll();
            UUID before = log.state().storageId();
            log.format();
            UUID after = log.state().storageId();
            assertThat(after).isNotEqualTo(before);
            assertThat(log.state().last()).isEqualTo(LogPosition.NONE);
            assertThat(log.find("s", TestEntries.id(1))).isEmpty();
            assertThat(log.lastVersion(new StreamKey("s", "s"))).isEqualTo(-1);
            Entry first = append("t");
            bucket.sync();
            reopen();
            assertThat(log.state().storageId()).isEqualTo(after);
            assertThat(log.state().hardState()).isEqualTo(HardState.initial(SELF));
            assertThat(TestEntries.bytes(all())).containsExactly(first.encoded());
            assertThat(log.find("s", TestEntries.id(1))).isEmpty();
        }

        @Test
        void allEntriesAreFoundByEachKey() {
            List<Entry> appended = fill();
            check(appended);
            reopen();
            check(appended);
        }

        @Test
        void configurationsAreFound() {
            TestEntries.append(log, P, 1, EntryKind.CONFIGURATION, "first");
            append("s");
            TestEntries.append(log, P, 1, EntryKind.CONFIGURATION, "second");
            append("s");
            assertThat(log.configuration(2).orElseThrow().index()).isEqualTo(1);
            assertThat(log.configuration(9).orElseThrow().index()).isEqualTo(3);
            fill();
            assertThat(log.configuration(Long.MAX_VALUE).orElseThrow().index()).isEqualTo(3);
            reopen();
            assertThat(log.configuration(2).orElseThrow().index()).isEqualTo(1);
            assertThat(log.configuration(Long.MAX_VALUE).orElseThrow().index()).isEqualTo(3);
        }

        @Test
        void theLastLocksAreFoundUnlessTheyWereTruncated() {
            assertThat(log.lastLocks()).isEmpty();
            TestEntries.append(log, P, 1, EntryKind.LOCKS, "first");
            Entry kept = TestEntries.append(log, P, 1, EntryKind.LOCKS, "second");
            fill();
            reopen();
            Entry dropped =
                    TestEntries.append(
                            log, P, log.state().last().epoch(), EntryKind.LOCKS, "third");
            bucket.sync();
            assertThat(log.lastLocks().map(Entry::encoded)).contains(dropped.encoded());
            log.truncateAfter(dropped.index() - 1);
            TestEntries.append(log, P, dropped.epoch(), "s", 1);
            assertThat(log.lastLocks().map(Entry::encoded)).contains(kept.encoded());
            bucket.sync();
            reopen();
            assertThat(log.lastLocks().map(Entry::encoded)).contains(kept.encoded());
        }

        @Test
        void aTransactionOfFiveMebibytesExists() {
            Entry large =
                    TestEntries.next(
                            log,
                            P,
                            1,
                            "s",
                            List.of(TestEntries.event(TestEntries.id(1), "s", 5 << 20)));
            log.append(large);
            bucket.sync();
            reopen();
            assertThat(TestEntries.bytes(all())).containsExactly(large.encoded());
        }

        @Test
        void replacedValuesAreTheLatest() {
            assertThat(storage.read("slots")).isEmpty();
            storage.write("slots", ByteBuffer.wrap(new byte[] {1, 2, 3}));
            storage.write("run", ByteBuffer.wrap(new byte[] {9}));
            storage.write("slots", ByteBuffer.wrap(new byte[] {4, 5}));
            assertThat(storage.read("slots")).contains(ByteBuffer.wrap(new byte[] {4, 5}));
            reopen();
            assertThat(storage.read("slots")).contains(ByteBuffer.wrap(new byte[] {4, 5}));
            assertThat(storage.read("run")).contains(ByteBuffer.wrap(new byte[] {9}));
        }
    }

    @Nested
    class AKilledProcess {
        @Test
        void losesNoDurableEntry() throws Exception {
            storage.close();
            for (int round = 0; round < 2; round++) {
                long durable = runAndKill();
                VerificationReport report = provider().verify(context());
                assertThat(report.problems()).isEmpty();
                open();
                assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
                assertThat(log.state().last().index()).isGreaterThanOrEqualTo(durable);
                assertThat(log.state().durable()).isEqualTo(log.state().last());
                long next = 0;
                for (Entry entry : all()) {
                    assertThat(entry.transaction().firstSequence()).isEqualTo(next);
                    next = entry.transaction().lastSequence() + 1;
                }
                assertThat(log.state().nextSequence()).isEqualTo(next);
                storage.close();
            }
        }

        private long runAndKill() throws Exception {
            Process process =
                    new ProcessBuilder(
                                    Path.of(System.getProperty("java.home"), "bin", "java")
                                            .toString(),
                                    "-Xmx128m",
                                    "-XX:TieredStopAtLevel=1",
                                    "-cp",
                                    System.getProperty("java.class.path"),
                                    KilledWriter.class.getName(),
                                    provider().getClass().getName(),
                                    data.toString(),
                                    settings().toString())
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
            long durable = 0;
            try (BufferedReader lines =
                    new BufferedReader(
                            new InputStreamReader(
                                    process.getInputStream(), StandardCharsets.UTF_8))) {
                long first = -1;
                String line = lines.readLine();
                while (line != null) {
                    durable = Long.parseLong(line);
                    first = first < 0 ? durable : first;
                    if (durable >= first + 400) {
                        process.toHandle().destroyForcibly();
                    }
                    line = lines.readLine();
                }
            }
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(durable).isPositive();
            return durable;
        }
    }

    @Nested
    class StorageIds {
        @Test
        void changeOnlyIfTheDataIsLost() throws Exception {
            UUID before = log.state().storageId();
            append("s");
            bucket.sync();
            reopen();
            assertThat(log.state().storageId()).isEqualTo(before);
            storage.close();
            deleteAll(data);
            open();
            assertThat(log.state().storageId()).isNotEqualTo(before);
            assertThat(log.state().last()).isEqualTo(LogPosition.NONE);
        }
    }

    @Nested
    class Damage {
        @Test
        void ofTheNewestEntryIsDetectedAfterAllMaintenance(@TempDir Path killed) throws Exception {
            append("s");
            Entry newest = append("s");
            bucket.sync();
            confirmAll();
            maintain();
            // A copy of the files is what a killed process would leave.
            copy(data, killed);
            storage.close();
            data = killed;
            damage(data, newest.encoded());
            assertThat(provider().verify(context()).problems()).isNotEmpty();
            open();
            // The replica may also be blank, since later entries may have been lost.
            assertThat(log.state().condition()).isNotEqualTo(new Condition.Clean());
        }

        private static void copy(Path from, Path to) throws IOException {
            List<Path> all;
            try (Stream<Path> paths = Files.walk(from)) {
                all = paths.filter(path -> !path.equals(from)).toList();
            }
            for (Path each : all) {
                Files.copy(each, to.resolve(from.relativize(each)));
            }
        }

        @Test
        void isNeverServedAndCanBeRepaired() throws Exception {
            Entry damaged = null;
            for (int i = 0; i < 3000; i++) {
                Entry entry = append("s" + i % 10);
                damaged = i == 1000 ? entry : damaged;
                if (i % 50 == 49) {
                    bucket.sync();
                    confirmAll();
                    maintain();
                }
            }
            if (damaged == null) {
                throw new AssertionError();
            }
            Entry lost = damaged;
            awaitIndexed(bucket, log, lost.index());
            // A storage may cut its log at damage if it has not yet saved that it is confirmed.
            persist();
            storage.close();
            assertThat(provider().verify(context()).problems()).isEmpty();
            damage(data, lost.encoded());
            assertThat(provider().verify(context()).problems()).isNotEmpty();
            open();
            long index = lost.index();
            assertThat(kindThrownBy(() -> log.reader().entries(index, index, 1)))
                    .isEqualTo(Kind.DAMAGED);
            assertThat(kindThrownBy(() -> log.find("s0", TestEntries.id(1000))))
                    .isEqualTo(Kind.DAMAGED);
            assertThat(log.reader().entries(1, 1000, 1 << 30)).hasSize(1000);
            assertThat(log.reader().entries(1002, 3000, 1 << 30)).hasSize(1999);
            StreamKey stream = new StreamKey("s0", "s0");
            StreamEntries before = log.reader().streamPage(stream, 0, Long.MAX_VALUE, 1 << 30);
            assertThat(before.entries()).hasSize(100);
            assertThat(before.isLast()).isFalse();
            assertThat(
                            kindThrownBy(() ->
                                    log.reader().streamPage(stream, 100, Long.MAX_VALUE, 1 << 30)))
                    .isEqualTo(Kind.DAMAGED);
            // More than one batch of postings follows the damaged entry.
            assertThat(log.reader().stream(stream, 101, Direction.BACKWARD, Long.MAX_VALUE, 4_000))
                    .hasSize(1);
            Condition.IndexRange range = new Condition.IndexRange(index, index);
            assertThat(log.state().condition()).isEqualTo(new Condition.Damaged(List.of(range)));

            Entry other =
                    Entry.of(P, lost.position(), EntryKind.EPOCH_START, ByteBuffer.allocate(3));
            assertThat(log.repair(other)).isFalse();
            assertThat(log.repair(read(1))).isFalse();
            assertThat(log.repair(lost)).isTrue();
            assertThat(log.repair(lost)).isFalse();
            bucket.sync();
            assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
            assertThat(log.find("s0", TestEntries.id(1000))).isPresent();
            reopen();
            assertThat(log.reader().entries(1, 3000, 1 << 30)).hasSize(3000);
        }

        private Entry read(long index) {
            return log.reader().entries(index, index, 1).getFirst();
        }
    }

    @Nested
    class ASecondProcess {
        @Test
        void isRefused() {
            assertThat(kindThrownBy(() -> provider().create(context()))).isEqualTo(Kind.IN_USE);
            assertThat(kindThrownBy(() -> provider().verify(context()))).isEqualTo(Kind.IN_USE);
            append("s");
            bucket.sync();
        }
    }

    @Nested
    class Verification {
        @Test
        void countsEntriesAndEvents() {
            for (int i = 0; i < 40; i++) {
                TestEntries.append(log, P, 1, "s", 3);
            }
            bucket.open(Q);
            bucket.sync();
            storage.close();
            VerificationReport report = provider().verify(context());
            assertThat(report.problems()).isEmpty();
            assertThat(report.buckets()).isEqualTo(1);
            assertThat(report.partitions()).isEqualTo(2);
            assertThat(report.entries()).isEqualTo(40);
            assertThat(report.events()).isEqualTo(120);
        }

        @Test
        void isRefusedWithoutData() {
            storage.close();
            Path missing = data.resolve("missing");
            data = missing;
            assertThatThrownBy(() -> provider().verify(context()))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining(missing.toString());
            assertThat(missing).doesNotExist();
        }
    }
}
