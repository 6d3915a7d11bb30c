package io.ridgeline.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.runtime.layout.LayoutStore;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.config.ConfigurationException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PersistentNodeStateTest {
    private final ValuesInMemory storage = new ValuesInMemory();

    private static final UUID ID = new UUID(1, 2);
    private static final FoundingFacts CONFIGURED = founding(32, 1, "n1", "n2", "n3");

    private static FoundingFacts founding(int partitions, int replicas, String... nodes) {
        return new FoundingFacts(
                "ridgeline",
                partitions,
                1,
                replicas,
                Arrays.stream(nodes)
                        .map(name -> new FoundingMember(new NodeId(name), ""))
                        .toList());
    }

    private PersistentNodeState state() {
        return new PersistentNodeState(storage, Path.of("some", "data"));
    }

    private long start(long nowMillis) {
        return state().newIncarnation(new NodeId("n1"), nowMillis).startedAt();
    }

    @Test
    void startTimesRiseEvenIfTheClockGoesBack() {
        assertThat(start(5_000)).isEqualTo(5_000);
        assertThat(start(1_000)).isEqualTo(5_001);
        assertThat(start(5_001)).isEqualTo(5_002);
        assertThat(start(9_000)).isEqualTo(9_000);
    }

    @Test
    void aStartTimeIsAboveAllThatTheNodeHasHeardOf() {
        state().onStartHeard(7_000);
        assertThat(start(5_000)).isEqualTo(7_001);
        state().onStartHeard(6_000);
        assertThat(start(5_000)).isEqualTo(7_002);
    }

    @Test
    void theRecordSurvivesARestart() {
        assertThat(state().record(CONFIGURED)).isEmpty();
        ClusterRecord record = ClusterRecord.initial(ID, CONFIGURED);
        state().save(record);
        assertThat(state().record(CONFIGURED)).contains(record);
    }

    @Test
    void dataOfAnotherNodeIsRefused() {
        start(1);
        assertThatThrownBy(() -> state().newIncarnation(new NodeId("n2"), 2))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("ridgeline.node = \"n2\": expected n1");
    }

    @Test
    void foundingFactsCannotBeChanged() {
        state().save(ClusterRecord.initial(ID, CONFIGURED));
        refuses(founding(64, 1, "n1", "n2", "n3"), "ridgeline.partitions = \"64\": expected 32");
        refuses(founding(32, 2, "n1", "n2", "n3"), "ridgeline.replicas = \"2\": expected 1");
        refuses(
                founding(32, 1, "n1", "n2", "n4"),
                "ridgeline.topology.static.members = \"n1,n2,n4\": expected n1,n2,n3");
        assertThat(state().record(founding(32, 1, "n1", "n2", "n3", "n4"))).isPresent();
    }

    private void refuses(FoundingFacts configured, String message) {
        assertThatThrownBy(() -> state().record(configured))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aPartitionThatMovesIsUnreplicatedOnNeitherNode() {
        ClusterRecord record = ClusterRecord.initial(ID, founding(2, 1, "n1", "n2"));
        NodeId self = new NodeId("n1");
        LayoutStore layouts = new LayoutStore(storage);
        assertThat(layouts.unreplicated(record, self, 0)).containsExactly(new PartitionId(0));

        ClusterLayout first = ClusterLayout.founding(record);
        SortedMap<PartitionId, List<NodeId>> placements = new TreeMap<>(first.placements());
        placements.put(new PartitionId(0), List.of(self, new NodeId("n2")));
        placements.put(new PartitionId(1), List.of(self));
        layouts.save(first.withPlacements(placements).withNextVersion(0));
        assertThat(layouts.unreplicated(record, self, 0)).isEmpty();
    }
}
