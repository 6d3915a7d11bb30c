package io.ridgeline.storage.file.index;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import io.ridgeline.storage.file.manifest.BucketFolder;
import io.ridgeline.storage.file.segment.Location;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class BucketIndexTest {
    private static final PartitionId PARTITION = new PartitionId(3);
    private static final StreamKey STREAM = new StreamKey("s", "s");
    private static final String FOLDER = "bucket-0";

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    private final PostingSorter sorter = new PostingSorter();

    private static Entry entry(int index) {
        return entry(index, TestEntries.id(index));
    }

    private static Entry entry(int index, UUID id) {
        Transaction transaction = Transaction.of("s", List.of(TestEntries.event(id, "s", 10)));
        transaction.assign(index - 1, new long[] {index - 1});
        return Entry.of(PARTITION, new LogPosition(index, 1), transaction);
    }

    private static long location(int index) {
        return Location.of(1, index * 1000);
    }

    /// Runs that contain only other times are skipped.
    @Test
    void findsIdsOfAnyAgeAndVersionInMergedRuns() throws IOException {
        UUID newest = new UUID(0x0190_0000_0009_7000L, 1);
        UUID oldest = new UUID(0x0190_0000_0001_7000L, 1);
        UUID middle = new UUID(0x0190_0000_0005_7000L, 1);
        UUID random = new UUID(0x0000_0000_0001_4000L, 1);
        List<UUID> ids = List.of(newest, oldest, random, middle);
        try (BucketIndex index =
                new BucketIndex(1, 0, 10, () -> Long.MAX_VALUE, new SpareTables())) {
            PartitionIndex log = index.newPartition(1);
            index.add(PARTITION, log);
            for (int i = 1; i <= ids.size(); i++) {
                Entry entry = entry(i, ids.get(i - 1));
                assertThat(log.searches().mayContainAny(entry.transaction())).isFalse();
                log.add(entry, location(i));
                log.setFlushLimit(i);
                flush(index, i);
            }
            assertThatAllAreFound(log, ids);
            try (SortedRunMerger merger =
                    new SortedRunMerger(
                            disk, FOLDER, 9, index.runs(), _ -> true, new RunFormat(true, false))) {

                while (merger.step()) {
                    // Merges the next rows.
                }
            }
            index.setRuns(List.of(SortedRun.open(disk, FOLDER, 9)));
            assertThatAllAreFound(log, ids);
        }
    }

    @Test
    void aMergeMayPauseOnlyUntilTheNextOneIsDue() throws IOException {
        try (BucketIndex index =
                        new BucketIndex(1, 0, 10, () -> Long.MAX_VALUE, new SpareTables());
                IndexCompactor compactor =
                        new IndexCompactor(
                                BucketFolder.open(disk, FOLDER, () -> 1),
                                index,
                                1_000,
                                () -> 1,
                                () -> 0,
                                List::of,
                                new SpareTables())) {
            PartitionIndex log = index.newPartition(1);
            index.add(PARTITION, log);
            List<Boolean> mayPause = new ArrayList<>();
            for (int run = 1; run <= 8; run++) {
                log.add(entry(run), location(run));
                log.setFlushLimit(run);
                assertThat(compactor.flush(1)).isTrue();
                if (run == 4) {
                    assertThat(compactor.merge()).as("the merge begins").isTrue();
                }
                mayPause.add(compactor.canMergeSlowly());
            }

            assertThat(mayPause)
                    .containsExactly(false, false, false, true, true, true, true, false);
        }
    }

    @Test
    void bloomFiltersHaveRoomForKeysInsteadOfRows() throws IOException {
        try (BucketIndex index =
                new BucketIndex(1, 0, 10, () -> Long.MAX_VALUE, new SpareTables())) {
            PartitionIndex log = index.newPartition(1);
            index.add(PARTITION, log);
            for (int i = 1; i <= 1_000; i++) {
                log.add(entry(i), location(i));
            }
            log.setFlushLimit(1_000);
            flush(index, 1);

            SortedRun run = index.runs().getFirst();
            assertThat(run.postings(PostingKind.IDS).keysMax()).isEqualTo(1_000);
            for (PostingKind kind : List.of(PostingKind.STREAMS, PostingKind.FILTERS)) {
                assertThat(run.postings(kind).rowCount()).isGreaterThanOrEqualTo(1_000);
                assertThat(run.postings(kind).keysMax()).isEqualTo(BloomFilter.keysIn(1));
            }
        }
    }

    private static void assertThatAllAreFound(PartitionIndex log, List<UUID> ids) {
        for (int i = 1; i <= ids.size(); i++) {
            UUID id = ids.get(i - 1);
            Postings found = log.searches().findEvent("s", id);
            assertThat(found.count()).isEqualTo(1);
            assertThat(found.index(0)).isEqualTo(i);
            assertThat(log.searches().mayContainAny(entry(9, id).transaction())).isTrue();
            assertThat(log.searches().mayBeInRuns("s", id)).isTrue();
            assertThat(log.searches().mayBeInRuns("other", id)).isFalse();
        }
        assertThat(log.searches().mayBeInRuns(STREAM)).isTrue();
        assertThat(log.searches().mayBeInRuns(new StreamKey("s", "new"))).isFalse();
    }

    private void flush(BucketIndex index, int number) throws IOException {
        IndexFlush flush = Objects.requireNonNull(index.beginFlush());
        flush.write(disk, FOLDER, number, sorter, new RunFormat(true, false));
        index.endFlush(flush, SortedRun.open(disk, FOLDER, number));
    }

    /// A flush reads its tables without the lock.
    @Test
    void aTruncationDuringAFlushChangesNothingThatTheFlushReads() throws IOException {
        try (BucketIndex index =
                new BucketIndex(1, 0, 10, () -> Long.MAX_VALUE, new SpareTables())) {
            PartitionIndex log = index.newPartition(1);
            index.add(PARTITION, log);
            log.add(entry(1), location(1));
            log.add(entry(2), location(2));
            log.setFlushLimit(1);
            MemTable flushed = index.memTable();
            IndexFlush flush = Objects.requireNonNull(index.beginFlush());

            log.truncateAfter(1);

            assertThat(flushed.idCount()).isEqualTo(2);
            flush.write(disk, FOLDER, 1, sorter, new RunFormat(true, false));
            index.endFlush(flush, SortedRun.open(disk, FOLDER, 1));
            assertThatAllAreFound(log, List.of(TestEntries.id(1)));
            assertThat(log.searches().findEvent("s", TestEntries.id(2)).count()).isZero();
        }
    }

    /// The flush runs in the background, while the owner of the bucket repairs an entry.
    @Test
    void eachEntryIsFoundOnceAfterARepairDuringAFlush() throws IOException {
        try (BucketIndex index =
                new BucketIndex(1, 0, 10, () -> Long.MAX_VALUE, new SpareTables())) {
            PartitionIndex log = index.newPartition(1);
            index.add(PARTITION, log);
            log.add(entry(1), location(1));
            log.addMissing(2, 1);
            log.add(entry(3), location(3));
            log.setFlushLimit(3);
            IndexFlush flush = Objects.requireNonNull(index.beginFlush());
            assertThat(log.replace(entry(2), location(4))).isTrue();
            flush.write(disk, FOLDER, 1, sorter, new RunFormat(true, false));
            index.endFlush(flush, SortedRun.open(disk, FOLDER, 1));

            assertThat(log.firstIndexInMemory()).isEqualTo(2);
            for (int i = 1; i <= 3; i++) {
                Postings found = log.searches().findEvent("s", TestEntries.id(i));
                assertThat(found.count()).isEqualTo(1);
                assertThat(found.index(0)).isEqualTo(i);
            }
            Postings stream = log.searches().findStream(STREAM, -1, Direction.FORWARD, 10);
            assertThat(stream.count()).isEqualTo(3);
        }
    }
}
