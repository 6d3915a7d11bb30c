package io.ridgeline.runtime.call;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// The responses of a call that its client has not read yet. Thread-safe.
public final class UnreadResponse {
    private static final long FAST_READ_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final UnreadResponses responses;
    private final Runnable wake;
    private final Runnable reset;
    private final int weight;
    private final AtomicBoolean queued = new AtomicBoolean();
    private long bytes;
    private long sinceNanos;
    private boolean fast;
    private boolean ended;

    /// @param wake continues the call
    /// @param reset ends the call and drops its unread responses
    /// @param weight the number of times that each byte counts
    UnreadResponse(UnreadResponses responses, Runnable wake, Runnable reset, int weight) {
        this.weight = weight;
        this.responses = responses;
        this.wake = wake;
        this.reset = reset;
    }

    /// {@return whether there is memory for more responses of this call}
    ///
    /// If not, the call is woken when it should ask again.
    public boolean maySend() {
        return responses.maySend(this);
    }

    /// Notes that the client has not read all responses.
    ///
    /// @param unreadBytes the bytes that were sent since the client last had read everything
    public synchronized void onUnread(long unreadBytes) {
        long more = weight * unreadBytes - bytes;
        if (ended || more <= 0) {
            return;
        }
        if (bytes == 0) {
            sinceNanos = System.nanoTime();
        }
        bytes += more;
        responses.add(this, more);
    }

    /// Notes that the client has read almost everything.
    public void onRead() {
        synchronized (this) {
            fast = bytes == 0 || System.nanoTime() - sinceNanos < FAST_READ_NANOS;
            if (bytes == 0) {
                return;
            }
            responses.remove(this, bytes);
            bytes = 0;
        }
        // This runs the actions of other calls, so it must not hold the lock.
        responses.wakeWaiting();
    }

    /// Notes that the call has ended, and that none of its responses are left in memory.
    public void onEnd() {
        synchronized (this) {
            ended = true;
        }
        onRead();
    }

    /// {@return whether the client read the latest responses quickly}
    synchronized boolean isFast() {
        return fast;
    }

    synchronized long bytes() {
        return bytes;
    }

    synchronized long sinceNanos() {
        return sinceNanos;
    }

    /// Marks the call as queued.
    ///
    /// @return false if it already was
    boolean tryQueue() {
        return queued.compareAndSet(false, true);
    }

    void dequeue() {
        queued.set(false);
        wake.run();
    }

    void reset() {
        reset.run();
    }
}
