package io.ridgeline.runtime.read.scan;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.Positions;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The plans of node `a`. Partitions 0 and 1 have replicas only on node `b`.
class ScanPlanTest {
    private static final PartitionId FIRST = new PartitionId(0);
    private static final PartitionId SECOND = new PartitionId(1);
    private static final List<NodeId> REPLICAS = List.of(new NodeId("b"));

    private final ShardLoop loop =
            QuietLoop.of(new TreeMap<>(Map.of(FIRST, REPLICAS, SECOND, REPLICAS)));
    private final PartitionTable partitions =
            new PartitionTable(
                    QuietLoop.CLUSTER,
                    List.of(loop.add(FIRST, REPLICAS), loop.add(SECOND, REPLICAS)),
                    slot -> slot % 2 == 0 ? FIRST : SECOND);
    private final LocalPartitions local = new LocalPartitions(QuietLoop.context(partitions));
    private final Positions positions = new Positions(local);

    private static PartitionPosition at(int partition, int history, long sequence) {
        return PartitionPosition.newBuilder()
                .setPartition(partition)
                .setHistory(history)
                .setSequence(sequence)
                .build();
    }

    private static void assertRefused(ErrorCode code, ThrowingCallable request) {
        assertThatThrownBy(request)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> assertThat(refused.refusal().code()).isEqualTo(code));
    }

    @Test
    void aReadOfAPartitionWithoutALocalReplicaIsRefusedWithTheAddressesOfItsReplicas() {
        assertThatThrownBy(() ->
                        ScanPlan.of(
                                ScanRequest.of(ReadPartitionRequest.getDefaultInstance()), local))
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused -> {
                            assertThat(refused.refusal().code()).isEqualTo(ErrorCode.NOT_REPLICA);
                            assertThat(refused.refusal().metadata())
                                    .containsEntry("replica_addresses", "b.example.org:8080");
                        });
    }

    @Test
    void anEmptyListSelectsAllPartitionsAndDuplicatesAreIgnored() {
        assertThat(local.partitions(List.of()))
                .extracting(Partition::id)
                .containsExactly(FIRST, SECOND);
        assertThat(local.partitions(List.of(1, 0, 1)))
                .extracting(Partition::id)
                .containsExactly(FIRST, SECOND);
        assertRefused(ErrorCode.NOT_FOUND, () -> local.partitions(List.of(2)));
    }

    @Test
    void otherPartitionsOfAPositionAreIgnored() {
        Position position =
                Position.newBuilder()
                        .addPartitions(at(0, 0, 17))
                        .addPartitions(at(1, 99, 18))
                        .build();

        assertThat(positions.sequences("after", position, local.partitions(List.of(0))))
                .isEqualTo(Map.of(FIRST, 17L));
    }

    @Test
    void aPositionOfAnOlderHistoryIsValidUpToTheFork() {
        Partition partition = local(7, new Fork(0, 7, 17, 0, ""));

        assertThat(sequences(partition, 0, 17)).isEqualTo(Map.of(FIRST, 17L));
        assertRefused(ErrorCode.HISTORY_MISMATCH, () -> sequences(partition, 0, 18));
        assertRefused(ErrorCode.HISTORY_MISMATCH, () -> sequences(partition, 3, 17));
    }

    @Test
    void aPositionOfANewerHistoryIsLeftToAnotherReplica() {
        assertRefused(ErrorCode.NOT_READY, () -> sequences(local(0), 7, 17));
    }

    /// {@return a partition that this node has, too}
    private Partition local(int history, Fork... forks) {
        return restored(null, history, forks);
    }

    private Partition restored(@Nullable Origin origin, int history, Fork... forks) {
        Partition partition =
                QuietLoop.localPartition(FIRST, loop, List.of(new NodeId("a"), new NodeId("b")));
        QuietLoop.publish(
                partition,
                new PartitionView(
                        null,
                        1,
                        history,
                        LogPosition.NONE,
                        30,
                        Role.FOLLOWING,
                        true,
                        SkippedEvents.NONE,
                        List.of(forks),
                        QuorumInUse.UNKNOWN,
                        origin,
                        null,
                        Protocol.VERSIONS.max()));
        return partition;
    }

    private static Map<PartitionId, Long> sequences(
            Partition partition, int history, long sequence) {
        PartitionTable table =
                new PartitionTable(QuietLoop.CLUSTER, List.of(partition), _ -> FIRST);
        return new Positions(new LocalPartitions(QuietLoop.context(table)))
                .sequences(
                        "after",
                        Position.newBuilder().addPartitions(at(0, history, sequence)).build(),
                        List.of(partition));
    }

    @Test
    void aPositionOfAnotherClusterIsRefused() {
        Position otherCluster =
                Position.newBuilder().setClusterId(ByteString.copyFrom(new byte[16])).build();
        Collection<Partition> all = local.partitions(List.of());

        assertRefused(
                ErrorCode.HISTORY_MISMATCH, () -> positions.sequences("after", otherCluster, all));
    }

    @Test
    void aStreamMustHaveAName() {
        assertRefused(
                ErrorCode.INVALID_REQUEST,
                () -> ScanPlan.of(ScanRequest.of(ReadStreamRequest.getDefaultInstance()), local));
    }

    @Test
    void aPositionOfTheOriginalClusterIsValidUpToTheRestoreAndAnyLaterFork() {
        Origin origin =
                new Origin(
                        new UUID(1, 1),
                        20,
                        List.of(new Origin.Ancestor(new UUID(0, 0), 5, 20)),
                        true);
        Partition partition = restored(origin, 0);
        assertThat(originalSequences(partition, 5, 20)).isEqualTo(Map.of(FIRST, 20L));
        assertRefused(ErrorCode.HISTORY_MISMATCH, () -> originalSequences(partition, 5, 21));
        assertRefused(ErrorCode.HISTORY_MISMATCH, () -> originalSequences(partition, 0, 20));

        Partition recovered = restored(origin, 7, new Fork(0, 7, 17, 0, ""));
        assertThat(originalSequences(recovered, 5, 17)).isEqualTo(Map.of(FIRST, 17L));
        assertRefused(ErrorCode.HISTORY_MISMATCH, () -> originalSequences(recovered, 5, 18));
    }

    private static Map<PartitionId, Long> originalSequences(
            Partition partition, int history, long sequence) {
        PartitionTable table =
                new PartitionTable(QuietLoop.CLUSTER, List.of(partition), _ -> FIRST);
        Position position =
                Position.newBuilder()
                        .setClusterId(ByteString.copyFrom(new byte[16]))
                        .addPartitions(at(0, history, sequence))
                        .build();
        return new Positions(new LocalPartitions(QuietLoop.context(table)))
                .sequences("after", position, List.of(partition));
    }
}
