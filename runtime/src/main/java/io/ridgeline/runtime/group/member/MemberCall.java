package io.ridgeline.runtime.group.member;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupTimings;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.dispatch.Dispatcher;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.ReadFailures;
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
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The call of a member of a group. Any thread passes inputs, and one of the threads for reads at a
/// time takes them.
///
/// Unlike a subscription, it also runs while its client reads nothing, and for a moment after its
/// end. If those threads are busy, [#stepIfOverdue] does all its work but the reading.
public final class MemberCall {
    /// Longer pauses end at a multiple of this time, so that idle members are served together.
    private static final long GRID_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /// A fraction of the lease, which leaves time to repeat a lost report.
    public static final Duration STEP_DELAY_MAX = Duration.ofMillis(500);

    private static final int MESSAGES_AHEAD = 16;

    /// A client that has this much to read may not send further answers, which would bring it more.
    private static final long UNREAD_BYTES_MAX = 8 << 20;

    private final MemberClient client;
    private final CallAccess caller;
    private final MemberDependencies node;
    private final long sessionId;
    private final Function<ConsumeRequest.Join, CompletableFuture<Members.Admission>> admit;
    private final CompletableFuture<Boolean> done = new CompletableFuture<>();

    private final Queue<Runnable> inputs = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean hasEvents = new AtomicBoolean();
    private final AtomicBoolean hasExtraStep = new AtomicBoolean();
    private final AtomicInteger work = new AtomicInteger();
    private final long startedNanos = System.nanoTime();
    private volatile Executor executor;
    private volatile String group = "";
    private volatile long heardAtNanos = startedNanos;
    private volatile long waitsSinceNanos = startedNanos;
    private final AtomicInteger messagesToRequest = new AtomicInteger(MESSAGES_AHEAD);

    private final Lock stepping = new ReentrantLock();

    // Guarded by the lock.
    private @Nullable MemberSession session;
    private boolean hasJoin;

    private boolean isClosed;

    private long unreadBytes;

    private long timerAtNanos = startedNanos;

    MemberCall(
            MemberClient client,
            CallAccess caller,
            MemberDependencies node,
            long sessionId,
            Function<ConsumeRequest.Join, CompletableFuture<Members.Admission>> admit) {
        this.admit = admit;
        this.client = client;
        this.caller = caller;
        this.node = node;
        this.sessionId = sessionId;

        executor = node.reads().scope().executor();
    }

    /// {@return a future that completes once the call has ended, and its member has left}
    public CompletableFuture<?> done() {
        return done;
    }

    /// {@return the node's count of removals} A front that holds a batch returns it once this has
    /// risen.
    public long removals() {
        return node.reads().removals().count();
    }

    void start() {
        wake();
    }

    /// Takes a message of the client.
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
        group = join.getGroup();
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
                                                        ? caller.address()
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
                                                        admission.status(),
                                                        new MemberProfile(
                                                                caller.userName(),
                                                                client.connectionName()));
                                    }
                                }));
    }

    /// Gives the member's streams to the others, after the messages so far.
    public void leave() {
        submit(() -> close(null));
    }

    /// Notes that the client is gone, and may have died of its batch.
    public void cancel() {
        submit(() -> {
            if (!isClosed && session != null) {
                session.dispatcher().onMemberLost(System.nanoTime());
            }
            isClosed = true;
        });
    }

    /// Notes that the front has closed the call.
    public void onClosed() {
        submit(() -> isClosed = true);
    }

    /// Notes that the client has taken the responses.
    public void onReady() {
        submit(() -> unreadBytes = 0);
    }

    /// Has the dispatcher told of new events.
    void onEvents() {
        if (!hasEvents.getAndSet(true)) {
            wake();
        }
    }

    /// Notes that a caller waits for a group, which may be that of this member.
    void onAwaited(String name) {
        if (group.equals(name)) {
            submit(() -> {
                if (session != null) {
                    session.dispatcher().onAwaited(System.nanoTime());
                }
            });
        }
    }

    void onDirective(Directive directive) {
        submit(() -> {
            if (session != null) {
                session.dispatcher().onDirective(directive);
            }
        });
    }

    /// Ends the call with an error.
    public void end(Refusal reason) {
        submit(() -> close(reason));
    }

    /// Ends the call like [#end], unless its client would only come back to this node.
    void sendAway(Refusal reason) {
        submit(() -> {
            if (client.canMove()) {
                close(reason);
            }
        });
    }

    private void submit(Runnable input) {
        inputs.add(input);
        wake();
    }

    private void wake() {
        if (work.get() == 0) {
            waitsSinceNanos = System.nanoTime();
        }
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
        boolean hasMore;
        stepping.lock();
        try {
            hasMore = stepOrFail(true);
        } finally {
            stepping.unlock();
        }
        if (hasMore || work.addAndGet(-seen) != 0) {
            schedule();
        }
    }

    /// Takes a step without reading if the call has waited too long for a thread. Otherwise the
    /// reads of others would cost a live member its lease (G4), and its successor would read again.
    ///
    /// @param threads for the step, whose check for an erased event may wait for another node
    void stepIfOverdue(Executor threads) {
        if (work.get() > 0
                && System.nanoTime() - waitsSinceNanos >= STEP_DELAY_MAX.toNanos()
                && !hasExtraStep.getAndSet(true)) {
            threads.execute(this::stepWithoutReading);
        }
    }

    private void stepWithoutReading() {
        hasExtraStep.set(false);
        if (stepping.tryLock()) {
            try {
                if (stepOrFail(false)) {
                    wake();
                }
            } finally {
                stepping.unlock();
            }
        }
    }

    private boolean stepOrFail(boolean mayRead) {
        try {
            return !done.isDone() && step(mayRead);
        } catch (RuntimeException | Error e) {
            // The state of the dispatcher is unknown, so its progress is not reported.
            close(ReadFailures.report(e));
            finish();
            return false;
        }
    }

    private boolean step(boolean mayRead) {
        takeInputs();
        long now = System.nanoTime();
        waitsSinceNanos = now;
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
            hasMore = session.step(now, mayRead);
            nanosUntilStep = dispatcher.nanosUntilStep(now);
        }
        if (isClosed && (session == null || session.dispatcher().isDone())) {
            finish();
            return false;
        }

        if (!isClosed
                && messagesToRequest.get() >= MESSAGES_AHEAD / 2
                && (unreadBytes < UNREAD_BYTES_MAX || client.isReady())) {
            client.request(messagesToRequest.getAndSet(0));
        }
        long next = now + nanosUntilStep;
        wakeAt(
                nanosUntilStep > 2 * GRID_NANOS
                        ? Math.ceilDiv(next, GRID_NANOS) * GRID_NANOS
                        : next,
                now);
        return hasMore;
    }

    /// Leaves later inputs to the next step, since an answer may cause the next one at once.
    private void takeInputs() {
        for (int left = inputs.size(); left > 0; left--) {
            try {
                inputs.remove().run();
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
            session.close();
            session = null;
        }
        done.complete(true);
    }

    void send(EncodedMessage message) {
        if (!isClosed) {
            unlessClosedElsewhere(() -> client.onResponse(message));
            unreadBytes = client.isReady() ? 0 : unreadBytes + message.length();
        }
    }

    /// @param reason null if the member leaves
    void close(@Nullable Refusal reason) {
        if (!isClosed) {
            isClosed = true;
            unlessClosedElsewhere(() -> client.onEnd(reason, unreadBytes > 0 && !client.isReady()));
            wake();
        }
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
