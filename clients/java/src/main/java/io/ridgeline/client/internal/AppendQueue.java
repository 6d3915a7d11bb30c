package io.ridgeline.client.internal;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The queue between the callers' threads and the event loop. Limits the appends in flight, and
/// hands over those that gather while the loop is busy in one step, so that they travel together.
public final class AppendQueue {
    private final CallerRunsEventLoop loop;
    private final AppendDispatcher dispatcher;
    private final InFlightLimit limit;

    /// The queued appends as a linked stack, the latest on top.
    private final AtomicReference<@Nullable PendingAppend<?>> submitted = new AtomicReference<>();

    /// The queue in front of a dispatcher.
    AppendQueue(CallerRunsEventLoop loop, AppendDispatcher dispatcher, InFlightLimit limit) {
        this.loop = loop;
        this.dispatcher = dispatcher;
        this.limit = limit;
    }

    /// Submits an append for which the caller is going to wait, after waiting for room until its
    /// deadline.
    ///
    /// @throws FailureException if there is no room in time, or the thread is interrupted
    /// @throws IllegalStateException on the event loop, which would wait for itself
    public void put(PendingAppend<?> append) {
        if (loop.inEventLoop()) {
            throw new IllegalStateException(
                    "send() would block the client's own thread: use sendAsync()");
        }
        awaitRoom(append.sizeBytes(), append.deadlineNanos);
        loop.startBlocking(append, () -> submit(append));
    }

    /// Submits an append, or fails it if there is no room.
    public void offer(PendingAppend<?> append) {
        if (limit.tryAcquire(append.sizeBytes())) {
            submit(append);
        } else {
            append.onFailed(overloaded());
        }
    }

    private void awaitRoom(int sizeBytes, long deadlineNanos) {
        try {
            if (!limit.acquire(sizeBytes, deadlineNanos)) {
                throw new FailureException(overloaded());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new FailureException(
                    Failure.of(
                            ErrorCode.CANCELLED,
                            Outcome.NOTHING_HAPPENED,
                            "interrupted before the append was sent"));
        }
    }

    /// {@return the number of appends in flight}
    public int count() {
        return limit.count();
    }

    private Failure overloaded() {
        return Failure.of(
                ErrorCode.OVERLOADED,
                Outcome.NOTHING_HAPPENED,
                "this client has reached its limit with " + limit.count() + " appends in flight");
    }

    /// Submits an append that has its room.
    public void submit(PendingAppend<?> append) {
        PendingAppend<?> top;
        do {
            top = submitted.get();
            append.below = top;
        } while (!submitted.compareAndSet(top, append));
        // The first append of a stack wakes the loop, also for those that follow until it runs.
        if (top == null) {
            try {
                loop.execute(this::handOver);
            } catch (RejectedExecutionException e) {
                handOver();
            }
        }
    }

    /// Waits for room without a deadline.
    ///
    /// @throws FailureException if the thread is interrupted
    public void awaitRoom(EncodedAppend encoded) {
        awaitRoom(encoded.bytes().length, System.nanoTime() + Long.MAX_VALUE / 2);
    }

    /// Takes room beyond the limit, for an append that replaces another one: the event loop must
    /// not wait.
    public void forceRoom(EncodedAppend encoded) {
        limit.force(encoded.bytes().length);
    }

    /// Gives back the room of an append that is not submitted.
    public void releaseRoom(EncodedAppend encoded) {
        limit.release(1, encoded.bytes().length);
    }

    private void handOver() {
        PendingAppend<?> top = submitted.getAndSet(null);
        PendingAppend<?> oldest = null;
        while (top != null) {
            PendingAppend<?> below = top.below;
            top.below = oldest;
            oldest = top;
            top = below;
        }
        dispatcher.takeOver(oldest);
    }
}
