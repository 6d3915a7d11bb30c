package io.ridgeline.kurrentdb.call;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.access.Caller;
import io.ridgeline.runtime.call.CallFailure;
import io.ridgeline.runtime.call.RequestLimiter;
import io.ridgeline.runtime.call.TrackedCall;
import io.ridgeline.runtime.call.UnreadResponse;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.store.Stores;
import io.ridgeline.runtime.thread.EventLoops;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// A call of a KurrentDB client. Thread-safe.
///
/// Its [RequestHandler] runs on the thread of the connection, which is enough for appends and reads
/// that succeed at once. Everything else continues with blocking methods on a virtual thread.
///
/// The call ends with [#finish], or when one of its tasks throws [RefusedException] or an error of
/// [ClientErrors]. If the client leaves, the waiting methods of this class throw, and a read ends.
/// Other requests to the store go on until their result. No thread is ever interrupted.
public final class FrontCall {
    private static final Logger LOG = Logger.getLogger(FrontCall.class);

    private static final long STALLED_AFTER_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int SUBSCRIBER_NAME_LENGTH_MAX = 100;
    private static final Metadata.Key<String> CONNECTION_NAME =
            Metadata.Key.of("connection-name", Metadata.ASCII_STRING_MARSHALLER);

    private final ServerCall<byte[], EncodedMessage> call;
    private final @Nullable String connectionName;
    private final Node node;
    private final Stores stores;

    private final Context context = Context.current();
    private final TrackedCall tracked = Objects.requireNonNull(TrackedCall.current());
    private final MemoryShare requestMemory;
    private final UnreadResponse unread;

    private final Thread connectionThread = Thread.currentThread();
    private final Executor connection = Objects.requireNonNull(EventLoops.current());

    // Set on the connection's thread, before the first message.
    private @Nullable RequestHandler handler;
    private @Nullable Inbox inbox;

    private boolean hasReceived;
    private volatile long receivedAtNanos = System.nanoTime();

    /// Null unless a request is incomplete.
    private volatile @Nullable Deadline restDeadline;

    /// The continuations of the attempts that no thread waits for. The one that removes an element
    /// continues the call.
    private final Queue<Runnable> unattended = new ConcurrentLinkedQueue<>();

    // Guarded by this.
    private boolean hasSentHeaders;
    private boolean isEnded;
    private long sentBytes;

    /// The [#sentBytes] when the client last had read almost everything.
    private long readBytes;

    /// The read that the handler waits for, and its end.
    private @Nullable ReadTask<?> followed;

    private @Nullable CompletableFuture<?> followedEnd;

    private FrontCall(
            ServerCall<byte[], EncodedMessage> call, Metadata headers, Node node, Stores stores) {
        this.stores = stores;
        connectionName = headers.get(CONNECTION_NAME);
        this.call = call;
        this.node = node;

        requestMemory = node.features().memory().share(MemoryUse.REQUESTS);
        unread = node.features().unreadResponses().forCurrentCall(() -> {});
    }

    /// Starts to serve the call of the current gRPC context.
    public static ServerCall.Listener<byte[]> start(
            ServerCall<byte[], EncodedMessage> call,
            Metadata headers,
            Node node,
            Stores stores,
            Function<FrontCall, RequestHandler> handlers) {
        FrontCall front = new FrontCall(call, headers, node, stores);
        front.expectRestBy(front.requestDeadline());
        RequestHandler handler = handlers.apply(front);
        front.handler = handler;
        front.tracked.onRefused(refusal ->
                front.onConnection(() -> {
                    throw new RefusedException(handler.explain(refusal));
                }));
        front.tracked.onTick(front::onTick);
        call.request(1);
        return front.new Listener();
    }

    /// {@return a handler for a call whose first message says what to do}
    ///
    /// @param begin runs on the connection's thread, and gets that message from [#request]
    public RequestHandler afterRequest(Runnable begin) {
        inbox = new Inbox(this, begin);
        return inbox;
    }

    /// Runs the rest of the call on a virtual thread.
    public void finishOnThread(Runnable rest) {
        fork(() -> {
            rest.run();
            finish();
        });
    }

    /// Runs a task on the connection's thread. If it throws, the call ends.
    public void onConnection(Runnable task) {
        if (Thread.currentThread().equals(connectionThread)) {
            run(task);
        } else {
            connection.execute(() -> run(task));
        }
    }

    /// Continues the call after an attempt, in exactly one of two ways.
    ///
    /// @param isUsual whether a result can be handled without blocking
    /// @param usual handles it, on the connection's thread
    /// @param otherwise runs on a virtual thread if the attempt has another result, fails, or is
    ///   still open at the next tick of the call
    public <R> void after(
            CompletableFuture<R> attempt,
            Predicate<R> isUsual,
            Consumer<R> usual,
            Runnable otherwise) {
        unattended.add(otherwise);
        CompletableFuture<?> _ =
                attempt.whenComplete((result, failure) -> {
                    if (!unattended.remove(otherwise)) {
                        return;
                    }
                    if (failure == null && isUsual.test(result)) {
                        onConnection(() -> usual.accept(result));
                    } else {
                        fork(otherwise);
                    }
                });
    }

