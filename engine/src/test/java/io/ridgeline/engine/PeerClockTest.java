package io.ridgeline.engine;

import static io.ridgeline.engine.ReplicaHarness.A;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.message.FrameWriter;
import io.ridgeline.engine.message.NodeMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerClockTest {
    /// Otherwise a node with a slow disk would take its own clock to be ahead of all others.
    @Test
    void aWallClockHasMovedOnWhileItsMessageWaitedBehindASync() {
        ReplicaHarness replica = new ReplicaHarness();
        FrameWriter frame = new FrameWriter(ReplicaHarness.CLUSTER, 0, A.startedAt(), 64);
        frame.add(new NodeMessage.Clocks(0, 1_000_000));

        replica.shard.onMessage(A.node(), frame.finish(), 3_000_000_000L, replica.now);

        assertThat(replica.clock.wallsOf(List.of(A.node()))).containsExactly(4_000_000L);
    }
}
