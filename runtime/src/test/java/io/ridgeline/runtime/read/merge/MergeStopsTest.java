package io.ridgeline.runtime.read.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.log.FakeReplica;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MergeStopsTest {
    private static final Map<PartitionId, Long> STOP = Map.of(new PartitionId(0), 7L);

    private final MergeStops stops = new MergeStops();

    @Test
    void aStopServesOneReaderThatContinuesAtItOrJustBefore() {
        stops.add(100, STOP);
        stops.add(200, STOP);

        assertThat(stops.take(101)).isEmpty();
        assertThat(stops.take(100)).isEqualTo(STOP);
        assertThat(stops.take(100)).isEmpty();
        assertThat(stops.take(199)).isEqualTo(STOP);
    }

    @Test
    void theOldestStopsMakeRoom() {
        for (int i = 0; i <= MergeStops.SEQUENCES_MAX; i++) {
            stops.add(10L * i, STOP);
            stops.add(10L * i, STOP);
        }

        assertThat(stops.take(0)).isEmpty();
        assertThat(stops.take(10)).isEqualTo(STOP);
    }

    @Test
    void noHintChangesTheResultOfASearch() {
        FakeReplica replica = new FakeReplica();
        long last = FakeReplica.EVENTS - 1;
        for (long hint = -1; hint <= last + 2; hint++) {
            for (long sequence = 0; sequence <= last; sequence++) {
                PartitionSource source = sourceOf(replica);
                source.hint(hint);

                assertThat(
                                source.lastUpTo(
                                        FakeReplica.event(sequence).ordinal(),
                                        last,
                                        source.extent()))
                        .as("hint %d", hint)
                        .isEqualTo(sequence);
            }
        }
    }

    private static PartitionSource sourceOf(FakeReplica replica) {
        return new PartitionSource(PartitionCursor.after(replica.partition, null, -1)) {
            @Override
            protected ReadIndex.UpTo end() {
                return ReadIndex.UpTo.of(replica.partition.published());
            }

            @Override
            public boolean accept(Transaction transaction, Events event) {
                throw new AssertionError("a search delivers no event");
            }
        };
    }
}
