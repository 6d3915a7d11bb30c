package io.ridgeline.runtime.append;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.message.AppendResponseWriter;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.call.CallFailure;
import io.ridgeline.runtime.call.RequestLimiter;
import io.ridgeline.runtime.call.TrackedCall;
import io.ridgeline.runtime.call.UnreadResponse;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// An `AppendStream` call. Answers are sent in the order of the appends, all that one turn of a
/// shard produced in one message.
///
/// Requests arrive on the call's thread, answers on the threads of shards. The first thread that
/// increments [#work] sends for all others until nothing is left.
final class AppendStreamCall extends ServerCall.Listener<byte[]> {
    private static final int RESULTS_PER_MESSAGE_MAX = 1_024;
    private static final int RESULT_BYTES_ESTIMATE = 64;

    /// The memory that an answer uses until it is sent.
    private static final int ANSWER_BYTES = 300;

    private final ServerCall<byte[], EncodedMessage> call;
    private final AppendDependencies dependencies;
    private final long deadlineNanos;
    private final CallAccess access = CallAccess.current();
    private final Queue<PendingAppend> pending = new ConcurrentLinkedQueue<>();
    private final AtomicInteger work = new AtomicInteger();
    private final UnreadResponse unread;
    private final @Nullable TrackedCall tracked = TrackedCall.current();
    private final AtomicInteger unansweredAppends = new AtomicInteger();
    private final AtomicLong unansweredBytes = new AtomicLong();

    /// Whether the call reads no requests until enough appends are answered.
    private volatile boolean paused;

    /// Whether a request is with the [AppendCheck]. The call reads the next one afterwards, which
    /// keeps their order.
    private volatile boolean validating;

    /// The status that ends the call once everything is answered; null while the client may send
    /// more.
    private volatile @Nullable Status finalStatus;

    private volatile Metadata finalTrailers = new Metadata();
    private volatile boolean cancelled;

    /// Used by the thread that sends.
    private boolean closed;

    AppendStreamCall(
            ServerCall<byte[], EncodedMessage> call,
            AppendDependencies dependencies,
            UnreadResponses unreadResponses,
            long deadlineNanos) {
        this.call = call;
        this.dependencies = dependencies;
        this.deadlineNanos = deadlineNanos;
        unread = unreadResponses.forCurrentCall(this::drain);
    }

    AppendStreamCall start() {
        if (tracked != null) {
            tracked.onRefused(this::endWith);
        }
        call.sendHeaders(new Metadata());
        call.request(1);
        return this;
    }

    @Override
    public void onMessage(byte[] message) {
        if (finalStatus != null) {
            return;
        }
        List<ParsedAppend> parsed;
        try {
            parsed = dependencies.parseList(message, "AppendStreamRequest", TraceHeaders.NONE);
        } catch (RefusedException e) {
            endWith(e.refusal());
            return;
        }
        if (dependencies.check().isNeeded(parsed)) {
            validate(parsed);
        } else {
            submit(parsed);
        }
    }

    private void validate(List<ParsedAppend> parsed) {
        validating = true;
        if (tracked != null && !tracked.pause()) {
            endWith(RequestLimiter.overloaded());
        }
        CallFailure.endOnFailure(
                call, dependencies.check().check(parsed, access).thenAccept(this::onValidated));
    }

    private void onValidated(List<ParsedAppend> checked) {
        if (tracked != null) {
            tracked.resume();
        }
        submit(checked);
    }

    private void submit(List<ParsedAppend> parsed) {
        AppendRouter.RoutedAppends routed =
                dependencies.router().route(parsed, access, deadlineNanos, this::drain);
        long bytes = 0;
        for (PendingAppend append : routed.appends()) {
            bytes += append.bytes();
        }
        int waiting = unansweredAppends.addAndGet(parsed.size());
        long waitingBytes = unansweredBytes.addAndGet(bytes);
        boolean hasRefusals = routed.hasRefusals();
        pending.addAll(routed.appends());
        validating = false;
        routed.submit();
        boolean pause =
                waiting >= dependencies.callAppendsMax()
                        || waitingBytes >= dependencies.callBytesMax();
        if (pause) {
            if (tracked != null && !tracked.pause()) {
                endWith(RequestLimiter.overloaded());
            }
            paused = true;
        } else {
            call.request(1);
        }
        // No turn of a shard sends refusals; and all appends may have been answered before the call
        // was paused.
        if (hasRefusals || pause) {
            drain();
        }
    }

    private void endWith(Refusal refusal) {
        refusal.end((status, trailers) -> {
            finalTrailers = trailers;
            finalStatus = status;
        });
        drain();
    }

    @Override
    public void onHalfClose() {
        if (finalStatus == null) {
            finalStatus = Status.OK;
        }
        drain();
    }

    @Override
    public void onCancel() {
        cancelled = true;
        unread.onEnd();
        drain();
    }

    @Override
    public void onComplete() {
        unread.onEnd();
    }

    @Override
    public void onReady() {
        drain();
    }

    private void drain() {
        if (work.getAndIncrement() != 0) {
            return;
        }
        int handled = 1;
        do {
            try {
                send();
            } catch (RuntimeException e) {
                cancelled = true;
                CallFailure.end(call, e);
            }
            handled = work.addAndGet(-handled);
        } while (handled != 0);
    }

    private void send() {
        while (isFrontAnswered() && (cancelled || call.isReady())) {
            sendMessage();
        }
        resumeIfPossible();
        if (isFrontAnswered()) {
            unread.onUnread((long) unansweredAppends.get() * ANSWER_BYTES);
        } else {
            unread.onRead();
        }
        Status status = finalStatus;
        if (status != null && !validating && pending.isEmpty() && !closed && !cancelled) {
            closed = true;
            call.close(status, finalTrailers);
        }
    }

    private boolean isFrontAnswered() {
        PendingAppend front = pending.peek();
        return front != null && front.isAnswered();
    }

    private void sendMessage() {
        ProtoOutput out = new ProtoOutput(8 * RESULT_BYTES_ESTIMATE);
        Set<Partition> forwarded = null;
        int results = 0;
        long bytes = 0;
        while (results < RESULTS_PER_MESSAGE_MAX && isFrontAnswered()) {
            PendingAppend front = pending.remove();
            results++;
            bytes += front.bytes();
            write(out, front);
            Partition partition = front.forwardedPartition();
            if (partition != null) {
                forwarded = forwarded == null ? new LinkedHashSet<>() : forwarded;
                forwarded.add(partition);
            }
        }
        if (forwarded != null) {
            for (Partition partition : forwarded) {
                AppendResponseWriter.writeCoordinator(
                        out, CoordinatorHint.of(partition, dependencies.addresses()));
            }
        }
        unansweredAppends.addAndGet(-results);
        unansweredBytes.addAndGet(-bytes);
        if (!cancelled) {
            call.sendMessage(out.toMessage());
        }
    }

    private void resumeIfPossible() {
        if (paused
                && !cancelled
                && !closed
                && unansweredAppends.get() <= dependencies.callAppendsMax() / 2
                && unansweredBytes.get() <= dependencies.callBytesMax() / 2) {
            paused = false;
            if (tracked != null) {
                tracked.resume();
            }
            call.request(1);
        }
    }

    private void write(ProtoOutput out, PendingAppend append) {
        AppendResult.Appended appended = append.appended();
        if (appended != null) {
            AppendResponseWriter.writeResult(out, appended);
        } else {
            AppendResponseWriter.writeResult(out, append.failure(dependencies.addresses()));
        }
    }
}
