package io.ridgeline.runtime.node;

import io.ridgeline.engine.coordinator.TransferRamp;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.engine.state.Role;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.health.HostHealth;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/// The first step of a stop: the node hands its partitions over while it still serves, forwards and
/// votes (U11). The takeovers then need no other replica, and no request is refused for them. Under
/// load, the partitions move gradually (U12).
final class ShutdownHandover {
    /// The time for peers to learn of the stop, and for busy clients to be sent elsewhere.
    private static final Duration NOTICE = Duration.ofMillis(400);

    /// The longest wait for gradual transfers. Their last step needs some time, too.
    private static final Duration GRADUAL = Duration.ofNanos(TransferRamp.NANOS_MAX).plus(NOTICE);

    /// The time that must be left afterwards, for the announcement and the remaining transfers.
    private static final Duration RESERVE = Duration.ofSeconds(1);

    private static final Duration POLL = Duration.ofMillis(20);

    private final RunningNode node;
    private final HostHealth health;
    private final boolean warmsUp;

    /// The partitions that the node has coordinated during the stop.
    private final Set<Partition> coordinated = new HashSet<>();

    /// @param warmsUp whether the successors get the load gradually
    ShutdownHandover(RunningNode node, HostHealth health, boolean warmsUp) {
        this.warmsUp = warmsUp;
        this.node = node;
        this.health = health;
    }

    /// Blocks until no work is left that another node could take.
    void await(Duration limit) {
        long startNanos = System.nanoTime();
        try {
            if (warmsUp
                    && health.hasDiskLoad()
                    && !health.possibleSuccessors().isEmpty()
                    && limit.compareTo(GRADUAL.plus(RESERVE)) >= 0) {
                // The announcement would send all callers to cold nodes at once, so it comes last.
                node.loops().forEach(loop -> loop.submit(Shard::onStopPlanned));
                awaitSuccessors(Duration.ZERO, GRADUAL);
            }
            health.onStopping();
            awaitSuccessors(NOTICE, limit.minusNanos(System.nanoTime() - startNanos));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitSuccessors(Duration least, Duration limit) throws InterruptedException {
        long startNanos = System.nanoTime();
        node.partitions().allIncludingSystem().stream()
                .filter(partition -> partition.published().role() == Role.COORDINATING)
                .forEach(coordinated::add);
        for (Duration waited = Duration.ZERO;
                waited.compareTo(limit) < 0;
                waited = Duration.ofNanos(System.nanoTime() - startNanos)) {
            Set<NodeId> successors = health.possibleSuccessors();
            if (successors.isEmpty()
                    || (waited.compareTo(least) >= 0
                            && coordinated.stream()
                                    .noneMatch(each -> awaitsSuccessor(each, successors)))) {
                return;
            }
            Thread.sleep(POLL);
        }
    }

    private boolean awaitsSuccessor(Partition partition, Set<NodeId> successors) {
        NodeId coordinator = partition.coordinator();
        return (coordinator == null || coordinator.equals(node.self().node()))
                && partition.replicas().stream().anyMatch(successors::contains);
    }
}
