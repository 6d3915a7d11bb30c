package io.ridgeline.engine.context;

import io.ridgeline.spi.NodeId;

/// The clock from which all shards of a node take commit times. Its readings are [Ordinals], and
/// never fall. [HybridClock] has the rules; the runtime shares one between threads.
public interface NodeClock {
    /// {@return a time at or above the wall clock, and all times that were assigned or observed}
    long now();

    /// {@return like [#now], but without the wall clock} Only this is passed to other nodes, so
    /// that a wrong wall clock does not spread.
    long latest();

    /// {@return the time of the wall clock, or that of most nodes if it is far from them}
    long wall();

    /// {@return a commit time above all readings so far} The clock rises to the last event (O1).
    ///
    /// @param events the number of ordinals to take, from 1
    long assign(int events);

    /// Makes all later commit times higher than a time.
    void raise(long time);

    /// {@return the uncorrected wall clock, in microseconds since 1970}
    long ownWallMicros();

    /// Notes the uncorrected wall clock of another node, as it was a moment ago.
    void onPeerWall(NodeId peer, long micros);
}
