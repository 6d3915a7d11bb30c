package io.ridgeline.runtime.time;

import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.spi.NodeId;

/// The parts of a node that its shards and its readers share for the cluster order.
public record NodeTime(SharedClock clock, CeilingStore ceiling, ClosedTimeWaiters waiters) {
    /// {@return the parts for a node that has not started yet}
    public static NodeTime of(NodeId self, WallClock wall, NodeThreads threads) {
        SharedClock clock = new SharedClock(self, wall);
        return new NodeTime(
                clock,
                new CeilingStore(threads.pool("ceiling", 1)),
                new ClosedTimeWaiters(clock, threads.timer("closed-times")));
    }
}
