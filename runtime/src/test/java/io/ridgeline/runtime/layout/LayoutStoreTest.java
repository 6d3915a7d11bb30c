package io.ridgeline.runtime.layout;

import static io.ridgeline.runtime.layout.TestLayouts.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.ClusterRecord;
import io.ridgeline.runtime.cluster.ValuesInMemory;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LayoutStoreTest {
    private static final PartitionId MOVING = new PartitionId(0);
    private static final PartitionId STAYING = new PartitionId(2);

    private final ClusterRecord record = TestLayouts.record(1, 4, 1, _ -> "");
    private final ClusterLayout here = ClusterLayout.founding(record);
    private final LayoutStore store = new LayoutStore(new ValuesInMemory());

    @Test
    void aPartitionThatComesBackIsNotUnreplicatedBeforeItsLogSaysSo() {
        store.saveUnreplicated(List.of(MOVING, STAYING));

        store.forgetMoving(node(0), away(), here);

        assertThat(store.unreplicated(record, node(0), 0)).containsExactly(STAYING);
    }

    @Test
    void aNewLayoutCreatesNoList() {
        store.forgetMoving(node(0), here, away());

        assertThat(store.hasSavedUnreplicated()).isFalse();
    }

    private ClusterLayout away() {
        SortedMap<PartitionId, List<NodeId>> placements = new TreeMap<>(here.placements());
        placements.put(MOVING, List.of(node(1)));
        return here.withPlacements(placements);
    }
}
