package io.ridgeline.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.log.RestoredVote;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.quorum.Quorum;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Blank replicas do not vote, but must always be able to recover, even if all replicas are blank.
class DataLossTest {
    private static final PartitionId PARTITION = new PartitionId(0);

    private long ids;

    private NewEvent event() {
        return new NewEvent(
                new UUID(1, ++ids),
                "s",
                "opened",
                "",
                0,
                0,
                List.of(),
                ByteBuffer.allocate(0),
                ByteBuffer.allocate(0));
    }

    private static TestCluster cluster(int nodes) {
        return new TestCluster(
                7, nodes, 1, count -> new Quorum(count, count / 2 + 1, count / 2 + 1));
    }

    private static void crashAll(TestCluster cluster) {
        cluster.nodes.values().forEach(node -> node.crash(false));
    }

    private static void startAll(TestCluster cluster) {
        cluster.nodes.values().forEach(TestCluster.Node::start);
        cluster.run(20 * TestCluster.SECOND);
    }

    private static long transactions(TestCluster cluster, String node) {
        return cluster.node(node).bucket.log(PARTITION).all().stream()
                .filter(entry -> entry.hasEvents())
                .count();
    }

    @Test
    void aSingleBlankReplicaContinues() {
        TestCluster cluster = cluster(1);
        cluster.run(5 * TestCluster.SECOND);
        assertThat(cluster.append(cluster.coordinator(), event()))
                .isInstanceOf(AppendResult.Appended.class);
        crashAll(cluster);
        cluster.node("a").bucket.log(PARTITION).forget();
        startAll(cluster);
        assertThat(cluster.append(cluster.coordinator(), event()))
                .isInstanceOf(AppendResult.Appended.class);
        assertThat(cluster.read(cluster.coordinator(), PARTITION)).hasSize(1);
        assertThat(transactions(cluster, "a")).isEqualTo(2);
    }

    @Test
    void blankReplicasVoteAgainOnceTheirVotesAreRestored() {
        TestCluster cluster = cluster(3);
        cluster.run(5 * TestCluster.SECOND);
        for (int i = 0; i < 5; i++) {
            assertThat(cluster.append(cluster.coordinator(), event()))
                    .isInstanceOf(AppendResult.Appended.class);
        }
        cluster.run(5 * TestCluster.SECOND);
        crashAll(cluster);
        cluster.nodes.values().forEach(node -> node.bucket.log(PARTITION).forget());
        startAll(cluster);
        assertThat(cluster.coordinator(PARTITION)).isNull();

        crashAll(cluster);
        cluster.nodes.forEach((id, node) ->
                assertThat(RestoredVote.restore(node.bucket.log(PARTITION), id)).isTrue());
        // The third replica may have the best log, so the first two must wait for it.
        cluster.node("a").start();
        cluster.node("b").start();
        cluster.run(20 * TestCluster.SECOND);
        assertThat(cluster.coordinator(PARTITION)).isNull();
        cluster.node("c").start();
        cluster.run(30 * TestCluster.SECOND);
        assertThat(cluster.append(cluster.coordinator(), event()))
                .isInstanceOf(AppendResult.Appended.class);
        cluster.run(5 * TestCluster.SECOND);
        cluster.assertReplicasEqual();
        assertThat(transactions(cluster, "c")).isEqualTo(6);

        // A replaced disk starts in the first history, and learns the current one.
        cluster.node("b").crash(true);
        cluster.run(TestCluster.SECOND);
        cluster.node("b").start();
        cluster.run(20 * TestCluster.SECOND);
        assertThat(cluster.append(cluster.coordinator(), event()))
                .isInstanceOf(AppendResult.Appended.class);
        cluster.run(5 * TestCluster.SECOND);
        cluster.assertReplicasEqual();
    }
}
