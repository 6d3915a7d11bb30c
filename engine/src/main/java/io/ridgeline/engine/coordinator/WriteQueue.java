package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.request.ExecuteTransaction;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The writes that are ordered but not confirmed, in log order.
///
/// A ring of parallel arrays, so that nothing is allocated per write.
public final class WriteQueue {
    private @Nullable ExecuteTransaction[] requests = new @Nullable ExecuteTransaction[64];
    private long[] indexes = new long[64];
    private int head;
    private int size;
    private long earliestDeadline = Long.MAX_VALUE;

    /// {@return the number of writes}
    public int size() {
        return size;
    }

    /// {@return a time before which no deadline passes}
    public long earliestDeadline() {
        return earliestDeadline;
    }

    /// Adds a write whose entry has an index.
    void add(ExecuteTransaction request, long index) {
        if (size == requests.length) {
            grow();
        }
        int at = (head + size) & (requests.length - 1);
        requests[at] = request;
        indexes[at] = index;
        size++;
        earliestDeadline = Math.min(earliestDeadline, request.deadlineNanos());
    }

    /// {@return the index of the first write; the largest number if there is none}
    public long firstIndex() {
        return size == 0 ? Long.MAX_VALUE : indexes[head];
    }

    /// Removes the first write.
    ///
    /// @return null if it was answered at its deadline
    public @Nullable ExecuteTransaction take() {
        ExecuteTransaction request = requests[head];
        requests[head] = null;
        head = (head + 1) & (requests.length - 1);
        size--;
        if (size == 0) {
            earliestDeadline = Long.MAX_VALUE;
        }
        return request;
    }

    /// Removes a write whose deadline has passed. Its place stays until its outcome is known.
    ///
    /// @return null if there is none
    public @Nullable ExecuteTransaction expire(long nowNanos) {
        if (earliestDeadline > nowNanos) {
            return null;
        }
        long next = Long.MAX_VALUE;
        for (int i = 0; i < size; i++) {
            int at = (head + i) & (requests.length - 1);
            ExecuteTransaction request = requests[at];
            if (request == null) {
                continue;
            }
            if (request.deadlineNanos() <= nowNanos) {
                requests[at] = null;
                return request;
            }
            next = Math.min(next, request.deadlineNanos());
        }
        earliestDeadline = next;
        return null;
    }

    private void grow() {
        int length = requests.length;
        @Nullable ExecuteTransaction[] moreRequests = new @Nullable ExecuteTransaction[2 * length];
        long[] moreIndexes = new long[2 * length];
        for (int i = 0; i < size; i++) {
            int at = (head + i) & (length - 1);
            moreRequests[i] = requests[at];
            moreIndexes[i] = indexes[at];
        }
        requests = moreRequests;
        indexes = moreIndexes;
        head = 0;
    }

    @Override
    public String toString() {
        return size + " writes " + Arrays.toString(Arrays.copyOf(indexes, Math.min(size, 4)));
    }
}
