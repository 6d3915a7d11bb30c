package io.ridgeline.runtime.call;

import io.ridgeline.runtime.refusal.RefusedException;

/// The heap that one read, subscription or member holds while it waits, beyond that of its call.
/// The sizes are estimates from heap histograms (decision 17). Thread-safe.
public final class CallMemory {
    /// The objects that translate for a client of HTTP or KurrentDB's protocol.
    private static final int FRONT_BYTES = 3 << 10;

    /// A lane of a merge.
    private static final int PARTITION_BYTES = 768;

    private final ClientBudget budget;
    private final ClientBudget.Kind kind;
    private final int fixedBytes;
    private long takenBytes;
    private boolean isReleased;

    /// Takes nothing yet.
    ///
    /// @param isTranslated whether the call is of another protocol than our gRPC API
    /// @param isEndless whether it is a subscription or a member
    public CallMemory(ClientBudget budget, boolean isTranslated, boolean isEndless) {
        this.budget = budget;
        kind = isEndless ? ClientBudget.Kind.SUBSCRIPTION : ClientBudget.Kind.READ;
        fixedBytes = isTranslated ? FRONT_BYTES : 0;
    }

    /// Takes the memory for the read, or for further parts of it, unless it has ended.
    ///
    /// @param partitions the number of partitions that it merges
    /// @param filterBytes the heap of its filter
    /// @throws RefusedException if the budget is exhausted
    public synchronized void take(int partitions, long filterBytes) {
        long bytes =
                (takenBytes == 0 ? fixedBytes : 0)
                        + (long) partitions * PARTITION_BYTES
                        + filterBytes;
        if (isReleased) {
            return;
        } else if (!budget.tryTake(kind, bytes)) {
            throw new RefusedException(
                    budget.refusal(kind, ClientBudget.CALL_BYTES + takenBytes + bytes));
        }
        takenBytes += bytes;
    }

    /// Returns the memory, once the call has ended.
    public synchronized void release() {
        isReleased = true;
        budget.release(takenBytes);
        takenBytes = 0;
    }
}
