package io.ridgeline.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.tck.TestEntries;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The versions that a reader keeps of an entry with many streams are never stale.
class WideEntryTest {
    private static final StreamKey STREAM = new StreamKey("k", "s0");
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    private final PartitionLog log = new TestStore().start().log();
    private long ids;

    private void append(int streams, int eventsEach) {
        List<NewEvent> events =
                IntStream.range(0, streams * eventsEach)
                        .mapToObj(i ->
                                new NewEvent(
                                        new UUID(9, ids++),
                                        "s" + i % streams,
                                        "T",
                                        "",
                                        0,
                                        0,
                                        List.of(),
                                        EMPTY,
                                        EMPTY))
                        .toList();
        log.append(TestEntries.next(log, new PartitionId(0), 1, "k", events));
    }

    private List<Long> indexesFrom(long version) {
        return log.reader().stream(STREAM, version, Direction.FORWARD, Long.MAX_VALUE, 1).stream()
                .map(Entry::index)
                .toList();
    }

    @Test
    void laterEntriesAndTheMiddleOfTheEntryAreFound() {
        append(40, 2);
        assertThat(List.of(indexesFrom(2), indexesFrom(2), indexesFrom(1)))
                .containsExactly(List.of(), List.of(), List.of(1L));

        append(1, 1);

        assertThat(indexesFrom(2)).containsExactly(2L);
        assertThat(log.lastVersion(STREAM)).isEqualTo(2);
    }

    @Test
    void anEntryThatReplacesItIsRead() {
        append(40, 1);
        assertThat(indexesFrom(1)).isEmpty();

        log.truncateAfter(0);
        append(1, 2);

        assertThat(indexesFrom(1)).containsExactly(1L);
    }
}
