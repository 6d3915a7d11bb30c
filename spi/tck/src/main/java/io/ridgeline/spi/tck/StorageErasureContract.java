package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/// The part of [EventStorageContract] about erasures. A storage that [cannot
/// erase][LogBucket#canErase] must still accept erased entries, and must not claim to have
/// destroyed anything.
public abstract sealed class StorageErasureContract extends StorageSearchContract
        permits EventStorageContract {
    static final String SECRET = "Erika-Mustermann";

    ErasedEntries erased = ErasedEntries.NONE;

    StorageErasureContract() {}

    /// {@return an entry with one event for each text, which can be appended next}
    Entry nextWithTexts(String... texts) {
        long sequence = log.state().nextSequence();
        List<NewEvent> events =
                IntStream.range(0, texts.length)
                        .mapToObj(i ->
                                TestEntries.eventWithText(
                                        TestEntries.id(sequence + i), "s", texts[i]))
                        .toList();
        return TestEntries.next(log, P, epoch(), KEY, events);
    }

    Entry appendTexts(String... texts) {
        Entry entry = nextWithTexts(texts);
        log.append(entry);
        return entry;
    }

    private long epoch() {
        return Math.max(1, log.state().last().epoch());
    }

    /// Appends and confirms an erasure, but does not tell the storage to destroy its content.
    void appendErasure(long... sequences) {
        Entry erasure = TestEntries.erasure(log, P, epoch(), sequences);
        log.append(erasure);
        bucket.sync();
        confirmAll();
        erased = erased.plus(List.of(erasure));
    }

    /// Lets the storage destroy the content of all erasures, if it can.
    void destroy() {
        log.erase(erased);
        if (bucket.canErase()) {
            maintainUntil(() -> log.erasedIndex() == erased.lastIndex());
        } else {
            maintain();
            assertThat(log.erasedIndex()).isZero();
        }
    }

    void maintainUntil(BooleanSupplier isDone) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!isDone.getAsBoolean()) {
            assertThat(System.nanoTime() - deadline).as("time for background work").isNegative();
            maintain();
            LockSupport.parkNanos(2_000_000);
        }
    }

    /// Asserts that the log begins with some entries, and that no erased content is left in it.
    void assertErased(List<Entry> written) {
        List<Entry> found = all();
        assertThat(TestEntries.bytes(found.stream().map(erased::apply).toList()))
                .startsWith(
                        written.stream()
                                .map(erased::apply)
                                .map(Entry::encoded)
                                .toArray(ByteBuffer[]::new));
        if (bucket.canErase()) {
            assertThat(found).allMatch(entry -> erased.replacement(entry).isEmpty());
        }
        assertThat(log.state().condition()).isEqualTo(new Condition.Clean());
    }

    /// {@return what another replica sends of the next entry, once it has erased some of its
    /// events}
    Entry erasedCopy(Entry next, long... sequences) {
        SortedMap<Long, UUID> events = new TreeMap<>();
        Arrays.stream(sequences)
                .forEach(sequence -> events.put(sequence, TestEntries.id(sequence)));
        Transaction erasure =
                new Erasure(0, 0, next.index(), events).toTransaction(new UUID(1, 1), 0);
        erasure.assign(1 << 20, new long[1]);
        return ErasedEntries.NONE
                .plus(List.of(Entry.of(P, new LogPosition(1 << 20, 1), erasure)))
                .apply(next);
    }

    Entry nextLocks(String payload) {
        return Entry.of(
                P,
                new LogPosition(log.state().last().index() + 1, epoch()),
                EntryKind.LOCKS,
                StandardCharsets.UTF_8.encode(payload));
    }

    @Nested
    class Erasures {
        @Test
        void removeOnlyTheContentOfTheirEvents() {
            List<Entry> written = new ArrayList<>();
            for (int i = 0; i < 300; i++) {
                written.add(appendTexts("a", i % 100 == 99 ? SECRET : "b"));
                if (i == 200) {
                    persist();
                }
            }
            appendErasure(199, 399, 599);
            destroy();
            assertErased(written);
            persist();
            assertErased(written);
            assertThat(log.find(KEY, TestEntries.id(399))).isPresent();
            assertThat(log.lastVersion(new StreamKey(KEY, "s"))).isEqualTo(599);
            assertThat(search(List.of(), List.of(new Tag("person", "a")), -1).sequences())
                    .hasSize(300);
            assertThat(search(List.of(), List.of(new Tag("person", SECRET)), -1).sequences())
                    .hasSize(bucket.canErase() ? 0 : 3);
        }

        @Test
        void coverEventsOfAnySizeAndPurgedOnes() {
            List<Entry> written = new ArrayList<>();
            for (int bytes = 0; bytes < 70; bytes++) {
                NewEvent event =
                        TestEntries.event(TestEntries.id(bytes), "s", "T", List.of(), bytes);
                Entry entry = TestEntries.next(log, P, 1, KEY, List.of(event));
                written.add(bytes < 60 ? entry : entry.purge(_ -> true));
                log.append(written.getLast());
            }
            appendErasure(LongStream.range(0, 70).toArray());
            destroy();
            persist();
            assertErased(written);
        }

        @Test
        void emptyEarlierLocksOnly() {
            List<Entry> written = new ArrayList<>();
            for (String payload : List.of("x", SECRET.repeat(9), SECRET)) {
                written.add(nextLocks(payload));
                log.append(written.getLast());
            }
            appendErasure();
            Entry later = nextLocks("later");
            log.append(later);
            bucket.sync();
            destroy();
            assertErased(written);
            assertThat(log.lastLocks().map(Entry::encoded)).contains(later.encoded());
        }

        @Test
        void mayArriveAfterTheEntriesThatTheyHaveErased() {
            List<Entry> written = new ArrayList<>();
            written.add(erasedCopy(nextLocks(SECRET)));
            log.append(written.getLast());
            written.add(erasedCopy(nextWithTexts(SECRET, "a"), 0));
            log.append(written.getLast());
            persist();
            assertThat(TestEntries.bytes(all())).isEqualTo(TestEntries.bytes(written));
            appendErasure(0);
            destroy();
            assertErased(written);
        }

        @Test
        void endWithTheirLog() {
            appendTexts(SECRET);
            appendErasure(0);
            destroy();
            log.format();
            assertThat(log.erasedIndex()).isZero();
            Entry kept = appendTexts("a");
            persist();
            maintainUntil(() -> bucket.eraseRemoved() == bucket.canErase());
            assertThat(log.erasedIndex()).isZero();
            assertThat(TestEntries.bytes(all())).containsExactly(kept.encoded());
        }
    }
}
