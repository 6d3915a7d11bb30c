package io.ridgeline.runtime.read.scan;

import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndexes;
import org.jspecify.annotations.Nullable;

/// The node and the reader of one scan or lookup.
///
/// @param access the events that the reader may see
/// @param deadlineNanos the time at which it stops waiting for other nodes
/// @param wake continues the reader after it had to wait; any thread may call it
/// @param memory counts the scan and its filter; null if the reader never waits while it has them,
///   or counts them itself
public record ScanContext(
        MergeContext merges,
        ReadIndexes readIndexes,
        RemovalSummaries removalSummaries,
        CallAccess access,
        long deadlineNanos,
        Runnable wake,
        @Nullable CallMemory memory) {
    /// {@return the replicas that it may read}
    public LocalPartitions partitions() {
        return merges.partitions();
    }
}
