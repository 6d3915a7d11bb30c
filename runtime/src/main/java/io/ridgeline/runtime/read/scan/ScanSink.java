package io.ridgeline.runtime.read.scan;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.PartitionId;

/// Takes the events of an [EventScan], and learns of its progress.
public interface ScanSink {
    /// Takes the next event that the reader may see and that matches the filter.
    ///
    /// @return false to end the step
    boolean accept(StoredEvent event);

    /// The scan has passed further events, whether or not they were delivered.
    default void onPassed(long events) {}

    /// The scan is about to read a child, or a partition whose turn has come in a merge.
    default void onBegun(ScanLane lane) {}

    /// An ordered scan has its first checkpoint, and has delivered nothing yet.
    default void onOrdered() {}

    /// A merge, or a subscription to a partition, has passed the last event of a partition that has
    /// ended.
    default void onEnded(PartitionId partition, PartitionEnd end) {}
}
