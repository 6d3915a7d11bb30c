package io.ridgeline.runtime.layout;

import static io.ridgeline.runtime.layout.TestLayouts.add;
import static io.ridgeline.runtime.layout.TestLayouts.founded;
import static io.ridgeline.runtime.layout.TestLayouts.members;
import static io.ridgeline.runtime.layout.TestLayouts.node;
import static io.ridgeline.runtime.layout.TestLayouts.remove;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Random clusters, with and without zones.
class BalancerProperties {
    private static final int SEEDS = 300;

    private static void forAll(int zones, Consumer<ClusterLayout> check) {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int replicas = random.nextInt(1, 6);
            ClusterLayout layout =
                    founded(
                            replicas + random.nextInt(1, 5),
                            random.nextInt(1, 70),
                            replicas,
                            _ -> "z" + random.nextInt(zones));
            try {
                check.accept(layout);
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + layout, e);
            }
        }
    }

    private static ClusterLayout plan(ClusterLayout layout, ChangeLayoutRequest change) {
        return TestLayouts.planner(layout, members(12, _ -> "z0"), layout.replicas()).plan(change);
    }

    private static SortedMap<PartitionId, List<NodeId>> ofClients(ClusterLayout layout) {
        return layout.placements().headMap(ClusterLayout.SYSTEM);
    }

    private static long held(ClusterLayout layout, NodeId node) {
        return ofClients(layout).values().stream().filter(nodes -> nodes.contains(node)).count();
    }

    private static long copies(ClusterLayout before, ClusterLayout after) {
        return ofClients(after).keySet().stream()
                .flatMap(id ->
                        after.nodesOf(id).stream()
                                .filter(node -> !before.nodesOf(id).contains(node)))
                .count();
    }

    private static void assertEven(Stream<Long> counts) {
        List<Long> sorted = counts.sorted().toList();
        assertThat(sorted.getLast() - sorted.getFirst()).as("%s", sorted).isLessThanOrEqualTo(1);
    }

    private static void assertCompleteAndInMostZones(ClusterLayout layout) {
        int zones = Set.copyOf(layout.zones().values()).size();
        layout.placements()
                .forEach((id, nodes) -> {
                    int count = nodes.size();
                    assertThat(nodes)
                            // Only a balance removes a replica of the system partition.
                            .hasSizeBetween(
                                    id.isSystem() ? layout.systemReplicas() : layout.replicas(),
                                    id.isSystem() ? 5 : layout.replicas())
                            .doesNotHaveDuplicates()
                            .isSubsetOf(layout.nodes());
                    assertThat(nodes.stream().map(node -> layout.zones().get(node)).distinct())
                            .hasSize(Math.min(count, zones));
                });
    }

    @Test
    void newNodesGetEqualSharesWithTheFewestMoves() {
        forAll(
                1,
                before -> {
                    ClusterLayout after = plan(before, add("n10", "n11"));
                    assertEven(after.nodes().stream().map(node -> held(after, node)));
                    assertEven(
                            after.nodes().stream()
                                    .map(node ->
                                            ofClients(after).values().stream()
                                                    .filter(nodes -> nodes.getFirst().equals(node))
                                                    .count()));
                    long total = (long) ofClients(after).size() * after.replicas();
                    int nodes = after.nodes().size();
                    // The old nodes keep as much of the remainder as they can.
                    assertThat(copies(before, after))
                            .isEqualTo(
                                    2 * (total / nodes) + Math.max(0, total % nodes - (nodes - 2)));
                });
    }

    @Test
    void onlyTheReplicasOfARemovedNodeMove() {
        forAll(
                3,
                before -> {
                    ClusterLayout after = plan(before, remove("n0"));
                    assertCompleteAndInMostZones(after);
                    assertThat(copies(before, after)).isEqualTo(held(before, node(0)));
                    assertThat(ClusterLayout.decode(after.encode())).isEqualTo(after);
                });
    }

    @Test
    void balancingSpreadsOverZonesFirstAndThenEvenlyWithinEachZone() {
        forAll(
                4,
                founded -> {
                    SortedMap<PartitionId, List<NodeId>> skewed =
                            new TreeMap<>(founded.placements());
                    skewed.replaceAll(
                            (_, nodes) -> founded.nodes().stream().limit(nodes.size()).toList());
                    ClusterLayout after = Balancer.balance(founded.withPlacements(skewed));
                    assertCompleteAndInMostZones(after);
                    for (String zone : after.zones().values()) {
                        assertEven(
                                after.nodes().stream()
                                        .filter(node -> zone.equals(after.zones().get(node)))
                                        .map(node -> held(after, node)));
                    }
                    assertThat(Balancer.balance(after)).isEqualTo(after);
                });
    }

    @Test
    void theLargestClusterCanGrow() {
        assertCompleteAndInMostZones(
                plan(founded(9, 4_096, 3, i -> "z" + i % 3), add("n10", "n11")));
    }
}
