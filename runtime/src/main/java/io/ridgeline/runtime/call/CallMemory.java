package io.ridgeline.runtime.call;

import io.grpc.Context;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.RefusedException;

/// The heap that one subscription or member holds while it is idle, as a part of the node's budget.
/// The sizes are estimates from heap histograms (decision 17). Thread-safe.
public final class CallMemory {
    /// The call, its cursor and its place in the notifiers.
    private static final int CALL_BYTES = 4 << 10;

    /// The connection of an HTTP or KurrentDB client, and the second call that translates for it.
    private static final int FRONT_BYTES = 11 << 10;

    /// A lane of a merge.
    private static final int PARTITION_BYTES = 768;

    private static final Context.Key<Boolean> IS_OF_FRONT =
            Context.keyWithDefault("ridgeline-call-of-front", false);

    private final MemoryShare share;
    private final int fixedBytes;
    private long takenBytes;
    private boolean isReleased;

    /// Takes nothing yet. Must be created in the gRPC context of the call.
    public CallMemory(MemoryShare share) {
        this.share = share;
        fixedBytes = CALL_BYTES + (IS_OF_FRONT.get() ? FRONT_BYTES : 0);
    }

    /// {@return the context for a call that another protocol makes for its client}
    public static Context ofFront(Context context) {
        return context.withValue(IS_OF_FRONT, true);
    }

    /// Takes the memory for the call, unless it has ended.
    ///
    /// @param partitions the number of partitions that it merges
    /// @param filterBytes the heap of its filter
    /// @throws RefusedException if the share is exhausted
    public synchronized void take(int partitions, long filterBytes) {
        long bytes = fixedBytes + (long) partitions * PARTITION_BYTES + filterBytes;
        if (isReleased) {
            return;
        } else if (!share.tryTake(bytes)) {
            throw RefusedException.of(
                    ErrorCode.OVERLOADED,
                    "this node has no memory for another subscription or member, which needs %,d KiB of %,d KiB for all; use another node, or raise RIDGELINE_HEAP"
                            .formatted(Math.ceilDiv(bytes, 1_024), share.limitBytes() / 1_024));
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
