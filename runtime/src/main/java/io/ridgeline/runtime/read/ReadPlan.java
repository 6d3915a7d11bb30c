package io.ridgeline.runtime.read;

import io.ridgeline.runtime.shard.Partition;
import java.util.List;

/// The partitions and streams that a read call reads.
///
/// @param parts one for each partition or stream; they are read in turn, page by page
/// @param limit the maximum number of events; [Long#MAX_VALUE] for no limit
/// @param latest whether the read is linearizable
/// @param filter selects the events to return
record ReadPlan(List<Part> parts, long limit, boolean latest, EventFilter filter) {

    /// The part of a read in one partition.
    ///
    /// @param visibleSequence the last sequence that the client has already seen and that the read
    ///   must be able to see; -1 for none
    record Part(PartitionCursor cursor, long visibleSequence) {

        Partition partition() {
            return cursor.partition();
        }
    }
}
