package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// Tests the methods for the owner of a bucket: order, durability, truncation, hard states,
/// watermarks and storage ids.
public abstract sealed class StorageLogContract extends StorageFixture permits StorageReadContract {
    static final HardState PROMISE = new HardState(9, new Incarnation(new NodeId("b"), 77), 2);

    StorageLogContract() {}

    @Nested
    class AnEmptyLog {
        @Test
        void hasAnInitialState() {
            assertThat(log.state().last()).isEqualTo(LogPosition.NONE);
            assertThat(log.state().durable()).isEqualTo(LogPosition.NONE);
            assertThat(log.state().watermark()).isEqualTo(LogPosition.NONE);
            assertThat(log.state().nextSequence()).isZero();
            assertThat(log.state().hardState()).isEqualTo(HardState.initial(SELF));
            assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
            assertThat(all()).isEmpty();
            assertThat(log.epochAt(0)).isZero();
            assertThat(log.epochAt(1)).isEqualTo(-1);
            assertThat(log.configuration(Long.MAX_VALUE)).isEmpty();
            assertThat(log.lastVersion(new StreamKey("s", "s"))).isEqualTo(-1);
            assertThat(log.find("s", TestEntries.id(1))).isEmpty();
        }

        @Test
        void isAlwaysTheSameObject() {
            assertThat(bucket.open(P)).isSameAs(log);
            assertThat(storage.bucket(0)).isSameAs(bucket);
        }
    }

    @Nested
    class Order {
        @Test
        void isThatOfTheAppends() {
            List<Entry> appended = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                appended.add(append("s" + i % 7));
            }
            assertThat(TestEntries.bytes(all())).isEqualTo(TestEntries.bytes(appended));
            assertThat(log.state().last()).isEqualTo(new LogPosition(50, 1));
            assertThat(log.state().nextSequence()).isEqualTo(50);
        }

