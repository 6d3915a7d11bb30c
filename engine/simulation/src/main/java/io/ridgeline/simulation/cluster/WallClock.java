package io.ridgeline.simulation.cluster;

import io.ridgeline.simulation.time.EventQueue;

/// The wall clock of a node, which may be wrong, drift and jump. It survives restarts.
public final class WallClock {
    private final EventQueue queue;
    private long offsetMicros;
    private double drift;

    WallClock(EventQueue queue) {
        this.queue = queue;
    }

    /// {@return the time since 1970}
    long micros() {
        long elapsed = queue.now() / 1_000;
        return SimCluster.START_MILLIS * 1_000 + elapsed + (long) (drift * elapsed) + offsetMicros;
    }

    /// Moves the clock forward, or backward for a negative number.
    public void jump(long millis) {
        offsetMicros += millis * 1_000;
    }

    /// Lets the clock gain a share of the time since the beginning of the run.
    void setDrift(double share) {
        drift = share;
    }
}
