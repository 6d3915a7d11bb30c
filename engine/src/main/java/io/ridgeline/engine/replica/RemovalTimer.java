package io.ridgeline.engine.replica;

import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.ToCoordinator.RemovalRequest;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.transport.Lane;

/// Asks the coordinator for the consent to remove this replica, as long as a layout wants the
/// partition on other nodes (N8).
///
/// The replica cannot decide this alone: a configuration that it has not heard of may name it.
final class RemovalTimer {
    private final ReplicaLog log;
    private final ReplicaHost context;

    private long requestAt = Long.MAX_VALUE;

    RemovalTimer(ReplicaLog log, ReplicaHost context) {
        this.log = log;
        this.context = context;
    }

    /// Starts or stops, after a layout may have changed the placement.
    void review() {
        if (log.replicas().isPlacedOn(context.self())) {
            requestAt = Long.MAX_VALUE;
        } else if (requestAt == Long.MAX_VALUE) {
            requestAt = context.now() + context.timings().detectorNanos();
            context.wakeBy(requestAt);
        }
    }

    void onTimer(long nowNanos) {
        if (requestAt == Long.MAX_VALUE) {
            return;
        }
        if (nowNanos >= requestAt) {
            requestAt = nowNanos + context.timings().detectorNanos();
            if (!hasChildHere()) {
                // One of them coordinates once the partition has moved.
                for (NodeId node : log.replicas().placement().nodes()) {
                    context.send(node, Lane.CONTROL, new RemovalRequest(log.promises().header()));
                }
            }
        }
        context.wakeBy(requestAt);
    }

    /// The replica of a child needs this one until it is removed itself (E8).
    private boolean hasChildHere() {
        return context.lineage().childrenOf(context.partition()).stream()
                .anyMatch(context::hasReplica);
    }
}
