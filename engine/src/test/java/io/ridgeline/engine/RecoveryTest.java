package io.ridgeline.engine;

import static io.ridgeline.engine.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.TestCluster.Node;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.quorum.Quorum;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Recoveries that leave two histories running, which the simulator's checker does not model.
class RecoveryTest {
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final long NOW_MILLIS = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();

    private static TestCluster cluster(long seed) {
        TestCluster cluster =
                new TestCluster(seed, 3, 1, count -> Quorum.forWrite(count, count / 2 + 1));
        cluster.run(5 * SECOND);
        cluster.loss = 0.05;
        return cluster;
    }

    private static PartitionStatus status(Node node) {
        return Objects.requireNonNull(node.shard().status().get(PARTITION));
    }

    /// Cuts a node off, and recovers the partition there.
    private static void recover(TestCluster cluster, String name, long timeMillis) {
        cluster.isolate(name);
        cluster.run(5 * SECOND);
        Node node = cluster.node(name);
        execute(
                cluster,
                node,
                reply ->
                        new AdminCommand.Recover(
                                PARTITION, status(node).last(), timeMillis, "", false, reply));
    }

    private static void execute(
            TestCluster cluster,
            Node node,
            Function<Consumer<CommandResult>, AdminCommand> command) {
        assertThat(cluster.command(node, command)).isEqualTo(new CommandResult.Done());
    }

    /// Restores all links. All replicas but one must be fenced, and able to rejoin.
    private static void assertWinner(TestCluster cluster, String winner) {
        cluster.heal();
        cluster.run(10 * SECOND);
        assertThat(cluster.nodes.values())
                .filteredOn(node -> !status(node).fenced())
                .containsExactly(cluster.node(winner));
        for (Node node : cluster.nodes.values()) {
            if (status(node).fenced()) {
                execute(
                        cluster,
                        node,
                        reply -> new AdminCommand.Rejoin(PARTITION, status(node).last(), reply));
            }
        }
        assertThat(cluster.nodes.values()).allMatch(node -> status(node).voter());
        cluster.assertReplicasEqual();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void anOldQuorumThatHasContinuedIsFenced(long seed) {
        TestCluster cluster = cluster(seed);

        recover(cluster, "a", NOW_MILLIS);

        assertWinner(cluster, "a");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void theLaterOfTwoRecoveriesWins(long seed) {
        TestCluster cluster = cluster(seed);

        recover(cluster, "b", NOW_MILLIS);
        recover(cluster, "a", NOW_MILLIS + 60_000);

        assertWinner(cluster, "a");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void oneOfTwoSimultaneousRecoveriesWins(long seed) {
        TestCluster cluster = cluster(seed);

        recover(cluster, "b", NOW_MILLIS);
        recover(cluster, "a", NOW_MILLIS);

        assertWinner(cluster, "b");
    }
}
