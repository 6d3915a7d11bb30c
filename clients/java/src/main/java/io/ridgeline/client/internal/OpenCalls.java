package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ridgeline.api.v1.EventStoreGrpc;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The open calls to one node, which the [Watchdog] can end. Every call of the node's channel
/// passes through here. Thread-safe.
public final class OpenCalls implements ClientInterceptor {
    /// Marks the calls of the watchdog itself.
    static final CallOptions.Key<Boolean> UNWATCHED =
            CallOptions.Key.createWithDefault("unwatched", false);

    /// The calls that have no end of their own. Their work continues at another node if they fail.
    private static final Set<String> ENDLESS =
            Set.of(
                    GrpcMethods.APPEND_STREAM.getFullMethodName(),
                    GrpcMethods.SHORT_READS.getFullMethodName(),
                    GrpcMethods.CONSUME.getFullMethodName(),
                    EventStoreGrpc.getSubscribeMethod().getFullMethodName());

    private final Set<Call<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private final AtomicInteger waitingCount = new AtomicInteger();
    private final Runnable onWaiting;
    private final AtomicBoolean heard = new AtomicBoolean();
    private final AtomicBoolean requested = new AtomicBoolean();
    private final List<Pipeline> pipelines = new CopyOnWriteArrayList<>();
    private final Traffic traffic = new Traffic();

    /// A call that stays open between requests.
    private static final class Pipeline {
        final Supplier<@Nullable Object> oldestRequest;
        @Nullable Object seen;

        Pipeline(Supplier<@Nullable Object> oldestRequest) {
            this.oldestRequest = oldestRequest;
        }
    }

    /// Counts the bytes of all calls.
    private static final class Traffic extends ClientStreamTracer.Factory {
        final AtomicLong bytes = new AtomicLong();

        @Override
        public ClientStreamTracer newClientStreamTracer(
                ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void outboundWireSize(long more) {
                    bytes.addAndGet(more);
                }

                @Override
                public void inboundWireSize(long more) {
                    bytes.addAndGet(more);
                }
            };
        }
    }

    /// @param onWaiting called for each new request
    public OpenCalls(Runnable onWaiting) {
        this.onWaiting = onWaiting;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        if (options.getOption(UNWATCHED)) {
            return next.newCall(method, options);
        }
        return new Call<>(
                next.newCall(method, options.withStreamTracerFactory(traffic)),
                method.getType().clientSendsOneMessage() || method.equals(GrpcMethods.CONSUME),
                ENDLESS.contains(method.getFullMethodName()));
    }

    /// Adds a call that stays open between requests.
    ///
    /// @param oldestRequest returns the oldest unanswered request; null if there is none
    void addPipeline(Supplier<@Nullable Object> oldestRequest) {
        pipelines.add(new Pipeline(oldestRequest));
    }

    /// Notes a new request.
    void onRequest() {
        if (!requested.get()) {
            requested.set(true);
        }
        onWaiting.run();
    }

    /// {@return whether some call waits for the node} Called on the event loop.
    boolean isWaiting() {
        return pipelines.stream().anyMatch(pipeline -> pipeline.oldestRequest.get() != null)
                || waitingCount() > 0;
    }

    /// {@return the number of open calls, except pipelines}
    int waitingCount() {
        return waitingCount.get();
    }

    /// {@return whether a request has been waiting since the last call of this method} Called on
    /// the event loop.
    boolean isStuck() {
        boolean isStuck = false;
        for (Pipeline pipeline : pipelines) {
            Object oldest = pipeline.oldestRequest.get();
            isStuck |= oldest != null && oldest.equals(pipeline.seen);
            pipeline.seen = oldest;
        }
        return isStuck;
    }

    /// {@return the bytes that were sent and received since the last call of this method}
    long takeBytes() {
        return traffic.bytes.getAndSet(0);
    }

    /// {@return whether the node has sent a message since the last call of this method}
    boolean takeHeard() {
        return heard.getAndSet(false);
    }

    /// {@return whether there was a new request since the last call of this method}
    boolean takeRequested() {
        return requested.getAndSet(false);
    }

    /// Ends all calls as if their connection was lost.
    void abandon(String reason) {
        List.copyOf(calls).forEach(call -> call.abandon(reason));
    }

    /// Ends the pipelines, subscriptions and members in the same way. Other calls may need this
    /// node.
    void abandonEndless(String reason) {
        calls.stream()
                .filter(call -> call.isEndless)
                .toList()
                .forEach(call -> call.abandon(reason));
    }

    private final class Call<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final boolean waitsWhileOpen;
        private final boolean isEndless;
        private volatile @Nullable String abandonedBecause;

        Call(ClientCall<Q, R> call, boolean waitsWhileOpen, boolean isEndless) {
            super(call);
            this.isEndless = isEndless;
            this.waitsWhileOpen = waitsWhileOpen;
        }

        @Override
        public synchronized void start(Listener<R> listener, Metadata headers) {
            if (calls.add(this) && waitsWhileOpen) {
                waitingCount.incrementAndGet();
            }
            try {
                super.start(new Answers(listener), headers);
            } catch (RuntimeException e) {
                forget();
                throw e;
            }
            onRequest();
        }

        private void forget() {
            if (calls.remove(this) && waitsWhileOpen) {
                waitingCount.decrementAndGet();
            }
        }

        // gRPC throws if a cancelled call is used, and the caller cannot know of this cancellation.
        @Override
        public synchronized void sendMessage(Q message) {
            if (abandonedBecause == null) {
                super.sendMessage(message);
            }
        }

        @Override
        public synchronized void halfClose() {
            if (abandonedBecause == null) {
                super.halfClose();
            }
        }

        void abandon(String reason) {
            synchronized (this) {
                abandonedBecause = reason;
            }
            cancel(reason, null);
        }

        private final class Answers extends SimpleForwardingClientCallListener<R> {
            Answers(Listener<R> listener) {
                super(listener);
            }

            @Override
            public void onMessage(R message) {
                if (!heard.get()) {
                    heard.set(true);
                }
                super.onMessage(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                forget();
                String reason = abandonedBecause;
                super.onClose(
                        reason != null && status.getCode() == Status.Code.CANCELLED
                                ? Status.UNAVAILABLE.withDescription(reason)
                                : status,
                        trailers);
            }
        }
    }
}
