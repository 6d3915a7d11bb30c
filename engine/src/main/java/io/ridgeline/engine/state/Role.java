package io.ridgeline.engine.state;

/// The role of a replica.
public enum Role {
    /// There is no replica here, or it has not started yet.
    NONE,
    /// A follower: copies the coordinator's log.
    FOLLOWING,
    /// A candidate: asks for promises, or copies the best log.
    TAKING_OVER,
    /// The coordinator: orders the writes of the partition.
    COORDINATING,
    /// Stopped by a storage failure, an internal error, a newer incarnation or a higher history.
    STOPPED
}
