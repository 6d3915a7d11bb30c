package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.Suspension;

/// Tells the replicas that an operator rebuilds to delete their data (N9).
///
/// A replica deletes its data only after the others have confirmed its [Suspension] without it, so
/// a write quorum of them has all of its confirmed entries.
public final class Suspensions {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final Replication replication;
    private long remindAt = Long.MIN_VALUE;

    /// Serves one epoch.
    public Suspensions(ReplicaLog log, ReplicaContext context, Replication replication) {
        this.log = log;
        this.context = context;
        this.replication = replication;
    }

    /// Reminds the replicas that are to be rebuilt, until they are readmitted.
    public void review() {
        if (!log.replicas().isSettled() || log.memberships().latest().suspensions().isEmpty()) {
            return;
        }
        boolean isDue = context.now() >= remindAt;
        for (Suspension suspension : log.memberships().latest().suspensions()) {
            if (suspension.rebuild() && replication.of(suspension.node()) != null) {
                if (isDue) {
                    remindAt = context.now() + context.timings().detectorNanos();
                    replication.remove(suspension.node(), suspension.storageId());
                }
                context.wakeBy(remindAt);
            }
        }
    }
}
