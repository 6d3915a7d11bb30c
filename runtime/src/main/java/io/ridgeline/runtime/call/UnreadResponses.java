package io.ridgeline.runtime.call;

import io.ridgeline.runtime.memory.MemoryShare;
import java.time.Duration;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;

/// Limits the memory for responses that clients have not read yet.
///
/// A call may send while there is memory, and otherwise waits. Slow clients are tolerated until
/// other calls need their memory. Then the calls whose clients have read nothing for the longest
/// time are reset. That looks like a lost connection to the client, which continues after the last
/// event that it has read.
public final class UnreadResponses {
    private static final Duration SLOW_AFTER = Duration.ofSeconds(1);

    /// The share is sized for direct memory. On the heap, only a quarter of it fits beside the
    /// other shares.
    private static final int HEAP_WEIGHT = 4;

    private final MemoryShare memory;
    private final Set<UnreadResponse> unread = ConcurrentHashMap.newKeySet();
    private final Deque<UnreadResponse> waiting = new ConcurrentLinkedDeque<>();

    /// @param memory the memory for all responses together
    public UnreadResponses(MemoryShare memory) {
        this.memory = memory;
    }

    /// {@return the unread responses of a call}
    ///
    /// @param wake continues the call after it had to wait for memory
    /// @param reset ends the call and drops its unread responses
    /// @param isOnHeap whether they may wait on the heap
    public UnreadResponse open(Runnable wake, Runnable reset, boolean isOnHeap) {
        return new UnreadResponse(this, wake, reset, isOnHeap ? HEAP_WEIGHT : 1);
    }

    /// {@return the unread responses of the call of the current gRPC context}
    ///
    /// @param wake continues the call after it had to wait for memory
    public UnreadResponse forCurrentCall(Runnable wake) {
        TrackedCall call = TrackedCall.current();
        return open(wake, call == null ? () -> {} : call::reset, false);
    }

    /// Resets calls of slow clients if other calls wait for memory. Called about once a second.
    public void resetSlowCalls() {
        if (waiting.isEmpty()) {
            return;
        }
        long slowSince = System.nanoTime() - SLOW_AFTER.toNanos();
        List<UnreadResponse> slow =
                unread.stream()
                        .filter(each -> each.sinceNanos() - slowSince < 0)
                        .sorted(Comparator.comparingLong(each -> each.sinceNanos() - slowSince))
                        .toList();
        long wanted = memory.limitBytes() / 4;
        for (UnreadResponse each : slow) {
            if (wanted <= 0) {
                break;
            }
            wanted -= each.bytes();
            each.reset();
        }
        wakeWaiting();
    }

    /// {@return whether a call may send more}
    ///
    /// If not, the call is woken when it should ask again.
    boolean maySend(UnreadResponse response) {
        if (hasRoomFor(response)) {
            return true;
        }
        if (response.tryQueue()) {
            waiting.addFirst(response);
        }
        if (hasRoomFor(response)) {
            // Memory was released before the call was queued, so nothing else wakes it.
            wakeWaiting();
        }
        return false;
    }

    /// A quarter of the memory is reserved for clients that read quickly.
    private boolean hasRoomFor(UnreadResponse response) {
        long limit = memory.limitBytes();
        return memory.usedBytes() < (response.isFast() ? limit : limit / 4 * 3);
    }

    void add(UnreadResponse response, long bytes) {
        memory.take(bytes);
        unread.add(response);
    }

    void remove(UnreadResponse response, long bytes) {
        unread.remove(response);
        memory.release(bytes);
    }

    /// Wakes waiting calls while there is memory, the newest first. During a long shortage, new
    /// calls are then served at once, and do not wait behind hundreds whose clients do not read.
    void wakeWaiting() {
        for (UnreadResponse next = waiting.peekFirst();
                next != null && hasRoomFor(next);
                next = waiting.peekFirst()) {
            if (waiting.removeFirstOccurrence(next)) {
                next.dequeue();
            }
        }
    }
}
