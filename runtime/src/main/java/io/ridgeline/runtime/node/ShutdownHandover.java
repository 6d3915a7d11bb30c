package io.ridgeline.runtime.node;

import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.health.HostHealth;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/// The first step of a stop: the node hands its partitions over while it still serves, forwards and
/// votes (U11). The takeovers then need no other replica, and no request is refused for them.
final class ShutdownHandover {
    /// The time for peers to learn of the stop, and for busy clients to be sent elsewhere.
    private static final Duration NOTICE = Duration.ofMillis(400);

    private static final Duration POLL = Duration.ofMillis(20);

    private final NodeId self;
    private final HostHealth health;
    private final List<Partition> coordinated;

    ShutdownHandover(RunningNode node, HostHealth health) {
        self = node.self().node();
        this.health = health;
        coordinated =
                node.partitions().allIncludingSystem().stream()
                        .filter(partition -> partition.published().role() == Role.COORDINATING)
                        .toList();
    }

    /// Announces the stop, and blocks until no work is left that another node could take.
    void await(Duration limit) {
        health.onStopping();
        long startNanos = System.nanoTime();
        try {
            Duration waited = Duration.ZERO;
            while (waited.compareTo(limit) < 0 && !isDone(waited)) {
                Thread.sleep(POLL);
                waited = Duration.ofNanos(System.nanoTime() - startNanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isDone(Duration waited) {
        Set<NodeId> successors = health.possibleSuccessors();
        return successors.isEmpty()
                || (waited.compareTo(NOTICE) >= 0
                        && coordinated.stream()
                                .noneMatch(each -> awaitsSuccessor(each, successors)));
    }

    private boolean awaitsSuccessor(Partition partition, Set<NodeId> successors) {
        NodeId coordinator = partition.coordinator();
        return (coordinator == null || coordinator.equals(self))
                && partition.replicas().stream().anyMatch(successors::contains);
    }
}
