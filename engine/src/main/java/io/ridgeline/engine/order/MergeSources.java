package io.ridgeline.engine.order;

import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.spi.PartitionId;

/// The partitions among which a [LogMerge] finds its sources.
public interface MergeSources {
    /// {@return the splits and merges that are known}
    Lineage lineage();

    /// {@return whether a partition owns its slots, or did so before its end}
    boolean hasBegun(PartitionId partition);

    /// {@return the source for a partition} Called at most once for each.
    MergeSource open(PartitionId partition);
}
