package io.ridgeline.runtime.layout;

import static io.ridgeline.runtime.layout.TestLayouts.add;
import static io.ridgeline.runtime.layout.TestLayouts.founded;
import static io.ridgeline.runtime.layout.TestLayouts.members;
import static io.ridgeline.runtime.layout.TestLayouts.move;
import static io.ridgeline.runtime.layout.TestLayouts.node;
import static io.ridgeline.runtime.layout.TestLayouts.remove;
import static io.ridgeline.runtime.layout.TestLayouts.replace;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.Member;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

class LayoutPlannerTest {
    private static final ClusterLayout FOUR = founded(4, 8, 3, _ -> "");

    private final SortedMap<NodeId, Member> running = members(5, _ -> "");

    private ClusterLayout plan(ClusterLayout layout, ChangeLayoutRequest change) {
        return TestLayouts.planner(layout, running, 3).plan(change);
    }

    private void assertRefused(ChangeLayoutRequest change, String advice) {
        assertThatThrownBy(() -> plan(FOUR, change))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(advice);
    }

    @Test
    void aRepeatedChangeChangesNothing() {
        for (ChangeLayoutRequest change :
                List.of(add("n4"), remove("n1"), replace("n1", "n4"), move(0, "n0", "n3"))) {
            ClusterLayout once = plan(FOUR, change);
            assertThat(plan(once, change)).isEqualTo(once).isNotEqualTo(FOUR);
        }
    }

    @Test
    void impossibleChangesAreRefusedWithTheNextStep() {
        assertRefused(add("n9"), "start it");
        assertRefused(add("n 9"), "1 to 63 characters");
        assertRefused(remove("n9"), "name one of [n0, n1, n2, n3]");
        assertRefused(remove("n0", "n1"), "2 nodes would be left for 3 replicas; add a node");
        assertRefused(replace("n0", "n1"), "ridgeline node remove n0");
        assertRefused(move(0, "n0", "n1"), "to another node");
        assertRefused(move(8, "n0", "n1"), "no partition 8");
        assertRefused(add("n4").toBuilder().setExpectedVersion(7).build(), "version 0, expected 7");
    }

    @Test
    void aFailedNodeCanBeRemovedButGetsNoReplicas() {
        running.remove(node(3));
        assertThat(plan(FOUR, remove("n3")).removed()).containsExactly(node(3));
        assertRefused(remove("n0"), "n3 would get replicas, but is down");
    }

    @Test
    void aSingleNodeGrowsToTheConfiguredReplicas() {
        assertThat(plan(founded(1, 1, 3, _ -> ""), add("n1", "n2", "n3")).placements().values())
                .extracting(List::size)
                .containsExactly(3, 4);
    }

    @Test
    void aLayoutWrittenAfterARecoveryReplacesThoseThatWereLost() {
        ClusterLayout lost = FOUR.withNextVersion(0).withNextVersion(0);
        ClusterLayout recovered = FOUR.withNextVersion(7);
        assertThat(recovered.isNewerThan(lost)).isTrue();
        assertThat(lost.isNewerThan(recovered)).isFalse();
    }
}
