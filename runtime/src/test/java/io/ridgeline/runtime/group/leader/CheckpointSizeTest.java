package io.ridgeline.runtime.group.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupMode;
import io.ridgeline.api.v1.RetryPolicy;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.GroupTimings;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Pins the sizes in `docs/reference/consumer-groups.md` (G10).
class CheckpointSizeTest implements GroupLeader.Host {
    private static final long NOW_MICROS = 1_800_000_000_000_000L;
    private static final long NOW = Ordinals.atMicros(NOW_MICROS);

    @Test
    void aCheckpointTakesAnEntryAndAFewBytesForEachGroup() {
        assertThat(checkpointOf(1).lengthBytes()).isEqualTo(172);
        assertThat((checkpointOf(101).lengthBytes() - checkpointOf(1).lengthBytes()) / 100)
                .isEqualTo(26);
    }

    @Test
    void aPurgedCheckpointHasOneSizeForAnyNumberOfGroups() {
        assertThat(
                        Entry.HEADER_BYTES
                                + checkpointOf(101)
                                        .transaction()
                                        .purgedPayload(_ -> true)
                                        .remaining())
                .isEqualTo(153);
    }

    private Entry checkpointOf(int groups) {
        GroupLeader leader = new GroupLeader(1, this, List.of(), 0);
        GroupSettings settings =
                GroupSelection.of(
                                GroupDefinition.newBuilder()
                                        .setMode(GroupMode.GROUP_MODE_SHARED)
                                        .build())
                        .settings(RetryPolicy.getDefaultInstance());
        IntStream.range(0, groups)
                .forEach(i ->
                        leader.create(
                                "group-%04d".formatted(i), settings, -1, ByteBuffer.allocate(0)));
        assertThat(leader.nextWrite(0)).isNotNull();
        leader.onWritten(0);
        leader.groups()
                .values()
                .forEach(group -> group.onNoEventsUpTo(NOW, group.checkpoints(), true));
        ByteBuffer changes =
                Objects.requireNonNull(
                        Objects.requireNonNull(leader.nextWrite(GroupTimings.CHECKPOINT_NANOS))
                                .event());
        NewEvent event =
                new NewEvent(
                        UUID.randomUUID(),
                        GroupStream.KEY.stream(),
                        GroupStream.TYPE,
                        GroupStream.CONTENT_TYPE,
                        NOW_MICROS,
                        0,
                        List.of(),
                        ByteBuffer.allocate(0),
                        GroupStream.withTime(System.currentTimeMillis(), changes));
        Transaction transaction = Transaction.of(GroupStream.KEY.partitionKey(), List.of(event));
        transaction.assign(0, new long[] {0});
        return Entry.of(new PartitionId(0), new LogPosition(1, 1), transaction.committedAt(NOW));
    }

    @Override
    public long micros() {
        return NOW_MICROS;
    }

    @Override
    public void raiseClock(long ordinal) {}

    @Override
    public void send(NodeId to, Directive directive) {}

    @Override
    public void onChanged(Group group) {}
}
