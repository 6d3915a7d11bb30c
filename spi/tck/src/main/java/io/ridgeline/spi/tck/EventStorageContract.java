package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Tests the contract of [io.ridgeline.spi.storage.EventStorage] as far as it applies to every
/// storage. To test a plugin, extend this class, name the provider, and measure its space. If its
/// data survives the end of the process, extend [DurableStorageContract] instead.
public abstract non-sealed class EventStorageContract extends StorageErasureContract {

    /// For subclasses.
    protected EventStorageContract() {}

    /// {@return the space that the open storage uses, in bytes; only differences matter}
    ///
    /// @param bucket the only bucket of the storage
    protected abstract long usedBytes(Path dataFolder, LogBucket bucket) throws Exception;

    /// Interleaves the entries of two partitions. Q gets 40% of them, the share that a node gives
    /// away when three nodes become five.
    ///
    /// @return the entries of P
    List<Entry> fillBothPartitions() {
        PartitionLog other = bucket.open(Q);
        List<Entry> kept = new ArrayList<>();
        for (int i = 0; i < 2_000; i++) {
            // Odd ids, since their data is never all zeros.
            List<NewEvent> events =
                    List.of(TestEntries.event(TestEntries.id(2L * i + 1), "s", 1_000));
            if (i % 5 < 2) {
                other.append(TestEntries.next(other, Q, 1, "s", events));
            } else {
                kept.add(TestEntries.next(log, P, 1, "s", events));
                log.append(kept.getLast());
            }
            if (i % 100 == 99) {
                bucket.sync();
                confirmAll();
                other.confirm(other.state().last());
                maintain();
            }
        }
        return kept;
    }

    /// Waits until most of the space of Q is free. P must be readable all the time.
    void awaitFreedSpace(long bytesEmpty, long bytesFilled, List<Entry> kept) throws Exception {
        long bytesMax = bytesFilled - (bytesFilled - bytesEmpty) / 4;
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        long used;
        do {
            maintain();
            used = usedBytes(data, bucket);
            assertThat(TestEntries.bytes(all())).isEqualTo(TestEntries.bytes(kept));
        } while (used >= bytesMax && System.nanoTime() - deadline < 0);
        assertThat(used).as("bytes in use").isLessThan(bytesMax);
        assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
    }

    @Nested
    class Removal {
        @Test
        void endsAllQueriesOfTheOldReader() {
            append("s");
            bucket.sync();
            LogReader reader = log.reader();
            bucket.remove(P);
            assertThat(bucket.partitions()).isEmpty();
            log = bucket.open(P);
            append("s");
            List<ThrowingCallable> queries =
                    List.of(
                            () -> reader.entries(1, 1, 1),
                            () -> reader.storedEntries(1, 1, 1),
                            () -> reader.transactions(0, Direction.FORWARD, 1, 1),
                            () ->
                                    reader.stream(
                                            new StreamKey("s", "s"), 0, Direction.FORWARD, 1, 1),
                            () -> reader.event("s", TestEntries.id(0), 1),
                            () -> reader.event(TestEntries.id(0), 1));
            assertThat(queries).map(EventStorageContract::kindThrownBy).containsOnly(Kind.REMOVED);
        }

        @Test
        void letsThePartitionBeginAgain() {
            LogState empty = log.state();
            append("s");
            log.saveHardState(PROMISE);
            bucket.sync();
            confirmAll();
            maintain();
            bucket.remove(P);
            log = bucket.open(P);
            assertThat(log.state().storageId()).isNotEqualTo(empty.storageId());
            assertThat(log.state())
                    .usingRecursiveComparison()
                    .ignoringFields("storageId")
                    .isEqualTo(empty);
            assertThat(all()).isEmpty();
            assertThat(log.lastVersion(new StreamKey("s", "s"))).isEqualTo(-1);
            assertThat(log.find("s", TestEntries.id(0))).isEmpty();
        }

        @Test
        void andFormattingNeverShowAReaderPartsOfALog() throws Exception {
            LogReader reader = log.reader();
            FutureTask<Kind> reading =
                    new FutureTask<>(() ->
                            kindThrownBy(() -> {
                                while (true) {
                                    List<Entry> found =
                                            reader.entries(1, Long.MAX_VALUE, Integer.MAX_VALUE);
                                    for (int i = 0; i < found.size(); i++) {
                                        assertThat(found.get(i).position())
                                                .isEqualTo(
                                                        new LogPosition(
                                                                i + 1L, found.getFirst().epoch()));
                                    }
                                }
                            }));
            Thread.ofPlatform().daemon().start(reading);
            for (int epoch = 1; epoch <= 10; epoch++) {
                log.format();
                for (int i = 0; i < 300; i++) {
                    TestEntries.append(log, P, epoch, "s", 1);
                }
                bucket.sync();
                confirmAll();
                maintain();
                assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
            }
            bucket.remove(P);
            assertThat(reading.get(60, TimeUnit.SECONDS)).isEqualTo(Kind.REMOVED);
        }

        @Test
        void ofAnUnknownPartitionChangesNothing() {
            bucket.sync();
            bucket.remove(Q);
            assertThat(bucket.isDirty()).isFalse();
            assertThat(bucket.partitions()).containsExactly(P);
        }
    }

    @Nested
    class SpaceIsFreed {
        @Test
        void afterARemoval() throws Exception {
            check(() -> bucket.remove(Q));
        }

        @Test
        void afterFormatting() throws Exception {
            check(() -> bucket.open(Q).format());
        }

        private void check(Runnable drop) throws Exception {
            long empty = usedBytes(data, bucket);
            List<Entry> kept = fillBothPartitions();
            long filled = usedBytes(data, bucket);
            drop.run();
            bucket.sync();
            awaitFreedSpace(empty, filled, kept);
        }
    }

    @Nested
    class Limits {
        @Test
        void applyToEntriesAndValues() {
            append("s");
            Entry huge =
                    Entry.of(
                            P,
                            new LogPosition(2, 1),
                            EntryKind.EPOCH_START,
                            ByteBuffer.allocate(200 << 20));
            assertThat(kindThrownBy(() -> log.append(huge))).isEqualTo(Kind.TOO_LARGE);
            assertThat(kindThrownBy(() -> storage.write("big", ByteBuffer.allocate((1 << 20) + 1))))
                    .isEqualTo(Kind.TOO_LARGE);
            append("s");
            bucket.sync();
            assertThat(log.state().last().index()).isEqualTo(2);
        }

        @Test
        void leaveSpaceForClientsOnAnEmptyDisk() {
            assertThat(bucket.clientBytesFree()).isPositive();
        }
    }

    @Nested
    class UseAfterClose {
        @Test
        void isRefused() {
            append("s");
            bucket.sync();
            storage.close();
            storage.close();
            bucket.close();
            assertThat(kindThrownBy(() -> append("s"))).isEqualTo(Kind.CLOSED);
            assertThat(kindThrownBy(() -> log.truncateAfter(0))).isEqualTo(Kind.CLOSED);
            assertThat(kindThrownBy(() -> log.saveHardState(PROMISE))).isEqualTo(Kind.CLOSED);
            assertThat(kindThrownBy(log::format)).isEqualTo(Kind.CLOSED);
            assertThat(kindThrownBy(() -> bucket.remove(P))).isEqualTo(Kind.CLOSED);
            assertThat(kindThrownBy(bucket::sync)).isEqualTo(Kind.CLOSED);
            assertThat(kindThrownBy(() -> bucket.open(Q))).isEqualTo(Kind.CLOSED);
            assertThat(kindThrownBy(() -> storage.bucket(1))).isEqualTo(Kind.CLOSED);
            assertThat(kindThrownBy(() -> storage.read("x"))).isEqualTo(Kind.CLOSED);
            assertThat(kindThrownBy(() -> storage.write("x", ByteBuffer.allocate(1))))
                    .isEqualTo(Kind.CLOSED);
        }
    }

    @Nested
    class SmallValues {
        @Test
        void areReplaced() {
            assertThat(storage.read("slots")).isEmpty();
            storage.write("slots", ByteBuffer.wrap(new byte[] {1, 2, 3}));
            storage.write("slots", ByteBuffer.wrap(new byte[] {4, 5}));
            assertThat(storage.read("slots")).contains(ByteBuffer.wrap(new byte[] {4, 5}));
        }

        @Test
        void withInvalidNamesAreRefused() {
            for (String name : List.of("", "A", "a/b", "..", "a b")) {
                assertThatThrownBy(() -> storage.read(name))
                        .isInstanceOf(IllegalArgumentException.class);
                assertThatThrownBy(() -> storage.write(name, ByteBuffer.allocate(1)))
                        .isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    static Kind kindThrownBy(ThrowingCallable call) {
        StorageException thrown = catchThrowableOfType(StorageException.class, call);
        assertThat(thrown).isNotNull();
        return thrown.kind();
    }
}
