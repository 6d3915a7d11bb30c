package io.ridgeline.engine;

import static io.ridgeline.engine.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.TestCluster.Node;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.quorum.Quorum;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Both halves of four replicas are recovered without loss (F7). The simulator's checker knows only
/// one log for each history, so this is tested here.
class RivalRecoveriesTest {
    private static final PartitionId PARTITION = new PartitionId(0);
    private static final List<String> EAST = List.of("a", "b");
    private static final List<String> WEST = List.of("c", "d");

    private static PartitionStatus status(Node node) {
        return Objects.requireNonNull(node.shard().status().get(PARTITION));
    }

    private static void execute(
            TestCluster cluster,
            Node node,
            Function<Consumer<CommandResult>, AdminCommand> command) {
        assertThat(cluster.command(node, command)).isEqualTo(new CommandResult.Done());
    }

    private static void append(TestCluster cluster, String node) {
        ByteBuffer empty = ByteBuffer.allocate(0);
        NewEvent event =
                new NewEvent(new UUID(1, cluster.now), "s", "T", "", 0, 0, List.of(), empty, empty);
        assertThat(cluster.append(cluster.node(node), event))
                .isInstanceOf(AppendResult.Appended.class);
    }

    /// Both halves have the first event. Then the east appends one more, and the west three.
    private static TestCluster recoveredOnBothSides(long seed) {
        TestCluster cluster =
                new TestCluster(seed, 4, 1, count -> Quorum.forWrite(count, count / 2 + 1));
        cluster.run(5 * SECOND);
        append(cluster, "a");
        cluster.run(SECOND);
        for (String east : EAST) {
            WEST.forEach(west -> cluster.cut.addAll(List.of(east + ">" + west, west + ">" + east)));
        }
        cluster.run(5 * SECOND);
        for (String name : List.of("a", "c")) {
            execute(
                    cluster,
                    cluster.node(name),
                    reply -> new AdminCommand.RecoverWithoutLoss(PARTITION, false, reply));
        }
        List.of("a", "c", "c", "c").forEach(name -> append(cluster, name));
        cluster.loss = 0.05;
        cluster.heal();
        cluster.run(5 * SECOND);
        return cluster;
    }

    @Test
    void theForkIsWhereTheHalvesPartedEvenIfTheChosenNodeHasForgottenItsRival() {
        TestCluster cluster = recoveredOnBothSides(7);
        Node chosen = cluster.node("c");
        cluster.isolate("c");
        chosen.crash(false);
        chosen.start();
        cluster.run(5 * SECOND);

        execute(
                cluster,
                chosen,
                reply ->
                        new AdminCommand.Recover(
                                PARTITION, status(chosen).last(), 0, "", false, reply));

        assertThat(status(chosen).forks())
                .singleElement()
                .matches(fork -> fork.lastSequence() == 0);
    }

    @ParameterizedTest
    @CsvSource({"1, a", "2, b", "3, c", "4, d", "5, a", "6, c"})
    void bothHalvesStopAndKeepTheirEventsUntilAnOperatorChoosesOne(long seed, String chosen) {
        TestCluster cluster = recoveredOnBothSides(seed);
        cluster.node(chosen).crash(false);
        cluster.node(chosen).start();
        cluster.run(5 * SECOND);

        assertThat(cluster.nodes.values()).allMatch(node -> status(node).fenced());
        assertThat(cluster.nodes.values())
                .extracting(node -> status(node).nextSequence())
                .containsExactly(2L, 2L, 4L, 4L);

        Node winner = cluster.node(chosen);
        execute(
                cluster,
                winner,
                reply ->
                        new AdminCommand.Recover(
                                PARTITION, status(winner).last(), 0, "", false, reply));
        cluster.run(5 * SECOND);

        assertThat(status(winner).forks())
                .singleElement()
                .matches(fork -> fork.lastSequence() == 0);
        for (Node node : cluster.nodes.values()) {
            if (node != winner) {
                assertThat(status(node).contestedAfter()).isZero();
                execute(
                        cluster,
                        node,
                        reply -> new AdminCommand.Rejoin(PARTITION, status(node).last(), reply));
            }
        }
        cluster.run(10 * SECOND);
        assertThat(cluster.nodes.values()).allMatch(node -> status(node).voter());
        cluster.assertReplicasEqual();
    }
}
