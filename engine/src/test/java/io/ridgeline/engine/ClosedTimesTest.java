package io.ridgeline.engine;

import static io.ridgeline.engine.TestCluster.MILLI;
import static io.ridgeline.engine.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.TestCluster.Node;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The cost of closed times. The simulator checks that they are true.
class ClosedTimesTest {
    private static final int PARTITIONS = 32;

    private final TestCluster cluster =
            new TestCluster(1, 3, PARTITIONS, count -> Quorum.forWrite(count, 2));

    ClosedTimesTest() {
        cluster.run(5 * SECOND);
    }

    /// {@return the number of frames that a request and the next 20 ms have taken}
    private long closeNow(Node reader) {
        long before = cluster.messages;
        reader.closed.clear();
        reader.shard().onCloseWanted(Long.MAX_VALUE, cluster.now);
        reader.turn();
        cluster.run(20 * MILLI);
        assertThat(reader.closed).map(ClosedTime::partition).containsAll(cluster.partitions);
        return cluster.messages - before;
    }

    private long framesInASecond() {
        long before = cluster.messages;
        cluster.run(SECOND);
        return cluster.messages - before;
    }

    private List<List<Entry>> logs() {
        return cluster.partitions.stream()
                .map(each -> cluster.node("a").bucket.log(each).all())
                .toList();
    }

    @Test
    void allPartitionsShareTheFramesAndNoLogGrows() {
        List<List<Entry>> before = logs();

        assertThat(closeNow(cluster.node("c"))).isLessThan(PARTITIONS);
        assertThat(logs()).isEqualTo(before);
    }

    @Test
    void nothingIsSentOrSavedWhileNoReaderWaits() {
        long idle = framesInASecond();
        assertThat(cluster.nodes.values()).allMatch(node -> node.ceiling == 0);

        closeNow(cluster.node("c"));
        List<Long> ceilings = cluster.nodes.values().stream().map(node -> node.ceiling).toList();

        assertThat(framesInASecond()).isEqualTo(idle);
        assertThat(cluster.nodes.values())
                .map(node -> node.ceiling)
                .isEqualTo(ceilings)
                .doesNotContain(0L);
    }
}