    private void onTick() {
        // The ticks end with the call, but then nobody waits for its answer.
        for (Runnable slow = unattended.poll(); slow != null; slow = unattended.poll()) {
            fork(slow);
        }
        if (restDeadline != null) {
            connection.execute(() -> handle(_ -> requireTimelyRest()));
        }
    }

    /// Runs a task on another virtual thread, in the context of the call. If it throws, the call
    /// ends.
    public void fork(Runnable task) {
        Thread.ofVirtual().name("kurrentdb").start(context.wrap(() -> run(task)));
    }

    private void run(Runnable task) {
        try {
            task.run();
        } catch (RefusedException e) {
            fail(ClientErrors.of(e.refusal()));
        } catch (StatusRuntimeException e) {
            fail(e);
        } catch (RuntimeException | Error e) {
            if (CallFailure.isFromStoppedServer(e)) {
                LOG.debug("the server stopped while a call was answered", e);
                end(() -> {});
                return;
            }
            LOG.errorf(e, "internal error in %s", call.getMethodDescriptor().getFullMethodName());
            fail(
                    ClientErrors.of(
                            Refusal.of(
                                    ErrorCode.INTERNAL,
                                    "internal error, see the node's log; a write may have happened")));
        }
    }

    /// {@return the store, with the rights of the caller}
    public LocalStore store() {
        return new LocalStore(this, stores.logIn(Caller.current()));
    }

    boolean shouldMove() {
        return shouldMove(node, authority());
    }

    /// {@return whether callers should leave the node, and a client [can move][#canMove()]}
    ///
    /// @param authority the address that the client has used
    public static boolean shouldMove(Node node, @Nullable String authority) {
        return node.features().health().isAvoided() && canMove(node, authority);
    }

    /// {@return whether the client can move to another node} One that has not used the advertised
    /// address is behind a proxy, and cannot.
    public boolean canMove() {
        return canMove(node, authority());
    }

    private static boolean canMove(Node node, @Nullable String authority) {
        RunningNode running = node.running();
        return running != null && running.clientAddress(running.self().node()).equals(authority);
    }

    /// {@return the node's configuration}
    public RidgelineConfig config() {
        return node.configuration().values();
    }

    /// {@return the memory for requests that are not complete or not answered}
    public MemoryShare requestMemory() {
        return requestMemory;
    }

    /// {@return the host and port that the client has connected to; null if it has not said}
    public @Nullable String authority() {
        return call.getAuthority();
    }

    /// {@return the name under which operators see a subscription: that of the connection, if any}
    public String subscriberName() {
        return connectionName == null
                ? ""
                : connectionName.substring(
                        0, Math.min(connectionName.length(), SUBSCRIBER_NAME_LENGTH_MAX));
    }

    /// {@return the client's deadline; null for none}
    public @Nullable Deadline deadline() {
        return context.getDeadline();
    }

