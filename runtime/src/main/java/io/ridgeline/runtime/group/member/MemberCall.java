package io.ridgeline.runtime.group.member;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupTimings;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.dispatch.Dispatcher;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.ReadFailures;
import io.ridgeline.runtime.call.TrackedCall;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A `Consume` call. Any thread passes inputs, and one of the threads for reads at a time takes
/// them.
///
/// Unlike a subscription, it also runs while its client reads nothing, and for a moment after its
/// end.
final class MemberCall extends ServerCall.Listener<ConsumeRequest> implements MemberSession.Call {
    /// Longer pauses end at a multiple of this time, so that idle members are served together.
    private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int MESSAGES_AHEAD = 16;

    /// A client that has this much to read may not send further answers, which would bring it more.
    private static final long UNREAD_BYTES_MAX = 8 << 20;

    private final ServerCall<ConsumeRequest, EncodedMessage> call;
    private final MemberDependencies node;
    private final long sessionId;
    private final Function<ConsumeRequest.Join, CompletableFuture<Members.Admission>> admit;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();
    private final CallAccess access = CallAccess.current();
    private final @Nullable TrackedCall tracked = TrackedCall.current();
    private final Queue<Runnable> inputs = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean hasEvents = new AtomicBoolean();
    private final AtomicInteger work = new AtomicInteger();
    private final long startedNanos = System.nanoTime();
    private volatile Executor executor;
    private volatile long heardAtNanos = startedNanos;
    private final AtomicInteger messagesToRequest = new AtomicInteger(MESSAGES_AHEAD);

    // Used by the thread that holds the work.
    private @Nullable MemberSession session;
    private boolean hasJoin;
    private boolean hasHeaders;
    private boolean isClosed;

    private long unreadBytes;

    private long timerAtNanos = startedNanos;

    MemberCall(
            ServerCall<ConsumeRequest, EncodedMessage> call,
            MemberDependencies node,
            long sessionId,
            Function<ConsumeRequest.Join, CompletableFuture<Members.Admission>> admit) {
        this.admit = admit;
        this.call = call;
        this.node = node;
        this.sessionId = sessionId;

        executor = node.reads().scope().executor();
    }

    /// {@return a future that completes once the call has ended, and its member has left}
    CompletableFuture<?> done() {
        return done;
    }

    void start() {
        wake();
    }

    @Override
    public void onMessage(ConsumeRequest message) {
        heardAtNanos = System.nanoTime();
        int taken = messagesToRequest.incrementAndGet();
        if (message.getMessageCase() == ConsumeRequest.MessageCase.MESSAGE_NOT_SET
                && taken < MESSAGES_AHEAD / 2) {
            // A heartbeat can wait for the next step.
            return;
        }
        submit(() -> {
            if (isClosed) {
                return;
            }
            if (session != null) {
                session.onMessage(message, System.nanoTime());
            } else if (!hasJoin && message.hasJoin()) {
                join(message.getJoin());
            } else if (message.getMessageCase() != ConsumeRequest.MessageCase.MESSAGE_NOT_SET) {
                throw RefusedException.invalid(
                        "join",
                        "must be the first message, and only heartbeats may follow until it is answered");
            }
        });
    }

    private void join(ConsumeRequest.Join join) {
        hasJoin = true;
        MemberSession.requireValid(join);
        CompletableFuture<?> _ =
                admit.apply(join)
                        .whenComplete((admission, failure) ->
                                submit(() -> {
                                    if (failure != null) {
                                        close(UnaryResponses.refusal(failure));
                                    } else if (!isClosed) {
                                        heardAtNanos = System.nanoTime();
                                        String name =
                                                join.getMember().isEmpty()
                                                        ? access.address()
                                                        : join.getMember();
                                        session =
                                                new MemberSession(
                                                        node,
                                                        this,
                                                        join,
                                                        new Report.Session(
                                                                join.getGroup(),
                                                                admission.groupId(),
                                                                sessionId,
                                                                join.getPreviousSession(),
                                                                name),
                                                        admission.status());
                                    }
                                }));
    }

    @Override
    public void onHalfClose() {
        submit(() -> close(Status.OK, new Metadata()));
    }

    @Override
    public void onCancel() {
        submit(() -> {
            if (!isClosed && session != null) {
                session.dispatcher().onMemberLost(System.nanoTime());
            }
            isClosed = true;
        });
    }

    /// An interceptor can close the call, too.
    @Override
    public void onComplete() {
        submit(() -> isClosed = true);
    }

