package io.ridgeline.spi.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ErasedEntriesTest {
    private static final PartitionId P = new PartitionId(1);

    /// {@return an entry at index 1 with one event for each text, from sequence 0 on}
    private static Entry events(String... texts) {
        List<NewEvent> events = new ArrayList<>();
        for (String text : texts) {
            List<Tag> tags = text.isEmpty() ? List.of() : List.of(new Tag("a", text));
            events.add(
                    new NewEvent(
                            new UUID(0, events.size()),
                            "s",
                            "T",
                            "",
                            0,
                            0,
                            tags,
                            StandardCharsets.UTF_8.encode(text),
                            StandardCharsets.UTF_8.encode(text.repeat(20))));
        }
        return Entry.of(P, new LogPosition(1, 1), Transaction.of("k", events));
    }

    private static Entry locks(long index) {
        return Entry.of(P, new LogPosition(index, 1), EntryKind.LOCKS, ByteBuffer.allocate(9));
    }

    /// {@return an erasure whose own sequence is its index}
    private static Entry erasure(long index, long lastIndex, long... sequences) {
        SortedMap<Long, UUID> events = new TreeMap<>();
        Arrays.stream(sequences).forEach(sequence -> events.put(sequence, new UUID(0, sequence)));
        Transaction transaction =
                new Erasure(0, 0, lastIndex, events).toTransaction(new UUID(1, index), 0);
        transaction.assign(index, new long[1]);
        return Entry.of(P, new LogPosition(index, 1), transaction);
    }

    private static ErasedEntries erasing(long... sequences) {
        return ErasedEntries.NONE.plus(List.of(erasure(10, 5, sequences)));
    }

    @Test
    void anErasureIsATrimThatDeletesNothing() {
        Entry entry = Entry.decode(erasure(10, 5, 3, 300).encoded());
        assertThat(entry.kind()).isEqualTo(EntryKind.TRIM);
        assertThat(Trim.firstVersion(entry.transaction())).isZero();
        assertThat(Erasure.of(entry.transaction()))
                .isEqualTo(
                        new Erasure(
                                0,
                                0,
                                5,
                                new TreeMap<>(Map.of(3L, new UUID(0, 3), 300L, new UUID(0, 300)))));
    }

    @Test
    void aTrimIsNoErasureAndAnErasureHasALimit() {
        Transaction trim = new Trim(new StreamKey("k", "s"), 1, 0).toTransaction(new UUID(0, 1), 0);
        assertThatThrownBy(() -> Erasure.of(trim)).isInstanceOf(MalformedDataException.class);
        assertThatThrownBy(() ->
                        erasure(1, 0, LongStream.rangeClosed(0, Erasure.EVENTS_MAX).toArray()))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anEventBelongsToTheFirstErasureAfterItThatNamesIt() {
        ErasedEntries erased = erasing(2, 6, 11).plus(List.of(erasure(20, 99, 1, 6, 7)));
        assertThat(erased.sequencesAfter(0)).containsExactly(1, 2, 6, 7);
        assertThat(erased.sequencesAfter(10)).containsExactly(1, 7);
        assertThat(erased.lastIndex()).isEqualTo(20);
        assertThat(erased.lastLocksIndex()).isEqualTo(20);
    }

    @Test
    void anErasedEntryDoesNotDependOnItsContentOrOnAPurge() {
        Entry expected = erasing(0).apply(events("one", "kept"));
        assertThat(
                        erasing(0)
                                .apply(events("another", "kept").purge(event -> event.place() == 0))
                                .encoded())
                .isEqualTo(expected.encoded());
        assertThat(expected.originalChecksum()).isZero();
        assertThat(expected.transaction().sameContent(events("third", "kept").transaction()))
                .isTrue();
        assertThat(expected.transaction().sameContent(events("one", "changed").transaction()))
                .isFalse();
        assertThat(erasing(0).replacement(expected)).isEmpty();
    }

    @Test
    void readersSeeAnEmptyEventAsErasedButItsEntryIsNotReplaced() {
        assertThat(erasing(0).apply(events("")).transaction().firstEvent().isErased()).isTrue();
        assertThat(erasing(0).replacement(events(""))).isEmpty();
    }

    @Test
    void locksAreEmptiedUpToTheLastIndex() {
        assertThat(erasing().replacement(locks(5)).map(Entry::lengthBytes))
                .contains(Entry.HEADER_BYTES);
        assertThat(erasing().replacement(locks(6))).isEmpty();
    }

    @Test
    void paddingIsStoredButNeverSeen() {
        Entry erased = erasing(0).apply(events("one"));
        Entry padded = Entry.decode(erased.paddedTo(erased.lengthBytes() + 7).encoded());
        assertThat(padded.lengthBytes()).isEqualTo(erased.lengthBytes() + 7);
        assertThat(ErasedEntries.NONE.apply(padded).encoded()).isEqualTo(erased.encoded());
        assertThatThrownBy(() -> erased.paddedTo(erased.lengthBytes() - 1))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> events("one").paddedTo(1_000))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anEmptiedEntryHasNoContentLeft() {
        Entry emptied = ErasedEntries.emptied(events("one", "two")).orElseThrow();
        assertThat(emptied.encoded()).isEqualTo(erasing(0, 1).apply(events("x", "y")).encoded());
        assertThat(ErasedEntries.emptied(emptied)).isEmpty();
        assertThat(ErasedEntries.emptied(locks(1)).map(Entry::lengthBytes))
                .contains(Entry.HEADER_BYTES);
        assertThat(ErasedEntries.emptied(erasure(10, 5, 1))).isEmpty();
    }
}
