package io.ridgeline.it.kurrentdb.errors;

/// The states through which a [FailingCluster] goes, in this order.
enum Stage {
    /// The client's node has as many subscriptions as it allows.
    OVERLOADED,

    /// Three nodes run.
    HEALTHY,

    /// The user `leaver` and the persistent subscriptions `doomed-LANGUAGE` are removed.
    REMOVED,

    /// The client's node, which coordinates, is killed.
    KILLED,

    /// The client's node stops in order.
    STOPPED,

    /// The client's node is the last one.
    NO_QUORUM,

    /// The client's node does not answer.
    FROZEN,

    /// No node runs.
    DOWN
}
