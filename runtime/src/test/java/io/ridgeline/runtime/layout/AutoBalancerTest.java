package io.ridgeline.runtime.layout;

import static io.ridgeline.runtime.layout.TestLayouts.add;
import static io.ridgeline.runtime.layout.TestLayouts.founded;
import static io.ridgeline.runtime.layout.TestLayouts.members;
import static io.ridgeline.runtime.layout.TestLayouts.node;
import static io.ridgeline.runtime.layout.TestLayouts.replace;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.Member;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.junit.jupiter.api.Test;

class AutoBalancerTest {
    private static final ClusterLayout THREE = founded(3, 8, 3, i -> "z" + i).withNextVersion(0);

    private final SortedMap<NodeId, Member> running = members(3, i -> "z" + i);
    private final AutoBalancer balancer = new AutoBalancer(Duration.ofNanos(10));

    private Optional<ChangeLayoutRequest> next(ClusterLayout layout, long nanos) {
        return balancer.next(layout, running, nanos)
                .map(change -> change.toBuilder().clearExpectedVersion().build());
    }

    private void start(int number, Map<String, String> labels) {
        running.put(node(number), new Member(node(number), "", "", labels));
    }

    @Test
    void newNodesAreAddedButNotSparesOrRemovedNodes() {
        start(3, Map.of());
        start(4, Map.of("spare", "true"));
        assertThat(next(THREE, 0)).contains(add("n3"));
        assertThat(next(TestLayouts.planner(THREE, running, 3).plan(replace("n0", "n3")), 1))
                .isEmpty();
    }

    @Test
    void aSpareOfTheSameZoneReplacesANodeAfterUninterruptedSilence() {
        start(3, Map.of("spare", "true", "zone", "z0"));
        start(4, Map.of("spare", "true", "zone", "z1"));
        running.remove(node(1));
        assertThat(next(THREE, 0)).isEmpty();
        start(1, Map.of());
        assertThat(next(THREE, 5)).isEmpty();
        running.remove(node(1));
        assertThat(next(THREE, 6)).isEmpty();
        assertThat(next(THREE, 15)).isEmpty();
        assertThat(next(THREE, 16)).contains(replace("n1", "n4"));
    }

    @Test
    void theTimeInWhichThisNodeWasCutOffDoesNotCount() {
        running.tailMap(node(1)).clear();
        assertThat(next(THREE, 0)).isEmpty();
        start(1, Map.of());
        start(3, Map.of());
        assertThat(next(THREE, 100)).isEmpty();
    }
}