    /// {@return the time by which a request that begins now must be complete}
    public Deadline requestDeadline() {
        return Deadline.after(config().timings().requestTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    boolean isNodeStopping() {
        return node.isStopping();
    }

    // Requests.

    /// {@return the message that has arrived, for a handler from [#afterRequest]}
    ///
    /// @throws RefusedException if it is malformed
    public <Q> Q request(Parser<Q> parser) {
        return Objects.requireNonNull(inbox).take(parser);
    }

    /// Tells such a handler about its input after the first message. Neither action may block.
    ///
    /// @param onFurther runs once for each message, which [#request] then returns
    /// @param onOver runs after those, when the client has sent all or the call has ended
    public void listen(Runnable onFurther, Runnable onOver) {
        Objects.requireNonNull(inbox).listen(onFurther, onOver);
    }

    /// Lets the handler get one more message.
    public void requestNext() {
        call.request(1);
    }

    /// Refuses the request if more messages are missing at a deadline, or if its client stalls
    /// while memory is short. At first, the deadline is the [#requestDeadline].
    ///
    /// @param deadline null if no request is incomplete
    public void expectRestBy(@Nullable Deadline deadline) {
        restDeadline = deadline;
    }

    private void requireTimelyRest() {
        Deadline deadline = restDeadline;
        if (deadline == null) {
            return;
        } else if (deadline.isExpired()) {
            throw new RefusedException(RequestLimiter.late(config().timings().requestTimeout()));
        } else if (System.nanoTime() - receivedAtNanos > STALLED_AFTER_NANOS
                && requestMemory.usedBytes() > requestMemory.limitBytes() / 2) {
            throw new RefusedException(RequestLimiter.overloaded());
        }
    }

    /// Notes that the handler asks for no message for a while, so that they pile up.
    ///
    /// @throws RefusedException if there is no memory for them
    public void pause() {
        if (!tracked.pause()) {
            throw new RefusedException(RequestLimiter.overloaded());
        }
    }

    /// Ends a [#pause].
    public void resume() {
        receivedAtNanos = System.nanoTime();
        tracked.resume();
    }

    private void handle(Consumer<RequestHandler> input) {
        RequestHandler current = Objects.requireNonNull(handler);
        if (!isEnded()) {
            run(() -> {
                try {
                    input.accept(current);
                } catch (RefusedException e) {
                    current.onRefused(e);
                }
            });
        }
    }

    // Responses.

    /// Sends a message without waiting. Call [#awaitReady] before producing more than a page.
    public void send(MessageLite response) {
        send(EncodedMessage.of(response.toByteArray()));
    }

    /// Does the same with an encoded message, which is copied.
    public synchronized void send(EncodedMessage response) {
        requireOpen();
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            call.sendHeaders(new Metadata());
        }
        sentBytes += response.length();
        call.sendMessage(response);
    }

    /// Ends the call with success.
    public void finish() {
        close(Status.OK, new Metadata());
    }

    /// Waits until the client has read most of the responses. Meanwhile they count as unread, so
    /// the node resets the call if it needs their memory.
    public void awaitReady() {
        if (!call.isReady()) {
            unread.onUnread(unreadBytes());
        }
        synchronized (this) {
            while (!call.isReady()) {
                await(0);
            }
            readBytes = sentBytes;
        }
        unread.onRead();
    }

    /// Runs a task on the connection's thread after such a wait. Does not block.
    public void whenReady(Runnable task) {
        if (isReady()) {
            onConnection(task);
        } else {
            fork(() -> {
                awaitReady();
                onConnection(task);
            });
        }
    }

    private synchronized long unreadBytes() {
        return sentBytes - readBytes;
    }

    synchronized long sentBytes() {
        return sentBytes;
    }

    /// {@return whether the client has read most of the responses}
    public synchronized boolean isReady() {
        boolean isReady = call.isReady();
        if (isReady) {
            readBytes = sentBytes;
        }
        return isReady;
    }

    /// Starts a read that sends to the client.
    ///
    /// @param end completes with the read, and is cancelled if the call ends before
    synchronized void follow(Supplier<ReadTask<?>> read, CompletableFuture<?> end) {
        requireOpen();
        ReadTask<?> task = read.get();
        followed = task;
        followedEnd = end;
        CompletableFuture<?> _ = end.whenComplete((_, _) -> task.close());
    }

    /// Resets the call, and drops the responses that the client has not read.
    public void reset() {
        tracked.reset();
    }

    /// Waits for some time, or throws as soon as the call ends.
    public synchronized void sleep(Duration time) {
        Deadline end = Deadline.after(time.toNanos(), TimeUnit.NANOSECONDS);
        while (!end.isExpired()) {
            await(Math.max(1, end.timeRemaining(TimeUnit.MILLISECONDS)));
        }
    }

    /// @param millis 0 for no limit
    @SuppressWarnings("WaitNotInLoop") // the callers loop
    private void await(long millis) {
        requireOpen();
        try {
            wait(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Status.CANCELLED.withCause(e).asRuntimeException();
        }
    }

    private void requireOpen() {
        if (isEnded) {
            throw ended();
        }
    }

    /// {@return the error that stops a task of a call that has ended}
    static StatusRuntimeException ended() {
        return Status.CANCELLED.withDescription("the call has ended").asRuntimeException();
    }

    private synchronized boolean isEnded() {
        return isEnded;
    }

    private void fail(StatusRuntimeException error) {
        close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
    }

    private void close(Status status, Metadata trailers) {
        end(() -> call.close(status, trailers));
    }

    private void end(Runnable close) {
        CompletableFuture<?> read;
        synchronized (this) {
            if (isEnded) {
                return;
            }
            isEnded = true;
            read = followedEnd;
            // First, so that the read does not take the error of its next send for a failure.
            if (followed != null) {
                followed.close();
            }
            notifyAll();
        }
        restDeadline = null;
        try {
            close.run();
        } finally {
            if (read != null) {
                read.cancel(false);
            }
            onConnection(Objects.requireNonNull(handler)::onEnded);
        }
    }

    private final class Listener extends ServerCall.Listener<byte[]> {
        @Override
        public void onMessage(byte[] message) {
            handle(current -> {
                if (hasReceived && call.getMethodDescriptor().getType().clientSendsOneMessage()) {
                    throw RefusedException.invalid("message", "the method takes only one");
                }
                hasReceived = true;
                receivedAtNanos = System.nanoTime();
                current.onMessage(message);
            });
        }

        @Override
        public void onHalfClose() {
            restDeadline = null;
            handle(RequestHandler::onLastMessage);
        }

        @Override
        public void onReady() {
            synchronized (FrontCall.this) {
                if (followed != null) {
                    followed.wake();
                }
                FrontCall.this.notifyAll();
            }
        }

        @Override
        public void onCancel() {
            onComplete();
        }

        @Override
        public void onComplete() {
            end(() -> {});
            unread.onEnd();
        }
    }
}
