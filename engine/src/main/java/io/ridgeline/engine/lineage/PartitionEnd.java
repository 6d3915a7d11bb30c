package io.ridgeline.engine.lineage;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.LogPosition;
import java.util.List;

/// The end of a partition that was split or merged.
///
/// @param position the position of the end entry
/// @param lastSequence the last sequence before it; −1 if there is none. Only trims, which readers
///   do not see, take later ones
/// @param children the partitions that continue its keys, ascending
public record PartitionEnd(LogPosition position, long lastSequence, List<PartitionId> children) {
    public PartitionEnd {
        children = List.copyOf(children);
    }
}
