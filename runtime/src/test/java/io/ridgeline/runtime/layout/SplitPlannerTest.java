package io.ridgeline.runtime.layout;

import static io.ridgeline.runtime.layout.TestLayouts.add;
import static io.ridgeline.runtime.layout.TestLayouts.founded;
import static io.ridgeline.runtime.layout.TestLayouts.members;
import static io.ridgeline.runtime.layout.TestLayouts.merge;
import static io.ridgeline.runtime.layout.TestLayouts.move;
import static io.ridgeline.runtime.layout.TestLayouts.node;
import static io.ridgeline.runtime.layout.TestLayouts.remove;
import static io.ridgeline.runtime.layout.TestLayouts.split;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.SplitPartition;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.ClusterRecord;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.topology.Member;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

/// Four nodes and eight partitions. The even ones are in one bucket, and the odd ones in the other.
class SplitPlannerTest {
    private static final ClusterLayout FOUR = founded(4, 8, 3, _ -> "");

    private final SortedMap<NodeId, Member> running = members(5, _ -> "");

    private ClusterLayout plan(ChangeLayoutRequest... changes) {
        ClusterLayout layout = FOUR;
        for (ChangeLayoutRequest change : changes) {
            layout = TestLayouts.planner(layout, running, 3).plan(change);
        }
        return layout;
    }

    private void assertRefused(String advice, ChangeLayoutRequest... changes) {
        assertThatThrownBy(() -> plan(changes))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining(advice);
    }

    private static PartitionId id(int number) {
        return new PartitionId(number);
    }

    private static ChangeLayoutRequest splitInto(int partition, int firstChild) {
        return ChangeLayoutRequest.newBuilder()
                .setSplitPartition(
                        SplitPartition.newBuilder()
                                .setPartition(partition)
                                .setFirstChild(firstChild))
                .build();
    }

    @Test
    void childrenShareTheSlotsAndNodesOfTheirParentButNotItsCoordinator() {
        ClusterLayout layout = plan(split(0));

        assertThat(layout.lineage().slotsOf(id(8)).ranges())
                .containsExactly(new SlotSet.Range(0, 4_096));
        assertThat(layout.lineage().slotsOf(id(9)).ranges())
                .containsExactly(new SlotSet.Range(4_096, 8_192));
        assertThat(layout.nodesOf(id(8))).isEqualTo(FOUR.nodesOf(id(0)));
        assertThat(layout.nodesOf(id(9))).containsExactlyInAnyOrderElementsOf(FOUR.nodesOf(id(0)));
        assertThat(layout.nodesOf(id(9)).getFirst()).isNotEqualTo(layout.nodesOf(id(8)).getFirst());
    }

    @Test
    void theSecondParentOfAMergeMovesToTheNodesOfTheFirst() {
        ClusterLayout layout = plan(merge(0, 2));

        assertThat(layout.lineage().slotsOf(id(8)).ranges())
                .containsExactly(new SlotSet.Range(0, 8_192), new SlotSet.Range(16_384, 24_576));
        assertThat(layout.nodesOf(id(2)))
                .isEqualTo(FOUR.nodesOf(id(0)))
                .isNotEqualTo(FOUR.nodesOf(id(2)));
    }

    @Test
    void aRepeatedSplitOrMergeChangesNothing() {
        assertThat(plan(split(0), split(0))).isEqualTo(plan(split(0)));
        assertThat(plan(merge(0, 2), merge(2, 0))).isEqualTo(plan(merge(0, 2)));
    }

    @Test
    void ancestorsAreOnTheNodesOfAllTheirDescendants() {
        ClusterLayout layout = plan(split(0), split(8), merge(9, 2), add("n4"), remove("n0"));

        for (PartitionId child : layout.lineage().partitions()) {
            for (PartitionId ancestor : layout.lineage().ancestorsOf(child)) {
                assertThat(layout.nodesOf(ancestor))
                        .containsAll(layout.nodesOf(child))
                        .doesNotContain(node(0));
            }
        }
        assertThat(List.of(10, 11, 12)).allMatch(live -> layout.nodesOf(id(live)).size() == 3);
    }

    @Test
    void aPartitionCanBeSplitWhileOneOfItsNodesIsDown() {
        running.remove(FOUR.nodesOf(id(0)).getFirst());

        assertThat(plan(split(0)).isParent(id(0))).isTrue();
    }

    @Test
    void aRestoreChoosesTheNumbersOfChildren() {
        assertThat(plan(splitInto(0, 20), split(1)).lineage().partitions())
                .containsExactly(id(0), id(1), id(20), id(21), id(22), id(23));
    }

    @Test
    void impossibleChangesAreRefusedWithTheNextStep() {
        assertRefused("no partition 8", split(8));
        assertRefused("system partition", split(Integer.MIN_VALUE));
        assertRefused("same partition", merge(1, 1));
        assertRefused("merge 0 with one of [2, 4, 6]", merge(0, 1));
        assertRefused("continues in [8, 9]", split(0), merge(0, 2));
        assertRefused("continues in [8]", merge(0, 2), split(2));
        assertRefused("children [8, 9]; move those", split(0), move(0, "n0", "n3"));
        assertRefused("use a number above 7", splitInto(0, 7));
    }

    @Test
    void theNumberOfGenerationsIsLimited() {
        ChangeLayoutRequest[] splits = new ChangeLayoutRequest[Lineage.GENERATIONS_MAX];
        Arrays.setAll(splits, i -> split(i == 0 ? 0 : 6 + 2 * i));

        assertThat(plan(Arrays.copyOf(splits, splits.length - 1)).lineage().generationOf(id(20)))
                .isEqualTo(Lineage.GENERATIONS_MAX);
        assertRefused("which is the maximum", splits);
    }

    @Test
    void aSplitNeedsTheLogOfItsParent() {
        SplitPartition request = split(0).getSplitPartition();
        ClusterRecord record = TestLayouts.record(4, 8, 3, _ -> "");

        assertThatThrownBy(() -> new SplitPlanner(FOUR, record, _ -> 0).split(request))
                .hasMessageContaining("no node reports the log");
    }

    @Test
    void onlyALayoutWithALineageNeedsTheNewEncoding() {
        ClusterLayout layout = plan(split(0), merge(9, 2));

        assertThat(ClusterLayout.decode(layout.encode())).isEqualTo(layout);
        assertThat(FOUR.encode().get(0)).isEqualTo((byte) 1);
    }
}
