package io.ridgeline.it.kurrentdb.errors;

/// The states through which a [FailingCluster] goes, in this order.
enum Stage {
    /// The client's node is a single one, and an event of the stream `damaged` is damaged.
    DAMAGED,

    /// That node has no memory for further subscriptions.
    OUT_OF_MEMORY,

    /// The client's node has as many subscriptions as it allows.
    OVERLOADED,

    /// Three nodes run.
    HEALTHY,

    /// The client's node has a full disk, and sends its callers away.
    SICK,

    /// The client's node, which coordinates, has a full disk, too.
    DISK_FULL,

    /// The disks have space again. The user `leaver` and the persistent subscriptions
    /// `doomed-LANGUAGE` are removed.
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
    DOWN;

    boolean needsFullDisk() {
        return this == SICK || this == DISK_FULL;
    }
}
