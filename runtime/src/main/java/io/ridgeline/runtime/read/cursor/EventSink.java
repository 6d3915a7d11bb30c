package io.ridgeline.runtime.read.cursor;

import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;

/// Receives events one at a time.
public interface EventSink {

    /// Receives the next event. The object is valid only during the call.
    ///
    /// @return false to stop
    boolean accept(Partition partition, Transaction transaction, Events event);
}