        @Test
        void isEnforced() {
            append("s");
            Entry third =
                    Entry.of(
                            P,
                            new LogPosition(3, 1),
                            EntryKind.EPOCH_START,
                            ByteBuffer.allocate(1));
            assertThatExceptionOfType(IllegalArgumentException.class)
                    .isThrownBy(() -> log.append(third));
            Entry other =
                    Entry.of(
                            Q,
                            new LogPosition(2, 1),
                            EntryKind.EPOCH_START,
                            ByteBuffer.allocate(1));
            assertThatExceptionOfType(IllegalArgumentException.class)
                    .isThrownBy(() -> log.append(other));
            TestEntries.append(log, P, 5, EntryKind.EPOCH_START, "five");
            Entry lowerEpoch =
                    Entry.of(
                            P,
                            new LogPosition(3, 4),
                            EntryKind.EPOCH_START,
                            ByteBuffer.allocate(1));
            assertThatExceptionOfType(IllegalArgumentException.class)
                    .isThrownBy(() -> log.append(lowerEpoch));
            assertThat(log.state().last()).isEqualTo(new LogPosition(2, 5));
        }
    }

    @Nested
    class Durability {
        @Test
        void isReportedOnlyAfterSync() {
            append("s");
            assertThat(bucket.isDirty()).isTrue();
            assertThat(log.state().durable()).isEqualTo(LogPosition.NONE);
            bucket.sync();
            assertThat(bucket.isDirty()).isFalse();
            assertThat(log.state().durable()).isEqualTo(new LogPosition(1, 1));
        }

        @Test
        void includesTheChangesAfterTheSyncHasBegun() {
            append("s");
            CompletableFuture<Void> step =
                    CompletableFuture.runAsync(bucket.beginSync().orElse(() -> {}));
            assertThat(log.state().durable()).isEqualTo(LogPosition.NONE);
            assertThat(log.lastVersion(new StreamKey("s", "s"))).isZero();
            append("s");
            step.join();
            bucket.sync();
            assertThat(bucket.isDirty()).isFalse();
            assertThat(log.state().durable()).isEqualTo(new LogPosition(2, 1));
            assertThat(all()).hasSize(2);
        }
    }

    @Nested
    class AnAnnouncedLookup {
        private static final StreamKey KNOWN = new StreamKey("s", "s");

        @Test
        void givesTheSameAnswerAsAnyOther() {
            append("s");
            append("s");
            confirmAll();
            log.prefetch(transaction("s", 1, 2));
            log.prefetch(transaction("other", 3));
            assertThat(log.find("s", TestEntries.id(1))).isPresent();
            assertThat(log.find("s", TestEntries.id(2))).isEmpty();
            assertThat(log.find("other", TestEntries.id(3))).isEmpty();
            assertThat(log.lastVersion(KNOWN)).isEqualTo(1);
            assertThat(log.lastVersion(new StreamKey("other", "other"))).isEqualTo(-1);
        }

        /// What the storage has fetched in advance is outdated after the next append.
        @Test
        void seesLaterAppends() {
            append("s");
            confirmAll();
            log.prefetch(transaction("s", 1));
            assertThat(log.find("s", TestEntries.id(1))).isEmpty();
            append("s");
            assertThat(log.find("s", TestEntries.id(1))).isPresent();
            assertThat(log.lastVersion(KNOWN)).isEqualTo(1);
            confirmAll();
            assertThat(log.find("s", TestEntries.id(1))).isPresent();
            assertThat(log.lastVersion(KNOWN)).isEqualTo(1);
        }

        /// A storage may keep versions, and ranges of unused ids, from one lookup to the next.
        @Test
        void agreesWithTheLogThroughAppendsTruncationsAndFormats() {
            SplittableRandom random = new SplittableRandom(1);
            List<Entry> expected = new ArrayList<>();
            for (int step = 0; step < 400; step++) {
                String stream = "s" + random.nextInt(5);
                // Mostly rising, with repeats, and some in the upper half of the unsigned range.
                UUID id = new UUID(random.nextInt(10) == 0 ? -7 : 7, step - random.nextInt(12));
                List<NewEvent> events = List.of(TestEntries.event(id, stream, 1));
                List<UUID> ids =
                        expected.stream()
                                .map(entry -> entry.transaction().firstEvent())
                                .map(Events::id)
                                .toList();
                long count =
                        expected.stream()
                                .filter(it -> it.transaction().firstEvent().stream().equals(stream))
                                .count();
                log.prefetch(Transaction.of("k", events));
                assertThat(log.find("k", id).isPresent()).isEqualTo(ids.contains(id));
                assertThat(log.lastVersion(new StreamKey("k", stream))).isEqualTo(count - 1);
                if (!ids.contains(id)) {
                    expected.add(TestEntries.next(log, P, 1, "k", events));
                    log.append(expected.getLast());
                }
                if (step == 200) {
                    log.format();
                    expected.clear();
                } else if (random.nextInt(3) == 0) {
                    confirmAll();
                } else if (random.nextInt(8) == 0) {
                    bucket.sync();
                    int kept = (int) log.state().watermark().index();
                    log.truncateAfter(kept);
                    expected.subList(kept, expected.size()).clear();
                }
            }
        }

        private void confirmAll() {
            bucket.sync();
            log.confirm(log.state().last());
            while (bucket.maintain()) {
                // The storage may index confirmed entries in the background.
            }
        }

        private Transaction transaction(String stream, int... ids) {
            List<NewEvent> events = new ArrayList<>();
            for (int id : ids) {
                events.add(TestEntries.event(TestEntries.id(id), stream, 1));
            }
            return Transaction.of(stream, events);
        }
    }

    @Nested
    class Truncation {
        @Test
        void removesEntriesAlsoFromTheIndex() {
            for (int i = 0; i < 10; i++) {
                append("s" + i % 2);
            }
            bucket.sync();
            log.truncateAfter(6);
            assertThat(log.state().last()).isEqualTo(new LogPosition(6, 1));
            assertThat(log.state().durable()).isEqualTo(new LogPosition(6, 1));
            assertThat(log.state().nextSequence()).isEqualTo(6);
            assertThat(all()).hasSize(6);
            assertThat(log.find("s0", TestEntries.id(6))).isEmpty();
            assertThat(log.find("s1", TestEntries.id(5))).isPresent();
            assertThat(log.lastVersion(new StreamKey("s0", "s0"))).isEqualTo(2);
            assertThat(log.epochAt(7)).isEqualTo(-1);
        }

        @Test
        void allowsOtherEntriesAtTheSameIndexes() {
            append("s");
            append("s");
            bucket.sync();
            log.truncateAfter(1);
            Entry other = TestEntries.append(log, P, 2, "other", 3);
            bucket.sync();
            assertThat(TestEntries.bytes(log.reader().entries(2, 2, 1)))
                    .containsExactly(other.encoded());
            assertThat(log.epochAt(2)).isEqualTo(2);
            assertThat(log.lastVersion(new StreamKey("s", "s"))).isZero();
        }

        @Test
        void isRefusedBelowTheWatermark() {
            for (int i = 0; i < 5; i++) {
                append("s");
            }
            bucket.sync();
            log.confirm(new LogPosition(3, 1));
            assertThatExceptionOfType(IllegalArgumentException.class)
                    .isThrownBy(() -> log.truncateAfter(2));
            log.truncateAfter(3);
            assertThat(log.state().last()).isEqualTo(new LogPosition(3, 1));
        }

        @Test
        void afterTheLastEntryHasNoEffect() {
            append("s");
            log.truncateAfter(1);
            log.truncateAfter(9);
            assertThat(log.state().last()).isEqualTo(new LogPosition(1, 1));
        }
    }

    @Nested
    class HardStates {
        @Test
        void areReplaced() {
            log.saveHardState(PROMISE);
            assertThat(log.state().hardState()).isEqualTo(PROMISE);
            assertThat(bucket.isDirty()).isTrue();
            bucket.sync();
            assertThat(log.state().hardState()).isEqualTo(PROMISE);
        }
    }

    @Nested
    class Watermarks {
        @Test
        void mustNameAnEntryOfTheLog() {
            append("s");
            assertThatThrownBy(() -> log.confirm(new LogPosition(1, 2)))
                    .isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> log.confirm(new LogPosition(2, 1)))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Nested
    class Formatting {
        @Test
        void removesEverything() {
            append("s");
            log.saveHardState(PROMISE);
            bucket.sync();
            confirmAll();
            UUID before = log.state().storageId();
            log.format();
            assertThat(log.state().storageId()).isNotEqualTo(before);
            assertThat(log.state().last()).isEqualTo(LogPosition.NONE);
            assertThat(log.state().hardState()).isEqualTo(HardState.initial(SELF));
            assertThat(log.find("s", TestEntries.id(0))).isEmpty();
            assertThat(log.lastVersion(new StreamKey("s", "s"))).isEqualTo(-1);
            Entry first = append("s");
            bucket.sync();
            assertThat(TestEntries.bytes(all())).containsExactly(first.encoded());
        }
    }
}
