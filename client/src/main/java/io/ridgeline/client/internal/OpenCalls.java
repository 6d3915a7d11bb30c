package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// The open calls to one node, which the [Watchdog] can end. Every call of the node's channel
/// passes through here. Thread-safe.
public final class OpenCalls implements ClientInterceptor {
    /// Marks the calls of the watchdog itself.
    static final CallOptions.Key<Boolean> UNWATCHED =
            CallOptions.Key.createWithDefault("unwatched", false);

    private final Set<Call<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private final Runnable onWaiting;
    private final AtomicBoolean heard = new AtomicBoolean();
    private final AtomicBoolean requested = new AtomicBoolean();
    private final List<BooleanSupplier> pipelines = new CopyOnWriteArrayList<>();

    /// @param onWaiting called for each new request
    public OpenCalls(Runnable onWaiting) {
        this.onWaiting = onWaiting;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        return options.getOption(UNWATCHED)
                ? call
                : new Call<>(
                        call,
                        method.getType().clientSendsOneMessage()
                                || method.equals(GrpcMethods.CONSUME));
    }

    /// Adds the test for unanswered requests in a call that stays open between requests.
    void addPipeline(BooleanSupplier waits) {
        pipelines.add(waits);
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
        return pipelines.stream().anyMatch(BooleanSupplier::getAsBoolean)
                || calls.stream().anyMatch(call -> call.waitsWhileOpen);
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

    private final class Call<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final boolean waitsWhileOpen;
        private volatile @Nullable String abandonedBecause;

        Call(ClientCall<Q, R> call, boolean waitsWhileOpen) {
            super(call);
            this.waitsWhileOpen = waitsWhileOpen;
        }

        @Override
        public synchronized void start(Listener<R> listener, Metadata headers) {
            calls.add(this);
            try {
                super.start(new Answers(listener), headers);
            } catch (RuntimeException e) {
                calls.remove(this);
                throw e;
            }
            onRequest();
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
                calls.remove(Call.this);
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
