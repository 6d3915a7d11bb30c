package io.ridgeline.runtime.read.cursor;

import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.RecordedEventWriter;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;

/// Writes the events that a cursor has read into responses, and marks those that follow omitted
/// ones.
public final class EventWriter {
    private final PartitionId partition;
    private final int history;
    private boolean afterGap;

    EventWriter(PartitionId partition, int history) {
        this.partition = partition;
        this.history = history;
    }

    /// Writes an event, if the caller may see it and the filter matches.
    ///
    /// @param field the number of the field in the enclosing message
    /// @return whether it was written
    public boolean write(
            ProtoOutput out,
            int field,
            CallAccess access,
            EventFilter filter,
            Transaction transaction,
            Events event) {
        if (!access.canSee(event) || filter.hides(event)) {
            afterGap = true;
            return false;
        }
        if (!filter.matches(event)) {
            return false;
        }
        RecordedEventWriter.write(out, field, partition, history, transaction, event, afterGap);
        afterGap = false;
        return true;
    }

    /// {@return whether events were omitted since the last one that was written}
    public boolean isAfterGap() {
        return afterGap;
    }

    /// Notes that events were omitted.
    public void onGap() {
        afterGap = true;
    }
}
