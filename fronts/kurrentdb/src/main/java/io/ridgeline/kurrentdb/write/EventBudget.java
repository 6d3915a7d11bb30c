package io.ridgeline.kurrentdb.write;

import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.runtime.call.RequestLimiter;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;

/// Limits the events of an append while they arrive, and holds their memory until it is closed.
final class EventBudget implements AutoCloseable {
    /// The memory for the objects of an event.
    private static final int EVENT_OVERHEAD_BYTES = 256;

    /// The size up to which an append may use the last quarter of the memory.
    private static final int SMALL_APPEND_BYTES = 64 << 10;

    private final MemoryShare memory;
    private final RidgelineConfig.Limits limits;
    private int events;
    private long bytes;
    private long takenBytes;

    EventBudget(MemoryShare memory, RidgelineConfig.Limits limits) {
        this.memory = memory;
        this.limits = limits;
    }

    /// {@return the event, once it is counted}
    ///
    /// @throws RefusedException if the append is too large, or memory is short
    synchronized NewEvent add(NewEvent.Builder builder) {
        NewEvent event = builder.build();
        events++;
        bytes += event.getSerializedSize();
        Require.atMost(
                "events",
                "ridgeline.limits.transaction-events",
                "count",
                events,
                limits.transactionEvents());
        long bytesMax = limits.transactionBytes().asLongValue();
        Require.atMost("events", "ridgeline.limits.transaction-bytes", "bytes", bytes, bytesMax);
        long more = (long) event.getSerializedSize() + EVENT_OVERHEAD_BYTES;
        memory.take(more);
        takenBytes += more;
        long limit = bytes > SMALL_APPEND_BYTES ? memory.limitBytes() / 4 * 3 : memory.limitBytes();
        if (memory.usedBytes() > limit) {
            throw new RefusedException(RequestLimiter.overloaded());
        }
        return event;
    }

    /// {@return the memory that the events take}
    synchronized long takenBytes() {
        return takenBytes;
    }

    @Override
    public synchronized void close() {
        memory.release(takenBytes);
        takenBytes = 0;
    }
}
