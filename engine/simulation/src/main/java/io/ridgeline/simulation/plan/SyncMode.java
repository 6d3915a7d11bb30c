package io.ridgeline.simulation.plan;

/// The behaviour of a node during a sync, and the durable position that its storage reports
/// afterwards.
public enum SyncMode {
    /// The node waits for the sync.
    BLOCKING,

    /// The node takes inputs, which may truncate entries that are being synced. The durable
    /// position is the last synced entry that still exists.
    OVERLAPPING,

    /// Like [#OVERLAPPING], but the durable position is the last synced entry even if it has been
    /// truncated since, so the engine has to compare epochs (C7).
    OVERLAPPING_BY_POSITION
}
