package io.ridgeline.simulation.disk;

/// A rule for storage plugins. Each can be turned off, which creates a mutant that the checker must
/// find.
public enum DiskRule {
    /// A durable position names an entry, not just an index, and truncation lowers it at once (C7).
    DURABLE_FOLLOWS_TRUNCATION,
    /// If the latest hard state cannot be read, an older copy does not replace it (C8).
    HARD_STATE_IS_NEWEST,
    /// An empty disk gets a new storage id (C9).
    NEW_ID_WHEN_EMPTY,
    /// Data recovered from the page cache is synced before it counts (C11).
    RECOVERED_IS_SYNCED,
    /// Only writes that were never durable are cut off as torn (C12).
    ONLY_TORN_IS_CUT,
    /// Truncation also removes entries from the indexes (C14).
    INDEXES_FOLLOW_TRUNCATION,
    /// The saved watermark never exceeds the durable log (H9).
    WATERMARK_WITHIN_DURABLE,
    /// A failed fsync is never retried.
    FAILED_SYNC_STOPS,
    /// A sync succeeds only after the data is on disk.
    SYNC_IS_REAL,
    /// Every read verifies the checksum.
    READS_ARE_VERIFIED,
    /// Some disk space is reserved for hard states and epoch starts (H18).
    SPACE_IS_RESERVED,
    /// Truncated entries do not return after a later sync.
    TRUNCATION_IS_DURABLE,
    /// The copy of a bucket has only confirmed entries (H21).
    COPY_IS_CONFIRMED
}
