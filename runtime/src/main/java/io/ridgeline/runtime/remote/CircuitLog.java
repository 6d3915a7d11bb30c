package io.ridgeline.runtime.remote;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.time.Duration;
import org.jboss.logging.Logger;

/// Logs the changes of the circuit breakers for one node. Those of its partitions mostly open and
/// close together, so one line stands for all equal changes of the next seconds. Thread-safe.
final class CircuitLog {
    private static final Logger LOG = Logger.getLogger(CircuitLog.class);
    private static final long QUIET_NANOS = Duration.ofSeconds(10).toNanos();

    private final NodeId node;
    private boolean wasOpening;
    private long loggedAtNanos;

    CircuitLog(NodeId node) {
        this.node = node;
    }

    void onOpened(PartitionId partition) {
        if (isNews(true, System.nanoTime())) {
            LOG.warnf(
                    "node %s does not answer requests for partition %s, and perhaps for others: clients"
                            + " get CIRCUIT_OPEN here until it does, or another node coordinates them",
                    node, partition);
        }
    }

    void onClosed(PartitionId partition) {
        if (isNews(false, System.nanoTime())) {
            LOG.infof(
                    "node %s answers requests for partition %s again, and perhaps for others",
                    node, partition);
        }
    }

    /// {@return whether a change needs a line} If so, it counts as logged.
    synchronized boolean isNews(boolean isOpening, long nowNanos) {
        if (isOpening == wasOpening && nowNanos - loggedAtNanos < QUIET_NANOS) {
            return false;
        }
        wasOpening = isOpening;
        loggedAtNanos = nowNanos;
        return true;
    }
}
