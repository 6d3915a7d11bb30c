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
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.store.Stores;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// A call of a KurrentDB client, which a handler serves with blocking methods on a virtual thread.
/// Thread-safe.
///
/// The call ends when the handler returns, or throws [RefusedException] or an error of
/// [ClientErrors]. If the client leaves, the waiting methods of this class throw, and a read ends.
/// Other requests to the store go on until their result. Its thread is never interrupted.
public final class FrontCall {
    private static final Logger LOG = Logger.getLogger(FrontCall.class);

    private static final long STALLED_AFTER_MILLIS = 1_000;
    private static final int SUBSCRIBER_NAME_LENGTH_MAX = 100;
    private static final Metadata.Key<String> CONNECTION_NAME =
            Metadata.Key.of("connection-name", Metadata.ASCII_STRING_MARSHALLER);

    private final ServerCall<byte[], byte[]> call;
    private final @Nullable String connectionName;
    private final Node node;
    private final Stores stores;

    private final Context context = Context.current();
    private final TrackedCall tracked = Objects.requireNonNull(TrackedCall.current());
    private final MemoryShare requestMemory;
    private final UnreadResponse unread;

    private volatile UnaryOperator<Refusal> earlyRefusals = UnaryOperator.identity();

    // Guarded by this.
    private byte @Nullable [] received;
    private boolean hasReceived;
    private boolean isInputOver;
    private boolean hasSentHeaders;
    private boolean isEnded;
    private long sentBytes;

    /// The [#sentBytes] when the client last had read almost everything.
    private long readBytes;

    /// The read that the handler waits for, and its end.
    private @Nullable ReadTask<?> followed;

    private @Nullable CompletableFuture<?> followedEnd;

    private FrontCall(ServerCall<byte[], byte[]> call, Metadata headers, Node node, Stores stores) {
        this.stores = stores;
        connectionName = headers.get(CONNECTION_NAME);
        this.call = call;
        this.node = node;

        requestMemory = node.features().memory().share(MemoryUse.REQUESTS);
        unread = node.features().unreadResponses().forCurrentCall(() -> {});
    }

