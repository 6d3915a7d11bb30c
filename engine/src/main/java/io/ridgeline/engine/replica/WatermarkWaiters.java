package io.ridgeline.engine.replica;

import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;

/// Holds the requests that wait for the watermark of a replica, in any role.
final class WatermarkWaiters {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final DeposedWrites writes;
    private final WaitingReads reads;

    /// The index of the watermark up to which requests are answered.
    private long answeredIndex;

    WatermarkWaiters(
            ReplicaLog log, ReplicaContext context, DeposedWrites writes, WaitingReads reads) {
        this.log = log;
        this.context = context;
        this.writes = writes;
        this.reads = reads;
        this.answeredIndex = log.watermark().index();
    }

    /// Publishes the watermark if it has moved.
    ///
    /// @return whether it has. Then the role answers its own requests, and [#answer] follows
    boolean publishIfMoved() {
        if (log.watermark().index() == answeredIndex) {
            return false;
        }
        answeredIndex = log.watermark().index();
        context.publish();
        return true;
    }

    void answer() {
        writes.onConfirmed();
        reads.onConfirmed();
    }
}
