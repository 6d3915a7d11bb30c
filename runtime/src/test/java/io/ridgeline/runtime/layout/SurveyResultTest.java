package io.ridgeline.runtime.layout;

import static io.ridgeline.runtime.layout.TestLayouts.founded;
import static io.ridgeline.runtime.layout.TestLayouts.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.Layout;
import io.ridgeline.api.v1.ReplicaMove;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A replica moves from `n1` to `n2`, and `n0` coordinates a log of 100 entries of 10 bytes.
class SurveyResultTest {
    private static final PartitionId ID = new PartitionId(0);
    private static final List<NodeId> OLD = List.of(node(0), node(1));
    private static final List<NodeId> NEW = List.of(node(0), node(2));
    private static final ClusterLayout LAYOUT =
            founded(3, 1, 2, _ -> "")
                    .withPlacements(new TreeMap<>(Map.of(ID, NEW)))
                    .withNextVersion(0);

    private static ReplicaReport coordinator(List<NodeId> members, NodeId... drained) {
        return new ReplicaReport(node(0), ID, 2, true, 1, 100, 10, members, List.of(drained));
    }

    private static ReplicaReport follower(int node, boolean voter, long entries) {
        return new ReplicaReport(node(node), ID, 2, voter, 0, entries, 0, OLD, List.of());
    }

    private static Layout progress(ReplicaReport... reports) {
        Set<NodeId> asked = Stream.of(reports).map(ReplicaReport::node).collect(Collectors.toSet());
        return new SurveyResult(asked, Set.of(), Set.of(), List.of(reports))
                .describe(LAYOUT, TestLayouts.record(3, 1, 2, _ -> ""), 100);
    }

    @Test
    void theRemainingBytesAndTimeAreThoseOfTheMissingEntries() {
        Layout layout = progress(coordinator(OLD), follower(2, false, 40));
        assertThat(layout.getRemainingMovesList())
                .containsExactly(
                        ReplicaMove.newBuilder().setFrom("n1").setTo("n2").setBytes(600).build());
        assertThat(layout.getRemainingMillis()).isEqualTo(6_000);
    }

    @Test
    void aMoveIsCompleteOnceTheNewReplicaVotesAndTheOldOneIsGone() {
        assertThat(
                        List.of(
                                progress(follower(2, true, 100)),
                                progress(coordinator(OLD)),
                                progress(coordinator(NEW), follower(2, false, 100)),
                                progress(
                                        coordinator(NEW),
                                        follower(2, true, 100),
                                        follower(1, true, 100))))
                .noneMatch(Layout::getSettled);
        assertThat(progress(coordinator(NEW), follower(2, true, 100)).getSettled()).isTrue();
    }

    @Test
    void aReplicaThatIsLeftOutBecauseItIsSilentOrDrainedIsNoMove() {
        List<NodeId> alone = List.of(node(0));
        assertThat(
                        List.of(
                                progress(coordinator(alone)),
                                progress(coordinator(alone, node(2)), follower(2, false, 0))))
                .allMatch(Layout::getSettled);
    }
}
