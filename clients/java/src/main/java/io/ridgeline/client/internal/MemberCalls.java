package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/// Asks a member by its name, and checks that no other node has answered in its place. This happens
/// if a node advertises the address of another one. Thread-safe.
public final class MemberCalls {
    /// The detail of a failure with the name of the node that has answered instead.
    public static final String ANSWERED_BY = "answered_by";

    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("ridgeline-node", Metadata.ASCII_STRING_MARSHALLER);

    /// Receives the name in the answer to a call that is started in this context.
    private static final Context.Key<AtomicReference<String>> ANSWERER = Context.key("answerer");

    private final UnaryCalls calls;

    public MemberCalls(UnaryCalls calls) {
        this.calls = calls;
    }

    /// Asks a member once.
    ///
    /// @param address the address that it advertises
    /// @return fails with [ErrorCode#UNAVAILABLE] if another node answers there
    public <Q, R> CompletableFuture<R> ask(
            String name,
            String address,
            MethodDescriptor<Q, R> method,
            Q request,
            Duration timeout) {
        AtomicReference<String> answerer = new AtomicReference<>("");
        Context listening = Context.current().withValue(ANSWERER, answerer);
        Context before = listening.attach();
        CompletableFuture<R> answer;
        try {
            answer = calls.askOnce(method, request, address, timeout);
        } finally {
            listening.detach(before);
        }
        return answer.handle((result, failed) -> Objects.requireNonNull(answerer.get()))
                .thenCompose(found ->
                        found.isEmpty() || found.equals(name)
                                ? answer
                                : CompletableFuture.failedFuture(wrongNode(name, address, found)));
    }

    private static FailureException wrongNode(String name, String address, String found) {
        return new FailureException(
                new Failure(
                        ErrorCode.UNAVAILABLE,
                        Outcome.NOTHING_HAPPENED,
                        "%s advertises %s, but %s answers there; check ridgeline.advertise on %s"
                                .formatted(name, address, found, name),
                        Map.of(ANSWERED_BY, found)));
    }

    /// {@return the interceptor that every channel needs for this check}
    public static ClientInterceptor interceptor() {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                AtomicReference<String> answerer = ANSWERER.get();
                ClientCall<Q, R> call = next.newCall(method, options);
                return answerer == null ? call : new NotingCall<>(call, answerer);
            }
        };
    }

    private static final class NotingCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final AtomicReference<String> answerer;

        NotingCall(ClientCall<Q, R> call, AtomicReference<String> answerer) {
            super(call);
            this.answerer = answerer;
        }

        private void note(Metadata metadata) {
            String name = metadata.get(HEADER);
            if (name != null) {
                // Calls that the callbacks of this one start inherit its context.
                answerer.compareAndSet("", name);
            }
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            super.start(
                    new SimpleForwardingClientCallListener<R>(listener) {
                        @Override
                        public void onHeaders(Metadata received) {
                            note(received);
                            super.onHeaders(received);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            note(trailers);
                            super.onClose(status, trailers);
                        }
                    },
                    headers);
        }
    }
}
