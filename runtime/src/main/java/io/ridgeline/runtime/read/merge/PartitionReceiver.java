package io.ridgeline.runtime.read.merge;

import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;

/// The side of a read or subscription in one partition of a [PartitionMerge].
public interface PartitionReceiver {
    /// {@return the cursor at which the merge begins} The merge reads with it, but does not move
    /// it.
    PartitionCursor cursor();

    /// {@return the position up to which the partition may be read now}
    ReadIndex.UpTo end();

    /// The merge has passed all events up to this one. Called before [#accept].
    default void onPassed(long sequence) {}

    /// Takes the next event. The object is valid only during the call.
    ///
    /// @return false to end the step
    boolean accept(Transaction transaction, Events event);

    /// A forward merge has passed all events of a partition that has ended.
    default void onEnded(PartitionEnd end) {}
}
