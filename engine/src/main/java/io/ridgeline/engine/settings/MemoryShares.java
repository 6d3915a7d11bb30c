package io.ridgeline.engine.settings;

/// The memory that a shard may use for all of its partitions together, in bytes.
///
/// @param forwarded unanswered transactions of other nodes; further ones are refused with
///   `OVERLOADED`
/// @param recent the newest entries, which coordinators send to the other replicas; older ones are
///   read from the log
/// @param buffered writes that arrived before the entries that they follow; catch-up brings those
///   that do not fit
public record MemoryShares(long forwarded, long recent, long buffered) {
    /// Shares that suit a node with 256 MB of heap and one shard.
    public static final MemoryShares DEFAULT = new MemoryShares(24L << 20, 16L << 20, 16L << 20);
}
