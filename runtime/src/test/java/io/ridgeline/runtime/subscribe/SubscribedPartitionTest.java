package io.ridgeline.runtime.subscribe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SubscribedPartitionTest {
    private static PartitionView state(int history, Fork... forks) {
        return new PartitionView(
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
                null,
                null,
                Protocol.VERSIONS.max());
    }

    @Test
    void aSubscriptionDoesNotCarryItsPositionIntoAnotherHistory() {
        Partition partition =
                QuietLoop.localPartition(
                        new PartitionId(0),
                        QuietLoop.of(new TreeMap<>()),
                        List.of(new NodeId("a")));
        QuietLoop.publish(partition, state(0));
        SubscribedPartition subscribed = SubscribedPartition.after(partition, null, 30);

        QuietLoop.publish(partition, state(7, new Fork(0, 7, 17, 0, "")));

        assertThat(subscribed.reportPosition())
                .isEqualTo(PartitionPosition.newBuilder().setSequence(30).build());
        assertThatThrownBy(subscribed::mayHaveNewEvents)
                .isInstanceOfSatisfying(
                        RefusedException.class,
                        refused ->
                                assertThat(refused.refusal().code())
                                        .isEqualTo(ErrorCode.NOT_READY));
    }
}
