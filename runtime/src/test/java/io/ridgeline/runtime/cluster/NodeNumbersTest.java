package io.ridgeline.runtime.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Ordinals;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeNumbersTest {
    private static SortedSet<NodeId> nodes(String... names) {
        return Stream.of(names).map(NodeId::new).collect(Collectors.toCollection(TreeSet::new));
    }

    private static ClusterLayout layout(
            SortedSet<NodeId> present,
            SortedSet<NodeId> removed,
            SortedMap<NodeId, Integer> numbers) {
        SortedMap<NodeId, String> zones = new TreeMap<>();
        present.forEach(node -> zones.put(node, ""));
        return new ClusterLayout(
                0, 1, 1, zones, removed, new TreeMap<>(), Lineage.NONE, numbers, "");
    }

    @Test
    void nodesKeepTheirNumbersWhenOthersJoinOrLeave() {
        ClusterLayout founding = layout(nodes("b", "c"), nodes(), new TreeMap<>());
        ClusterLayout replaced = layout(nodes("a", "c"), nodes("b"), founding.numbers());

        assertThat(founding.numbers().values()).containsExactly(0, 1);
        assertThat(replaced.numbers().values()).containsExactly(2, 0, 1);
        assertThat(ClusterLayout.decode(founding.encode())).isEqualTo(founding);
        assertThat(ClusterLayout.decode(replaced.encode())).isEqualTo(replaced);
    }

    @Test
    void onceAllNumbersAreTakenANewNodeGetsThatOfARemovedOne() {
        SortedSet<NodeId> present =
                nodes(
                        IntStream.range(0, Ordinals.NODES_MAX)
                                .mapToObj(each -> "n" + each)
                                .toArray(String[]::new));
        SortedMap<NodeId, Integer> full = NodeNumbers.complete(Map.of(), present, Set.of());
        present.remove(new NodeId("n7"));
        present.add(new NodeId("new"));

        assertThat(NodeNumbers.complete(full, present, nodes("n7")).get(new NodeId("new")))
                .isEqualTo(full.get(new NodeId("n7")));
    }
}
