package io.ridgeline.http.exchange;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.call.RequestLimiter;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Limits the bodies that are in transit in one direction: they count towards a share of the node's
/// memory, and must not take too long. If memory is short, those that have stalled are ended early.
/// Thread-safe.
public final class TransferLimiter {
    private static final long STALLED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// A quarter of the memory is reserved for transfers up to this size.
    private static final int SMALL_BYTES = 64 << 10;

    private final MemoryShare memory;
    private final Duration timeout;
    private final Set<Transfer> transfers = ConcurrentHashMap.newKeySet();

    /// @param timeout the longest time of one transfer
    public TransferLimiter(MemoryShare memory, Duration timeout) {
        this.memory = memory;
        this.timeout = timeout;
    }

    /// The bytes of one body, or of one part of it. Only one thread at a time uses it.
    final class Transfer {
        private final Consumer<Problem> abort;
        private final long startedNanos = System.nanoTime();
        private volatile long progressNanos = startedNanos;
        private long bytes;

        private Transfer(Consumer<Problem> abort) {
            this.abort = abort;
        }

        /// Counts further bytes, and notes that the transfer has not stalled.
        ///
        /// @return whether there was room for them
        boolean add(long more) {
            progressNanos = System.nanoTime();
            bytes += more;
            memory.take(more);
            return memory.usedBytes()
                    <= (bytes > SMALL_BYTES ? memory.limitBytes() / 4 * 3 : memory.limitBytes());
        }

        /// Ends the limits on time, but keeps the memory.
        void onComplete() {
            transfers.remove(this);
        }

        void release() {
            onComplete();
            memory.release(bytes);
            bytes = 0;
        }
    }

    /// @param abort ends the transfer; called by the thread of [#enforce]
    Transfer begin(Consumer<Problem> abort) {
        Transfer transfer = new Transfer(abort);
        transfers.add(transfer);
        return transfer;
    }

    /// Ends the transfers that take too long. Called about once a second.
    public void enforce() {
        long now = System.nanoTime();
        boolean memoryIsShort = memory.usedBytes() > memory.limitBytes() / 2;
        for (Transfer transfer : transfers) {
            if (now - transfer.startedNanos > timeout.toNanos()) {
                transfer.abort.accept(
                        new Problem(
                                408,
                                Refusal.of(
                                        ErrorCode.TIMEOUT,
                                        "the body did not arrive completely within ridgeline.timings.request-timeout, "
                                                + timeout
                                                + "; nothing was written")));
            } else if (memoryIsShort && now - transfer.progressNanos > STALLED_AFTER_NANOS) {
                transfer.abort.accept(new Problem(RequestLimiter.overloaded()));
            }
        }
    }
}
