package io.ridgeline.runtime.append;

import io.ridgeline.runtime.memory.MemoryShare;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Limits the appends that are in progress on this node by the memory that they use. Thread-safe.
final class AdmissionControl {
    /// The heap that an append uses in addition to its bytes.
    static final int APPEND_OVERHEAD_BYTES = 512;

    private final MemoryShare memory;
    private final AtomicInteger appends = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    AdmissionControl(MemoryShare memory) {
        this.memory = memory;
    }

    /// Admits an append if there is memory for it.
    ///
    /// @return whether it was admitted; then it must be cancelled, or counted and released
    boolean tryAcquire(int appendBytes) {
        return memory.tryTake(appendBytes + APPEND_OVERHEAD_BYTES);
    }

    /// Releases an admitted append that was not counted.
    void cancel(int appendBytes) {
        memory.release(appendBytes + APPEND_OVERHEAD_BYTES);
    }

    /// Counts admitted appends for the metrics, once for a whole batch.
    ///
    /// @param appendBytes the sum of their bytes
    void count(int count, long appendBytes) {
        appends.getAndAdd(count);
        bytes.getAndAdd(appendBytes);
    }

    /// Releases appends that were answered.
    ///
    /// @param appendBytes the sum of their bytes
    void release(int count, long appendBytes) {
        appends.getAndAdd(-count);
        bytes.getAndAdd(-appendBytes);
        memory.release(appendBytes + (long) count * APPEND_OVERHEAD_BYTES);
    }

    /// {@return the number of counted appends}
    int appends() {
        return appends.get();
    }

    /// {@return the bytes of the counted appends}
    long bytes() {
        return bytes.get();
    }
}