    /// Starts to serve the call of the current gRPC context.
    public static ServerCall.Listener<byte[]> start(
            ServerCall<byte[], byte[]> call,
            Metadata headers,
            Node node,
            Stores stores,
            Consumer<FrontCall> handler) {
        FrontCall front = new FrontCall(call, headers, node, stores);
        front.tracked.onRefused(
                refusal -> front.fail(ClientErrors.of(front.earlyRefusals.apply(refusal))));
        call.request(1);
        front.fork(() -> {
            handler.accept(front);
            front.close(Status.OK, new Metadata());
        });
        return front.new Listener();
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

    /// {@return whether the node is sick or behind, and this client can move to another one} A
    /// client that has not used the advertised address is behind a proxy, and cannot.
    boolean shouldMove() {
        RunningNode running = node.running();
        return node.features().health().isAvoided()
                && running != null
                && running.clientAddress(running.self().node()).equals(authority());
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

    /// {@return the first message}
    ///
    /// @throws RefusedException if there is none, or it is malformed or late
    public <Q> Q request(Parser<Q> parser) {
        Q request = receiveRest(parser, requestDeadline());
        if (request == null) {
            throw new RefusedException(Refusal.missingRequest());
        }
        return request;
    }

    /// {@return the next message; null once the client has sent all} Waits without a limit.
    public <Q> @Nullable Q receive(Parser<Q> parser) {
        synchronized (this) {
            while (received == null && !isInputOver) {
                await(0);
            }
        }
        return take(parser);
    }

    /// {@return the next part of a request that takes up memory; null once the client has sent all}
    ///
    /// @throws RefusedException at the deadline, or if the client stalls while memory is short
    public <Q> @Nullable Q receiveRest(Parser<Q> parser, Deadline deadline) {
        synchronized (this) {
            Deadline stalled = Deadline.after(STALLED_AFTER_MILLIS, TimeUnit.MILLISECONDS);
            while (!deadline.isExpired() && received == null && !isInputOver) {
                if (stalled.isExpired()
                        && requestMemory.usedBytes() > requestMemory.limitBytes() / 2) {
                    throw new RefusedException(RequestLimiter.overloaded());
                }
                await(STALLED_AFTER_MILLIS);
            }
        }
        if (deadline.isExpired()) {
            throw RefusedException.of(
                    ErrorCode.TIMEOUT,
                    "the request did not arrive completely within ridgeline.timings.request-timeout, "
                            + config().timings().requestTimeout()
                            + "; nothing was written");
        }
        return take(parser);
    }

    private <Q> @Nullable Q take(Parser<Q> parser) {
        byte[] message;
        synchronized (this) {
            requireOpen();
            message = dropReceived();
        }
        if (message == null) {
            return null;
        }
        call.request(1);
        return Require.parsed(parser, message);
    }

    private byte @Nullable [] dropReceived() {
        byte[] message = received;
        received = null;
        if (message != null) {
            requestMemory.release(message.length);
        }
        return message;
    }

    /// Makes the methods that receive return null from now on.
    public synchronized void stopReceiving() {
        isInputOver = true;
        dropReceived();
        notifyAll();
    }

    /// Runs a wait during which the handler receives nothing, so that messages pile up.
    ///
    /// @throws RefusedException if there is no memory for them
    public void whilePaused(Runnable wait) {
        if (!tracked.pause()) {
            throw new RefusedException(RequestLimiter.overloaded());
        }
        try {
            wait.run();
        } finally {
            tracked.resume();
        }
    }

    /// Replaces the errors with which the node ends the call at once, because a message that is
    /// still arriving is too large or too slow.
    public void replaceEarlyRefusals(UnaryOperator<Refusal> replace) {
        earlyRefusals = replace;
    }

    // Responses.

    /// Sends a message without waiting. Call [#awaitReady] before producing more than a page.
    public void send(MessageLite response) {
        byte[] bytes = response.toByteArray();
        synchronized (this) {
            requireOpen();
            if (!hasSentHeaders) {
                hasSentHeaders = true;
                call.sendHeaders(new Metadata());
            }
            sentBytes += bytes.length;
            call.sendMessage(bytes);
        }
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

    private synchronized long unreadBytes() {
        return sentBytes - readBytes;
    }

    synchronized long sentBytes() {
        return sentBytes;
    }

    synchronized boolean isReady() {
        boolean isReady = call.isReady();
        if (isReady) {
            readBytes = sentBytes;
        }
        return isReady;
    }

    /// Starts a read that sends to the client, and waits for its end. Throws as soon as the call
    /// ends.
    void follow(Supplier<ReadTask<?>> read, CompletableFuture<?> end) {
        ReadTask<?> task;
        synchronized (this) {
            requireOpen();
            task = read.get();
            followed = task;
            followedEnd = end;
        }
        try {
            end.join();
        } catch (CancellationException _) {
            throw Status.CANCELLED.withDescription("the call has ended").asRuntimeException();
        } finally {
            task.close();
        }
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
            throw Status.CANCELLED.withDescription("the call has ended").asRuntimeException();
        }
    }

    private void fail(StatusRuntimeException error) {
        close(error.getStatus(), Objects.requireNonNullElseGet(error.getTrailers(), Metadata::new));
    }

    private synchronized void close(Status status, Metadata trailers) {
        if (!isEnded) {
            markEnded();
            call.close(status, trailers);
        }
    }

    private synchronized void markEnded() {
        isEnded = true;
        if (followed != null && followedEnd != null) {
            followed.close();
            followedEnd.cancel(false);
        }
        dropReceived();
        notifyAll();
    }

    private final class Listener extends ServerCall.Listener<byte[]> {
        @Override
        public void onMessage(byte[] message) {
            synchronized (FrontCall.this) {
                if (hasReceived && call.getMethodDescriptor().getType().clientSendsOneMessage()) {
                    fail(ClientErrors.of(Refusal.invalid("message", "the method takes only one")));
                } else if (!isEnded && !isInputOver) {
                    hasReceived = true;
                    received = message;
                    requestMemory.take(message.length);
                    FrontCall.this.notifyAll();
                }
            }
        }

        @Override
        public void onHalfClose() {
            synchronized (FrontCall.this) {
                isInputOver = true;
                FrontCall.this.notifyAll();
            }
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
            markEnded();
            unread.onEnd();
        }
    }
}
