package io.ridgeline.engine;

import static io.ridgeline.engine.TestCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.command.CommandResult.Refused;
import io.ridgeline.engine.command.CommandResult.Refused.Kind;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.engine.settings.AdaptationPolicy;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionStatus;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.LogPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/// An operator may send any numbers in any state, and the partition stays writable.
class ChangeQuorumTest {
    private static final PartitionId P = new PartitionId(0);
    private static final CommandResult DONE = new CommandResult.Done();

    private final TestCluster cluster =
            new TestCluster(1, 3, 1, count -> Quorum.forWrite(count, count / 2 + 1));

    ChangeQuorumTest() {
        cluster.run(5 * SECOND);
    }

    @Test
    void onlyQuorumsThatOverlapAreAccepted() {
        int[] numbers = {Integer.MIN_VALUE, -1, 0, 1, 2, 3, 4, Integer.MAX_VALUE};
        List<String> accepted = new ArrayList<>();
        for (int write : numbers) {
            for (int takeover : numbers) {
                if (change(write, takeover, true) instanceof Refused refused) {
                    assertThat(refused.kind()).isEqualTo(Kind.INVALID);
                    assertThat(refused.isTransient()).isFalse();
                } else {
                    accepted.add(write + "/" + takeover);
                }
            }
        }

        assertThat(accepted).containsExactly("1/3", "2/2", "2/3", "3/2", "3/3");
    }

    @Test
    void aDryRunAppendsNothing() {
        LogPosition last = status(P).last();

        assertThat(change(3, 2, true)).isEqualTo(DONE);
        assertThat(status(P).last()).isEqualTo(last);
    }

    @Test
    void aQuorumThatNeedsASilentMemberIsRefusedUntilItIsBack() {
        cluster.isolate("c");
        cluster.run(5 * SECOND);
        assertRefuses(3, 2, Kind.REPLICAS_UNAVAILABLE);

        cluster.heal();
        cluster.run(5 * SECOND);
        assertThat(change(3, 2, false)).isEqualTo(DONE);
    }

    @Test
    void aLowerWriteQuorumNeedsOnlyTheMembersThatAreLeft() {
        assertThat(change(3, 2, false)).isEqualTo(DONE);
        cluster.isolate("c");
        cluster.run(5 * SECOND);

        assertThat(change(2, 2, false)).isEqualTo(DONE);
    }

    @Test
    void aMinorityCannotLowerTheWriteQuorum() {
        cluster.node("b").crash(false);
        cluster.node("c").crash(false);
        cluster.run(5 * SECOND);

        assertRefuses(1, 3, Kind.REPLICAS_UNAVAILABLE);
    }

    @Test
    void aFullDiskKeepsItsReserve() {
        cluster.node("a").bucket.setBytesFree(0);

        assertRefuses(3, 2, Kind.DISK_FULL);
    }

    @Test
    void aChangeOutlastsARestart() {
        assertThat(change(3, 3, false)).isEqualTo(DONE);
        restart();

        assertThat(status(P).quorum().write()).isEqualTo(3);
    }

    @Test
    void aWriteQuorumThatAdaptationWouldUndoIsRefused() {
        cluster.adaptation = new AdaptationPolicy(AdaptationPolicy.Mode.WRITE, 2, 3, SECOND);
        restart();

        assertRefuses(1, 3, Kind.WRONG_STATE);
        assertThat(change(3, 2, false)).isEqualTo(DONE);
    }

    @Test
    void aPartitionThatIsBeingRestoredStaysReserved() {
        Origin origin = new Origin(new UUID(1, 1), 9, List.of(), false);
        assertThat(
                        send(reply ->
                                new AdminCommand.BeginRestore(
                                        P, origin, SkippedEvents.NONE, false, reply)))
                .isEqualTo(DONE);

        assertThat(change(3, 2, false)).isEqualTo(DONE);
        assertThat(cluster.node("a").published.get(P))
                .extracting(PartitionView::origin)
                .isEqualTo(origin);
    }

    @Test
    void childrenInheritTheQuorumAndTheParentKeepsItsEnd() {
        assertThat(change(3, 2, false)).isEqualTo(DONE);
        Lineage split =
                Lineage.NONE.including(P, SlotSet.of(_ -> true)).splitting(P, new PartitionId(1));
        TreeMap<PartitionId, List<NodeId>> layout = new TreeMap<>();
        split.partitions().forEach(each -> layout.put(each, List.copyOf(cluster.nodes.keySet())));
        for (TestCluster.Node node : cluster.nodes.values()) {
            node.shard().onLayout(1, layout, split, cluster.now);
            node.turn();
        }
        cluster.run(5 * SECOND);

        assertThat(change(2, 2, false)).isEqualTo(DONE);
        assertThat(status(P).end()).isNotNull();
        assertThat(split.childrenOf(P)).allMatch(child -> status(child).quorum().write() == 3);
    }

    private void restart() {
        cluster.nodes.values().forEach(node -> node.crash(false));
        cluster.nodes.values().forEach(TestCluster.Node::start);
        cluster.run(10 * SECOND);
    }

    private void assertRefuses(int write, int takeover, Kind kind) {
        LogPosition last = status(P).last();
        CommandResult result = change(write, takeover, false);
        assertThat(result)
                .isInstanceOfSatisfying(
                        Refused.class, refused -> assertThat(refused.kind()).isEqualTo(kind));
        assertThat(change(write, takeover, true)).as("the dry run").isEqualTo(result);
        assertThat(status(P).last()).isEqualTo(last);
    }

    private CommandResult change(int write, int takeover, boolean dryRun) {
        return send(reply -> new AdminCommand.ChangeQuorum(P, write, takeover, dryRun, reply));
    }

    private CommandResult send(Function<Consumer<CommandResult>, AdminCommand> command) {
        List<CommandResult> results = new ArrayList<>();
        cluster.node("a").shard().onCommand(command.apply(results::add), cluster.now);
        cluster.node("a").turn();
        cluster.run(SECOND / 5);
        assertThat(results).hasSize(1);
        return results.getFirst();
    }

    private PartitionStatus status(PartitionId partition) {
        return Objects.requireNonNull(cluster.node("a").shard().status().get(partition));
    }
}
