package io.ridgeline.runtime.layout;

import static io.ridgeline.runtime.layout.TestLayouts.founded;
import static io.ridgeline.runtime.layout.TestLayouts.members;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.v1.Balance;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.ZoneRisk;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Random clusters in two to five zones, one of which is preferred.
class PreferredZoneProperties {
    private static final int SEEDS = 300;
    private static final int NODES_MAX = 12;

    private static ChangeLayoutRequest prefer(String zone) {
        return ChangeLayoutRequest.newBuilder()
                .setBalance(Balance.newBuilder().setPreferredZone(zone))
                .build();
    }

    private static ClusterLayout plan(
            ClusterLayout layout, IntFunction<String> zone, ChangeLayoutRequest change) {
        return TestLayouts.planner(layout, members(NODES_MAX, zone), layout.replicas())
                .plan(change);
    }

    private static void assertSafeAndCoordinatedIn(String zone, ClusterLayout layout, int seed) {
        layout.placements()
                .forEach((partition, nodes) -> {
                    List<String> zones =
                            nodes.stream()
                                    .map(node -> layout.zones().getOrDefault(node, ""))
                                    .toList();
                    int majority = nodes.size() / 2 + 1;
                    assertThat(zones.getFirst()).as("seed %d", seed).isEqualTo(zone);
                    assertThat(ZoneRisk.of(zones, majority, majority, layout.zones().values()))
                            .as("seed %d, partition %s", seed, partition)
                            .isEmpty();
                });
    }

    @Test
    void everyPartitionIsSafeAndCoordinatedThereAlsoAfterLaterChanges() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            int zones = random.nextInt(2, 6);
            int evenly = Math.max(zones, 4);
            List<Integer> zoneOf =
                    IntStream.range(0, NODES_MAX)
                            .mapToObj(node -> node < evenly ? node % zones : random.nextInt(zones))
                            .toList();
            IntFunction<String> zone = node -> "z" + zoneOf.get(node);
            ClusterLayout founded =
                    founded(
                            random.nextInt(evenly, 10),
                            random.nextInt(1, 70),
                            zones == 2 ? 4 : 3,
                            zone);

            ClusterLayout layout = plan(founded, zone, prefer("z1"));

            assertSafeAndCoordinatedIn("z1", layout, seed);
            assertThat(ClusterLayout.decode(layout.encode())).isEqualTo(layout);
            assertThat(Balancer.balance(layout)).as("seed %d", seed).isEqualTo(layout);
            assertSafeAndCoordinatedIn(
                    "z1", plan(layout, zone, TestLayouts.add("n10", "n11")), seed);
            assertSafeAndCoordinatedIn("z0", plan(layout, zone, prefer("z0")), seed);
        }
    }

    @Test
    void aZoneWithoutNodesIsRefused() {
        assertThatThrownBy(() -> plan(founded(3, 4, 3, _ -> "a"), _ -> "a", prefer("b")))
                .hasMessageContaining("no node is in zone b");
    }

    @Test
    void aBalanceTakesTheZonesThatTheNodesHaveNow() {
        ClusterLayout layout =
                plan(founded(6, 16, 3, _ -> ""), node -> "z" + node / 2, prefer("z2"));

        assertSafeAndCoordinatedIn("z2", layout, 0);
    }
}
