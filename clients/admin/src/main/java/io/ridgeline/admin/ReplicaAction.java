package io.ridgeline.admin;

/// A change of one replica by an operator.
///
/// This type may grow in later releases, so a `switch` over it needs a `default` branch.
public enum ReplicaAction {
    /// Takes the replica out of service: it stops voting, coordinating and serving reads, but keeps
    /// its data.
    DRAIN,
    /// Returns a drained replica to service. It counts towards quorums again once it has caught up.
    RETURN,
    /// Rebuilds the replica: it deletes its data, and copies the log anew at a limited rate.
    REBUILD
}
