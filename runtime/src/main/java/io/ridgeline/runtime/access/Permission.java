package io.ridgeline.runtime.access;

/// A permission that a call needs. Every authenticated user may also see the status and the metrics
/// of a node.
public enum Permission {
    /// Read events and subscribe to them.
    READ,
    /// Append events.
    WRITE,
    /// Trim streams.
    TRIM,
    /// Erase events.
    ERASE,
    /// Change the state of nodes and partitions.
    OPERATE,
    /// Add and remove users.
    MANAGE_USERS
}