    @Override
    public void onReady() {
        submit(() -> unreadBytes = 0);
    }

    @Override
    public void onEvents() {
        if (!hasEvents.getAndSet(true)) {
            wake();
        }
    }

    void onDirective(Directive directive) {
        submit(() -> {
            if (session != null) {
                session.dispatcher().onDirective(directive);
            }
        });
    }

    /// Ends the call. Any thread may call it.
    void end(Refusal reason) {
        submit(() -> close(reason));
    }

    private void submit(Runnable input) {
        inputs.add(input);
        wake();
    }

    private void wake() {
        if (work.getAndIncrement() == 0) {
            schedule();
        }
    }

    private void schedule() {
        try {
            executor.execute(this::run);
        } catch (RejectedExecutionException _) {
            close(Refusal.stopping());
        }
    }

    private void run() {
        int seen = work.get();
        boolean hasMore = false;
        try {
            hasMore = !done.isDone() && step();
        } catch (RuntimeException e) {
            // The state of the dispatcher is unknown, so its progress is not reported.
            close(ReadFailures.report(e));
            finish();
        }
        if (hasMore || work.addAndGet(-seen) != 0) {
            schedule();
        }
    }

    private boolean step() {
        takeInputs();
        long now = System.nanoTime();
        if (!hasJoin && now - startedNanos > GroupTimings.MEMBER_TIMEOUT_NANOS) {
            close(Refusal.missingRequest());
        }
        boolean hasMore = false;
        long nanosUntilStep = GroupTimings.REPORT_NANOS;
        if (session != null) {
            Dispatcher dispatcher = session.dispatcher();
            dispatcher.onHeartbeat(heardAtNanos);
            if (isClosed) {
                dispatcher.leave();
            } else if (hasEvents.getAndSet(false)) {
                dispatcher.onEvents();
            }
            hasMore = session.step(now);
            nanosUntilStep = dispatcher.nanosUntilStep(now);
        }
        if (isClosed && (session == null || session.dispatcher().isDone())) {
            finish();
            return false;
        }

        if (!isClosed
                && messagesToRequest.get() >= MESSAGES_AHEAD / 2
                && (unreadBytes < UNREAD_BYTES_MAX || call.isReady())) {
            call.request(messagesToRequest.getAndSet(0));
        }
        long next = now + nanosUntilStep;
        wakeAt(
                nanosUntilStep > 2 * GRID_NANOS
                        ? Math.ceilDiv(next, GRID_NANOS) * GRID_NANOS
                        : next,
                now);
        return hasMore;
    }

    private void takeInputs() {
        for (Runnable input; (input = inputs.poll()) != null; ) {
            try {
                input.run();
            } catch (RefusedException e) {
                close(e.refusal());
            }
        }
    }

    private void wakeAt(long atNanos, long nowNanos) {
        if (timerAtNanos - nowNanos <= 0 || atNanos - timerAtNanos < 0) {
            timerAtNanos = atNanos;
            // Partitions may have moved to this node, or away.
            executor = node.reads().scope().executor();
            node.timer().schedule(Duration.ofNanos(atNanos - nowNanos), this::wake);
        }
    }

    private void finish() {

        if (session != null) {
            session.dispatcher().leave();
            session.holdMemory(0);
            session = null;
        }
        done.complete(true);
    }

    @Override
    public void send(EncodedMessage message) {
        if (isClosed) {
            return;
        }
        if (!hasHeaders) {
            hasHeaders = true;
            unlessClosedElsewhere(() -> call.sendHeaders(new Metadata()));
        }
        unlessClosedElsewhere(() -> call.sendMessage(message));
        unreadBytes = call.isReady() ? 0 : unreadBytes + message.length();
    }

    @Override
    public void close(Refusal reason) {
        reason.end(this::close);
    }

    private void close(Status status, Metadata trailers) {
        if (isClosed) {
            return;
        }
        isClosed = true;
        if (!status.isOk() && unreadBytes > 0 && tracked != null && !call.isReady()) {
            // A frozen client must not keep the memory of its batches.
            tracked.reset();
        } else {
            unlessClosedElsewhere(() -> call.close(status, trailers));
        }
        wake();
    }

    /// gRPC throws if a call was refused for a malformed or oversized message a moment ago.
    private void unlessClosedElsewhere(Runnable action) {
        try {
            action.run();
        } catch (IllegalStateException _) {
            isClosed = true;
        }
    }
}
