package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.message.ToCoordinator.HorizonGrant;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.spi.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Closes times for the nodes whose ordered readers wait for this partition. It appends nothing,
/// and no write waits for it.
public final class TimeCloser {
    private static final int UNCONFIRMED_MAX = 16;

    private final ReplicaLog log;
    private final ReplicaContext context;
    private final Restore restore;
    private final Horizon horizon;

    /// The time for which each node waits.
    private final Map<NodeId, Long> waiting = new TreeMap<>();

    /// Closed times whose position is not confirmed yet, oldest first.
    private final Deque<ClosedTime> unconfirmed = new ArrayDeque<>();

    private @Nullable ClosedTime confirmed;
    private long wanted;
    private long closed;

    /// Serves one epoch.
    public TimeCloser(ReplicaLog log, ReplicaContext context, Restore restore) {
        this.log = log;
        this.context = context;
        this.restore = restore;
        this.horizon = new Horizon(log, context);
    }

    /// A node waits until a time is closed. It asks again if the answer is lost.
    public void onRequest(NodeId node, long time) {
        if (confirmed != null && confirmed.time() >= time) {
            context.sendClosed(node, confirmed);
        } else {
            waiting.merge(node, time, Math::max);
            wanted = Math.max(wanted, time);
            context.touch();
        }
    }

    /// A replica has granted a horizon.
    public void onGrant(NodeId node, HorizonGrant grant) {
        horizon.onGrant(node, grant.header().storageId(), grant.round());
        context.touch();
    }

    /// Closes times up to the horizon, and announces the latest one whose position is confirmed.
    public void endTurn() {
        if (waiting.isEmpty()) {
            return;
        }
        if (wanted > closed && mayClose()) {
            close(Math.min(Math.max(wanted, context.clock().now()), horizon.extendFor(wanted)));
        }
        announceConfirmed();
    }

    /// Entries without a time, or with a restored one, could follow (O12). After its end, a
    /// partition leaves closing to its children.
    private boolean mayClose() {
        return log.times().areAssigned()
                && !restore.isActive()
                && log.endEntry() == null
                && unconfirmed.size() < UNCONFIRMED_MAX;
    }

    private void close(long time) {
        if (time <= closed) {
            return;
        }
        closed = time;
        // Later entries get later times (O3).
        context.clock().raise(time);
        // Earlier ones may still be confirmed (O4), also those of earlier epochs (O10).
        unconfirmed.add(
                new ClosedTime(
                        log.partition(),
                        log.promises().history(),
                        time,
                        log.last(),
                        log.nextSequence() - 1));
    }

    private void announceConfirmed() {
        ClosedTime latest = null;
        while (!unconfirmed.isEmpty()
                && unconfirmed.element().position().index() <= log.watermark().index()) {
            latest = unconfirmed.remove();
        }
        if (latest == null) {
            return;
        }
        confirmed = latest;
        for (NodeId node : waiting.keySet()) {
            context.sendClosed(node, latest);
        }
        long time = latest.time();
        waiting.values().removeIf(awaited -> awaited <= time);
    }
}
