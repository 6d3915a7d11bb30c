package io.ridgeline.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.LostConfigurations;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class LostConfigurationsTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final PartitionId ONE = new PartitionId(0);
    private static final PartitionId OTHER = new PartitionId(1);
    private static final long BEGUN_AT = Ordinals.TIME_MIN + 2_000_000;
    private static final Origin UNFINISHED = new Origin(new UUID(1, 2), -1, List.of(), false);

    private final MemoryBucket bucket = new MemoryBucket(1);

    @Test
    void aLostEndOfARestoreIsWrittenOnce() {
        begin(ONE, UNFINISHED, 1);
        begin(OTHER, UNFINISHED.finishing(), 0);

        assertThat(finishRestores()).containsExactly(ONE);

        assertThat(bucket.open(ONE).configuration(2))
                .map(entry -> Configuration.decode(entry.payload()).origin())
                .contains(UNFINISHED.finishing());
        assertThat(finishRestores()).isEmpty();
    }

    @Test
    void onlyAnEventFromAfterTheRestoreShowsThatItWasFinished() {
        begin(ONE, UNFINISHED, 1);
        begin(OTHER, UNFINISHED, 1);

        appendEvent(0, BEGUN_AT - 1_000_000);
        assertThat(finishRestores()).isEmpty();

        appendEvent(1, BEGUN_AT + 1_000_000);
        assertThat(finishRestores()).containsExactly(ONE, OTHER);
    }

    @Test
    void aRestoreThatNoPartitionHasFinishedStaysOpen() {
        begin(ONE, UNFINISHED, 1);
        begin(OTHER, UNFINISHED, 1);

        assertThat(finishRestores()).isEmpty();
    }

    @Test
    void logsWithoutALossStayAsTheyAre() {
        begin(ONE, UNFINISHED, 0);
        begin(OTHER, UNFINISHED.finishing(), 0);

        assertThat(finishRestores()).isEmpty();
        assertThat(LostConfigurations.restore(bucket, Set.of(ONE, OTHER), Lineage.NONE, SELF))
                .isEmpty();
    }

    private List<PartitionId> finishRestores() {
        return LostConfigurations.finishRestores(bucket, Set.of(ONE, OTHER), Lineage.NONE, SELF);
    }

    private void appendEvent(int sequence, long time) {
        Transaction transaction =
                Transaction.of("key", List.of(SingleNode.event(sequence + 1, "stream", "")))
                        .committedAt(time);
        transaction.assign(sequence, new long[] {sequence});
        bucket.open(OTHER).append(Entry.of(OTHER, new LogPosition(sequence + 2, 1), transaction));
    }

    private void begin(PartitionId partition, Origin origin, int history) {
        PartitionLog log = bucket.open(partition);
        log.saveHardState(new HardState(1, log.state().hardState().promisedTo(), history));
        Configuration first =
                new Configuration(
                        List.of(new Member(SELF, log.state().storageId())),
                        new Quorum(1, 1, 1),
                        Protocol.VERSIONS.max());
        ByteBuffer payload = first.restoring(origin, SkippedEvents.NONE).encode();
        payload.putLong(payload.limit() - Long.BYTES, BEGUN_AT);
        log.append(Entry.of(partition, new LogPosition(1, 1), EntryKind.CONFIGURATION, payload));
    }
}
