package io.ridgeline.runtime.trace;

import java.util.Locale;

/// The phases of an append on a node, in their order.
public enum WritePhase {
    /// Waiting for the thread of the bucket.
    QUEUE,
    /// Checking ids and conditions, and assigning positions, for all appends of the turn.
    ORDER,
    /// Handing the entries to the transport.
    REPLICATE,
    /// Writing the entries to the local disk.
    FSYNC,
    /// Waiting for the other replicas after that.
    QUORUM,
    /// Publishing the watermark. It includes the fsync of later appends in the same turn.
    CONFIRM,
    /// Waiting for another node that coordinates the partition, instead of the five phases before.
    FORWARD,
    /// Encoding the answer and handing it to the connection.
    REPLY;

    /// {@return the name in metrics and traces}
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
