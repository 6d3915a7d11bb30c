package io.ridgeline.engine.health;

import io.ridgeline.spi.NodeId;
import java.util.List;

/// The state of a host, and the evidence for it.
///
/// @param nanos the duration of a sync, or the delay of messages; 0 in the other states
/// @param peerNanos the same on a peer that is well
/// @param peers that peer; if the host is cut off, the nodes that it cannot reach
public record Diagnosis(HostState state, long nanos, long peerNanos, List<NodeId> peers) {
    /// The diagnosis of a host without symptoms.
    public static final Diagnosis WELL = new Diagnosis(HostState.WELL, 0, 0, List.of());

    static final Diagnosis BEHIND = new Diagnosis(HostState.BEHIND, 0, 0, List.of());

    static final Diagnosis FULL_DISK = new Diagnosis(HostState.FULL_DISK, 0, 0, List.of());

    static final Diagnosis STOPPING = new Diagnosis(HostState.STOPPING, 0, 0, List.of());

    public Diagnosis {
        peers = List.copyOf(peers);
    }

    public boolean isWell() {
        return state == HostState.WELL;
    }
}
