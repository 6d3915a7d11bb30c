package io.ridgeline.runtime.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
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
public abstract class StreamingCall<Q> extends ServerCall.Listener<Q> {

    /// The number of steps after which other calls get the thread.
    private static final int STEPS_PER_TURN = 8;

    /// The messages of the call.
    protected final ResponseStream responses;

    private final ServerCall<Q, EncodedMessage> call;
    private final Executor executor;
    private final AtomicInteger work = new AtomicInteger();
    private final UnreadResponse unread;
    private volatile boolean requested;
    private volatile boolean cancelled;
    private boolean closed;

    /// The outcome of a step.
    public enum Step {
        /// There is more work.
        MORE,
        /// There is no work until the call is woken.
        WAIT,
        /// The call is complete.
        DONE
    }

    @SuppressWarnings("this-escape") // Nothing wakes a call before its first step.
    protected StreamingCall(
            ServerCall<Q, EncodedMessage> call,
            Executor executor,
            UnreadResponses unreadResponses) {
        this.call = call;
        this.responses = new ResponseStream(call);
        this.executor = executor;
        this.unread = unreadResponses.forCurrentCall(this::wake);
    }

    /// Reads and sends about a page. Called by one thread at a time, while the client is ready for
    /// more.
    protected abstract Step step();

    /// Releases all resources. Called once, when the call has ended for any reason.
    protected void release() {}

    /// Continues the call.
    public final void wake() {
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
        if (responses.unreadBytes > 0) {
            responses.unreadBytes = 0;
            unread.onRead();
        }
        return unread.maySend();
    }

    private void reportUnread() {
        if (responses.unreadBytes > 0 && (closed || !call.isReady())) {
            unread.onUnread(responses.unreadBytes);
        }
    }

    private boolean runStep() {
        responses.stepBytes = 0;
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
    private void refuse(Refusal refusal) {
        refusal.end(this::close);
    }

    private void close(Status status, Metadata trailers) {
        if (!closed) {
            closed = true;
            release();
            call.close(status, trailers);
        }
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
