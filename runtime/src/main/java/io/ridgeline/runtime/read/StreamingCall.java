package io.ridgeline.runtime.read;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ridgeline.runtime.call.UnreadResponse;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/// A call that reads events and sends them as fast as its client reads them. It uses a shared
/// thread while there is work, and none while it waits.
///
/// Any thread can call [#wake] when there may be work. The first call schedules the work, and calls
/// in the meantime make it check again.
abstract class StreamingCall<Q> extends ServerCall.Listener<Q> {

    /// The number of steps after which other calls get the thread.
    private static final int STEPS_PER_TURN = 8;

    /// The size after which a step ends to check whether the client keeps up. The last event may
    /// exceed it.
    private static final int STEP_BYTES_MAX = 1 << 20;

    private final ServerCall<Q, EncodedMessage> call;
    private final Executor executor;
    private final AtomicInteger work = new AtomicInteger();
    private final UnreadResponse unread;
    private volatile boolean requested;
    private volatile boolean cancelled;
    private boolean headersSent;
    private boolean closed;

    /// The bytes that were sent since the client last had read everything.
    private long unreadBytes;

    private long stepBytes;

    /// The outcome of a step.
    enum Step {
        /// There is more work.
        MORE,
        /// There is no work until the call is woken.
        WAIT,
        /// The call is complete.
        DONE
    }

    StreamingCall(
            ServerCall<Q, EncodedMessage> call,
            Executor executor,
            UnreadResponses unreadResponses) {
        this.call = call;
        this.executor = executor;
        this.unread = unreadResponses.forCurrentCall(this::wake);
    }

    /// Reads and sends about a page. Called by one thread at a time, while the client is ready for
    /// more.
    abstract Step step();

    /// Releases all resources. Called once, when the call has ended for any reason.
    void release() {}

    final void wake() {
        if (work.getAndIncrement() == 0) {
            schedule();
        }
    }

    /// Called only by the thread that holds the work, so the call cannot run twice.
    private void schedule() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException _) {
            refuse(Refusal.stopping());
        }
    }

    private void run() {
        int seen = work.get();
        int steps = 0;
        while (true) {
            boolean more = canContinue() && runStep();
            reportUnread();
            if (more && ++steps < STEPS_PER_TURN) {
                continue;
            }
            if (more) {
                schedule();
                return;
            }
            seen = work.addAndGet(-seen);
            if (seen == 0) {
                return;
            }
        }
    }

    private boolean canContinue() {
        if (cancelled && !closed) {
            closed = true;
            release();
        }
        if (!requested || closed || !call.isReady()) {
            return false;
        }
        if (unreadBytes > 0) {
            unreadBytes = 0;
            unread.onRead();
        }
        return unread.maySend();
    }

    private void reportUnread() {
        if (unreadBytes > 0 && (closed || !call.isReady())) {
            unread.onUnread(unreadBytes);
        }
    }

    /// {@return whether the connection accepts no more messages} Any thread may call it.
    final boolean isBlocked() {
        return !call.isReady();
    }

    /// {@return whether the current step should end, even within a transaction}
    final boolean isStepFull() {
        return stepBytes >= STEP_BYTES_MAX;
    }

    private boolean runStep() {
        stepBytes = 0;
        try {
            return switch (step()) {
                case MORE -> true;
                case WAIT -> false;
                case DONE -> {
                    close(Status.OK, new Metadata());
                    yield false;
                }
            };
        } catch (RuntimeException e) {
            refuse(ReadFailures.report(e));
        }
        return false;
    }

    /// Ends the call with an error.
    final void refuse(Refusal refusal) {
        refusal.end(this::close);
    }

    private void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            release();
            call.close(status, trailers);
        }
    }

    final void send(EncodedMessage message) {
        if (!headersSent) {
            headersSent = true;
            call.sendHeaders(new Metadata());
        }
        unreadBytes += message.length();
        stepBytes += message.length();
        call.sendMessage(message);
    }

    @Override
    public final void onHalfClose() {
        requested = true;
        wake();
    }

    @Override
    public final void onReady() {
        wake();
    }

    @Override
    public final void onCancel() {
        cancelled = true;
        unread.onEnd();
        wake();
    }

    @Override
    public final void onComplete() {
        unread.onEnd();
    }
}
