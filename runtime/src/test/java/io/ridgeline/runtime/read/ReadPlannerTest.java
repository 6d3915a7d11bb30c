package io.ridgeline.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/// The planner of node `a`. Partitions 0 and 1 have replicas only on node `b`.
class ReadPlannerTest {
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
    private final ReadPlanner planner =
            new ReadPlanner(() -> partitions, node -> node + ".example.org:8080");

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
        assertThatThrownBy(() -> planner.plan(ReadPartitionRequest.getDefaultInstance()))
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
        assertThat(planner.partitions(List.of()))
                .extracting(Partition::id)
                .containsExactly(FIRST, SECOND);
        assertThat(planner.partitions(List.of(1, 0, 1)))
                .extracting(Partition::id)
                .containsExactly(FIRST, SECOND);
        assertRefused(ErrorCode.NOT_FOUND, () -> planner.partitions(List.of(2)));
    }

    @Test
    void otherPartitionsOfAPositionAreIgnored() {
        Position position =
                Position.newBuilder()
                        .addPartitions(at(0, 0, 17))
                        .addPartitions(at(1, 99, 18))
                        .build();

        assertThat(planner.sequences("after", position, planner.partitions(List.of(0))))
                .isEqualTo(Map.of(FIRST, 17L));
    }

    @Test
    void aPositionOfAnotherHistoryOrClusterIsRefused() {
        Position otherHistory = Position.newBuilder().addPartitions(at(0, 1, 17)).build();
        Position otherCluster =
                Position.newBuilder().setClusterId(ByteString.copyFrom(new byte[16])).build();
        Collection<Partition> all = planner.partitions(List.of());

        assertRefused(
                ErrorCode.HISTORY_MISMATCH, () -> planner.sequences("after", otherHistory, all));
        assertRefused(
                ErrorCode.HISTORY_MISMATCH, () -> planner.sequences("after", otherCluster, all));
    }

    @Test
    void aStreamMustHaveAName() {
        assertRefused(
                ErrorCode.INVALID_REQUEST,
                () -> planner.plan(ReadStreamRequest.getDefaultInstance()));
    }
}
