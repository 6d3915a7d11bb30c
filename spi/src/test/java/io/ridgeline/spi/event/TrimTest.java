package io.ridgeline.spi.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TrimTest {
    private static Entry entry(Transaction transaction) {
        return Entry.of(new PartitionId(1), new LogPosition(5, 2), transaction);
    }

    private static Entry twoEvents(int dataBytes) {
        return entry(
                Transaction.of(
                        "k",
                        IntStream.range(0, 2)
                                .mapToObj(i ->
                                        new NewEvent(
                                                new UUID(0, i),
                                                "s",
                                                "T",
                                                "",
                                                0,
                                                0,
                                                List.of(new Tag("a", "b")),
                                                ByteBuffer.allocate(1),
                                                ByteBuffer.allocate(dataBytes)))
                                .toList()));
    }

    @Test
    void anEntryKeepsRequestAndResultAndIsNeverPurged() {
        Trim trim = new Trim(new StreamKey("k", "s"), 9, 3);
        Transaction transaction = trim.toTransaction(new UUID(1, 2), 7);
        Trim.assign(transaction, 4);
        Entry decoded = Entry.decode(entry(transaction).encoded());
        assertThat(decoded.kind()).isEqualTo(EntryKind.TRIM);
        assertThat(Trim.of(decoded.transaction())).isEqualTo(trim);
        assertThat(Trim.firstVersion(decoded.transaction())).isEqualTo(4);
        assertThat(decoded.purge(_ -> true)).isSameAs(decoded);
    }

    @Test
    void otherTransactionsAreNoTrims() {
        assertThatThrownBy(() -> Trim.of(twoEvents(8).transaction()))
                .isInstanceOf(MalformedDataException.class);
    }

    @Test
    void aPurgeKeepsTheIdentityOfEntryAndEvents() {
        Entry full = twoEvents(200);
        Entry purged = Entry.decode(full.purge(event -> event.place() == 0).encoded());
        assertThat(purged.isPurged()).isTrue();
        assertThat(purged.originalChecksum()).isEqualTo(full.checksum());
        assertThat(purged.transaction().sameContent(full.transaction())).isTrue();
        assertThat(full.purge(_ -> true).transaction().sameContent(twoEvents(201).transaction()))
                .isFalse();
        Events events = purged.transaction().events();
        for (int dataBytes : new int[] {0, 200}) {
            assertThat(events.next()).isTrue();
            assertThat(events.dataLength()).isEqualTo(dataBytes);
            assertThat(events.isPurged()).isEqualTo(dataBytes == 0);
        }
    }

    @Test
    void purgingInStepsGivesTheSameBytes() {
        Entry full = twoEvents(200);
        assertThat(full.purge(event -> event.place() == 1).purge(_ -> true).encoded())
                .isEqualTo(full.purge(_ -> true).encoded());
    }

    @Test
    void eventsThatAreSmallerThanADigestStay() {
        Entry small = twoEvents(1);
        assertThat(small.purge(_ -> true)).isSameAs(small);
    }
}
