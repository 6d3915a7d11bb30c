package io.ridgeline.runtime.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class ClockOffsetsTest {
    @Test
    void aClockThatIsAheadHasAPositiveOffset() {
        NodeId peer = new NodeId("b");
        Queue<ByteBuffer> network = new ArrayDeque<>();
        ClockOffsets here = new ClockOffsets((_, message) -> network.add(message), () -> 1_000);
        ClockOffsets there = new ClockOffsets((_, message) -> network.add(message), () -> 6_000);

        here.measure(List.of(peer));
        there.onMessage(new NodeId("a"), network.remove());
        here.onMessage(peer, network.remove());
        assertThat(here.offsetSeconds(peer)).isEqualTo(5);
        assertThat(network).isEmpty();
    }
}
