package io.ridgeline.runtime.read.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.Position;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// One partition with ten events, whose ordinals are 1,000 apart.
class MergeStartTest {
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final UUID ORIGINAL = new UUID(7, 7);

    private final Partition partition = QuietLoop.withLog(PARTITION, new TenEvents());

    private static long ordinal(long sequence) {
        return Ordinals.TIME_MIN + 1_000 * sequence;
    }

    private static final class TenEvents extends QuietLoop.UnusedReader {
        @Override
        public List<Entry> transactions(
                long sequence, Direction direction, long lastIndex, int bytesMax) {
            ByteBuffer none = ByteBuffer.allocate(0);
            Transaction transaction =
                    Transaction.of(
                            "s",
                            List.of(
                                    new NewEvent(
                                            new UUID(1, sequence),
                                            "s",
                                            "T",
                                            "",
                                            0,
                                            0,
                                            List.of(),
                                            none,
                                            none)));
            transaction.assign(sequence, new long[] {sequence});
            return List.of(
                    Entry.of(
                            PARTITION,
                            new LogPosition(sequence + 1, 1),
                            transaction.committedAt(ordinal(sequence))));
        }
    }

    private void publish(int logVersion, @Nullable Origin origin, Fork... forks) {
        int history = forks.length == 0 ? 0 : forks[forks.length - 1].newHistory();
        QuietLoop.publish(
                partition,
                new PartitionView(
                        null,
                        1,
                        history,
                        new LogPosition(10, 1),
                        9,
                        Role.FOLLOWING,
                        true,
                        SkippedEvents.NONE,
                        List.of(forks),
                        QuorumInUse.UNKNOWN,
                        origin,
                        null,
                        logVersion));
    }

    /// {@return the first ordinal of an ordered read after a checkpoint}
    private long resume(UUID cluster, int history, long ordinal) {
        String checkpoint =
                new OpaqueCheckpoint(
                                cluster,
                                ordinal,
                                new TreeMap<>(history == 0 ? Map.of() : Map.of(PARTITION, history)),
                                new TreeMap<>())
                        .encode();
        PartitionTable table =
                new PartitionTable(QuietLoop.CLUSTER, List.of(partition), _ -> PARTITION);
        MergeStart.Request request =
                new MergeStart.Request(
                        "",
                        Position.getDefaultInstance(),
                        OrderStart.newBuilder().setOpaqueCheckpoint(checkpoint).build(),
                        Direction.FORWARD,
                        true);
        return MergeStart.of(
                        request,
                        List.of(partition),
                        new Positions(new LocalPartitions(QuietLoop.context(table))))
                .range()
                .first();
    }

    private static void assertRefused(ErrorCode code, ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal().code()).isEqualTo(code));
    }

    @Test
    void aCheckpointOfAnOlderHistoryIsValidUpToTheLastSharedEvent() {
        publish(Protocol.COMMIT_TIMES, null, new Fork(0, 16, 4, 0, ""));

        assertThat(resume(QuietLoop.CLUSTER, 0, ordinal(4))).isEqualTo(ordinal(4) + 1);
        assertThat(resume(QuietLoop.CLUSTER, 16, ordinal(20))).isEqualTo(ordinal(20) + 1);
        assertRefused(
                ErrorCode.HISTORY_MISMATCH, () -> resume(QuietLoop.CLUSTER, 0, ordinal(4) + 1));
        assertRefused(ErrorCode.HISTORY_MISMATCH, () -> resume(QuietLoop.CLUSTER, 32, ordinal(0)));
    }

    @Test
    void aCheckpointOfTheOriginalClusterIsValidUpToTheLastRestoredEvent() {
        publish(
                Protocol.COMMIT_TIMES,
                new Origin(new UUID(3, 3), 6, List.of(new Origin.Ancestor(ORIGINAL, 0, 6)), true));

        assertThat(resume(ORIGINAL, 0, ordinal(6))).isEqualTo(ordinal(6) + 1);
        assertRefused(ErrorCode.HISTORY_MISMATCH, () -> resume(ORIGINAL, 0, ordinal(6) + 1));
        assertRefused(ErrorCode.HISTORY_MISMATCH, () -> resume(new UUID(8, 8), 0, ordinal(0)));
    }

    /// The empty partition may have closed a time above those of the restored events.
    @Test
    void anOrderedMergeNeedsAllPartitionsOnOneSideOfARestore() {
        publish(Protocol.COMMIT_TIMES, null);
        PartitionSource beforeRestore = orderedSource(false);
        PartitionSource afterRestore = orderedSource(true);
        assertThat(beforeRestore.extent().lastSequence()).isEqualTo(9);
        assertRefused(ErrorCode.NOT_READY, afterRestore::extent);

        publish(Protocol.COMMIT_TIMES, new Origin(new UUID(3, 3), 9, List.of(), true));
        assertRefused(ErrorCode.NOT_READY, beforeRestore::extent);
        assertThat(afterRestore.extent().lastSequence()).isEqualTo(9);
    }

    private PartitionSource orderedSource(boolean isRestored) {
        PartitionSource source =
                new PartitionSource(PartitionCursor.after(partition, null, -1)) {
                    @Override
                    protected ReadIndex.UpTo end() {
                        return ReadIndex.UpTo.of(partition.published());
                    }

                    @Override
                    public boolean accept(Transaction transaction, Events event) {
                        return true;
                    }
                };
        source.setOrdered(isRestored);
        return source;
    }
}
