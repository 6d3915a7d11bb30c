package io.ridgeline.runtime.call;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.RefusedException;

/// The heap that one read, subscription or member holds while it waits, as a part of the node's
/// budget. The sizes are estimates from heap histograms (decision 17). Thread-safe.
public final class CallMemory {
    /// The call, its cursor and its place in the notifiers.
    private static final int CALL_BYTES = 4 << 10;

    /// The connection of an HTTP or KurrentDB client, and the objects that translate for it.
    private static final int FRONT_BYTES = 11 << 10;

    /// A lane of a merge.
    private static final int PARTITION_BYTES = 768;

    /// The inverse of the part of the share that only reads may take, so that subscribers cannot
    /// keep applications from loading their streams.
    private static final int RESERVE_DIVISOR = 16;

    private final MemoryShare share;
    private final int fixedBytes;
    private final boolean isEndless;
    private long takenBytes;
    private boolean isReleased;

    /// Takes nothing yet.
    ///
    /// @param isTranslated whether the call is of another protocol than our gRPC API
    /// @param isEndless whether it is a subscription or a member
    public CallMemory(MemoryShare share, boolean isTranslated, boolean isEndless) {
        this.isEndless = isEndless;
        this.share = share;
        fixedBytes = CALL_BYTES + (isTranslated ? FRONT_BYTES : 0);
    }

    /// Takes the memory for the call, or for further parts of it, unless it has ended.
    ///
    /// @param partitions the number of partitions that it merges
    /// @param filterBytes the heap of its filter
    /// @throws RefusedException if the share is exhausted
    public synchronized void take(int partitions, long filterBytes) {
        long bytes =
                (takenBytes == 0 ? fixedBytes : 0)
                        + (long) partitions * PARTITION_BYTES
                        + filterBytes;
        long limit = share.limitBytes() - (isEndless ? share.limitBytes() / RESERVE_DIVISOR : 0);
        if (isReleased) {
            return;
        } else if (!share.tryTake(bytes, limit)) {
            throw RefusedException.of(
                    ErrorCode.OVERLOADED,
                    "this node has no memory for another %s, which needs %,d KiB of %,d KiB for all; use another node, or raise RIDGELINE_HEAP"
                            .formatted(
                                    isEndless ? "subscription or member" : "read",
                                    Math.ceilDiv(takenBytes + bytes, 1_024),
                                    limit / 1_024));
        }
        takenBytes += bytes;
    }

    /// Returns the memory, once the call has ended.
    public synchronized void release() {
        isReleased = true;
        share.release(takenBytes);
        takenBytes = 0;
    }
}
