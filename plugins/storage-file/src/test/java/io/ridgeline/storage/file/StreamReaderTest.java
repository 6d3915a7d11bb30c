package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.tck.TestEntries;
import io.ridgeline.storage.file.disk.PageCacheMisses;
import io.ridgeline.storage.file.index.BucketIndex;
import io.ridgeline.storage.file.index.EntryLocations;
import io.ridgeline.storage.file.index.PartitionIndex;
import io.ridgeline.storage.file.index.SpareTables;
import io.ridgeline.storage.file.segment.Location;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Reads a stream whose entries lie far apart, while every read waits for the disk.
class StreamReaderTest {
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final StreamKey STREAM = new StreamKey("s0", "s0");
    private static final int STREAMS = 20;
    private static final int VERSIONS = 100;

    private final SplittableRandom random = new SplittableRandom(1);
    private final BucketIndex bucket =
            new BucketIndex(1, 0, 10, () -> Long.MAX_VALUE, new SpareTables());
    private final PartitionIndex index = bucket.newPartition(1);
    private final List<Entry> log = new ArrayList<>();
    private long damagedIndex;

    @BeforeEach
    void fill() {
        bucket.add(PARTITION, index);
        for (int i = 0; i < STREAMS * VERSIONS; i++) {
            String stream = "s" + i % STREAMS;
            int bytes = random.nextInt(20) == 0 ? 20_000 : 100;
            Transaction transaction =
                    Transaction.of(
                            stream, List.of(TestEntries.event(TestEntries.id(i), stream, bytes)));
            transaction.assign(i, new long[] {i / STREAMS});
            log.add(Entry.of(PARTITION, new LogPosition(i + 1, 1), transaction));
            index.add(log.getLast(), Location.of(1, i * 30_000));
        }
    }

    @AfterEach
    void close() {
        bucket.close();
    }

    private List<Entry> readFromDisk(EntryLocations locations) {
        PageCacheMisses.onMiss();
        List<Entry> found = new ArrayList<>();
        for (int i = 0; i < locations.count() && locations.index(i) != damagedIndex; i++) {
            found.add(log.get((int) locations.index(i) - 1));
        }
        if (found.isEmpty() && locations.count() > 0) {
            throw new StorageException(StorageException.Kind.DAMAGED, "entry " + damagedIndex);
        }
        return found;
    }

    private static Object outcome(Supplier<Object> read) {
        try {
            return read.get();
        } catch (StorageException e) {
            return e.kind();
        }
    }

    @Test
    void pagesAreTheSameAsWithSerialReads() {
        StreamReader serial = new StreamReader(index, this::readFromDisk, () -> false);
        StreamReader parallel = new StreamReader(index, this::readFromDisk, () -> true);
        for (int round = 0; round < 500; round++) {
            long version = random.nextInt(VERSIONS);
            long lastIndex = random.nextInt(2 * log.size());
            int bytesMax = 1 << random.nextInt(10, 20);
            damagedIndex = 1 + (long) STREAMS * random.nextInt(2 * VERSIONS);
            List<Function<StreamReader, Object>> reads =
                    List.of(
                            reader -> reader.readForward(STREAM, version, lastIndex, bytesMax),
                            reader -> reader.readBackward(STREAM, version, lastIndex, bytesMax));
            for (Function<StreamReader, Object> read : reads) {
                assertThat(outcome(() -> read.apply(parallel)))
                        .as("round %d", round)
                        .isEqualTo(outcome(() -> read.apply(serial)));
            }
        }
    }

    @Test
    void afterTheFirstEntrySeveralAreRequestedTogether() {
        AtomicInteger begun = new AtomicInteger();
        CompletableFuture<Boolean> together =
                new CompletableFuture<Boolean>().completeOnTimeout(false, 1, TimeUnit.MINUTES);
        StreamReader reader =
                new StreamReader(
                        index,
                        locations -> {
                            int number = begun.incrementAndGet();
                            if (number == 4) {
                                together.complete(true);
                            } else if (number > 1) {
                                together.join();
                            }
                            return readFromDisk(locations);
                        },
                        () -> true);

        assertThat(reader.readForward(STREAM, 0, Long.MAX_VALUE, 1 << 20).entries())
                .hasSize(VERSIONS);
        assertThat(together).isCompletedWithValue(true);
    }
}
