package io.ridgeline.admin;

import java.util.stream.Stream;

/// The state of a replica as its coordinator sees it; see [ClusterHealth.Replica#degraded].
enum ReplicaState {
    INTACT,
    DRAINED,
    SILENT,
    STALLED,
    JOINING,
    DAMAGED,
    BEHIND,
    /// A state that only a later release knows.
    DEGRADED;

    static ReplicaState of(ClusterHealth.Replica replica) {
        return replica.degraded().isEmpty()
                ? INTACT
                : Stream.of(values())
                        .filter(state -> state.name().equals(replica.degraded()))
                        .findFirst()
                        .orElse(DEGRADED);
    }
}
