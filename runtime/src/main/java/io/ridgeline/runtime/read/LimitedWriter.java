package io.ridgeline.runtime.read;

import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.read.cursor.PartitionCursor;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;

/// Writes the events of one read to its responses, and counts them against its limit.
final class LimitedWriter {
    private static final int READ_RESPONSE_EVENTS = 1;

    private final EventFilter filter;
    private final CallAccess access;

    /// The number of events that the limit still allows.
    private long left;

    LimitedWriter(ReadPlan plan, CallAccess access) {
        this.filter = plan.filter();
        this.access = access;
        left = plan.limit();
    }

    boolean isAtLimit() {
        return left <= 0;
    }

    /// Writes an event, unless the filter or the caller's rights exclude it.
    ///
    /// @return whether the step may go on
    boolean write(
            PartitionCursor cursor, Transaction transaction, Events event, ReadOutput output) {
        if (cursor.writer()
                .write(
                        output.response(),
                        READ_RESPONSE_EVENTS,
                        access,
                        filter,
                        transaction,
                        event)) {
            left--;
        }
        return output.onWritten() && left > 0;
    }
}
