package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.ClusterView;
import io.ridgeline.spi.topology.Health;
import io.ridgeline.spi.topology.Member;
import io.ridgeline.spi.topology.Topology;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/// Tests the contract of [Topology]. To test a plugin, extend this class.
public abstract class TopologyContract {

    /// For subclasses.
    protected TopologyContract() {}

    /// {@return a running topology of which the given node is a member}
    protected abstract Topology topology(NodeId self);

    @Test
    void hasAFirstViewWithThisNode() {
        NodeId self = new NodeId("a");
        try (Topology topology = topology(self)) {
            ClusterView view = topology.view();
            assertThat(view.self()).isEqualTo(self);
            assertThat(view.member(self)).isPresent();
            assertThat(view.members())
                    .isSortedAccordingTo((one, other) -> one.node().compareTo(other.node()));
        }
    }

    @Test
    void knowsTheFoundersFromTheStart() {
        try (Topology topology = topology(new NodeId("a"))) {
            ClusterView view = topology.view();
            assertThat(view.founders())
                    .isNotEmpty()
                    .isSortedAccordingTo((one, other) -> one.node().compareTo(other.node()));
            assertThat(topology.view().founders()).isEqualTo(view.founders());
        }
    }

    @Test
    void reportsAStartTimeOnlyWithFailureDetection() {
        NodeId self = new NodeId("a");
        try (Topology topology = topology(self)) {
            ClusterView view = topology.view();
            Member own = view.member(self).orElseThrow();
            assertThat(own.health()).isIn(Health.ALIVE, Health.UNKNOWN);
            assertThat(own.startedAt() > 0).isEqualTo(own.health() == Health.ALIVE);
        }
    }

    @Test
    void notifiesListenersOnlyOfLaterViews() {
        List<ClusterView> heard = new CopyOnWriteArrayList<>();
        try (Topology topology = topology(new NodeId("a"))) {
            ClusterView before = topology.view();
            topology.onChange(heard::add);
            assertThat(heard).doesNotContain(before);
        }
    }

    @Test
    void canBeClosedTwice() {
        Topology topology = topology(new NodeId("a"));
        topology.close();
        topology.close();
        assertThat(topology.view().members()).isNotEmpty();
    }
}
