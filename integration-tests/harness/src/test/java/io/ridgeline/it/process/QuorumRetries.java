package io.ridgeline.it.process;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ridgeline.it.events.GrpcError;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Repeats a call of a blocking stub that a node has refused with `QUORUM_UNAVAILABLE`, unless the
/// test has caused that.
///
/// After the machine has stalled for longer than the failure detector's time, a node has no peer in
/// contact until its next heartbeat is echoed. Such a refusal has no effect, so a repetition is
/// safe. All other errors reach the test, and so does a refusal after the first response.
///
/// @param isUnprovoked whether the test has left all nodes and their links alone
/// @param patience the time from the first refusal after which the test gets one in any case
record QuorumRetries(BooleanSupplier isUnprovoked, Duration patience) implements ClientInterceptor {
    private static final Duration PAUSE = Duration.ofMillis(50);

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
            MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new RepeatedCall<>(() -> next.newCall(method, options));
    }

    /// Keeps the single request of a blocking stub, and sends it once the stub has completed it.
    private final class RepeatedCall<Q, A> extends ClientCall<Q, A> {
        private final Supplier<ClientCall<Q, A>> attempts;
        private final Metadata headers = new Metadata();
        private @Nullable Listener<A> listener;
        private @Nullable Q request;
        private @Nullable ClientCall<Q, A> attempt;
        private int requested;
        private boolean isFinal;
        private @Nullable Instant firstRefusal;

        RepeatedCall(Supplier<ClientCall<Q, A>> attempts) {
            this.attempts = attempts;
        }

        @Override
        public synchronized void start(Listener<A> responses, Metadata given) {
            listener = responses;
            headers.merge(given);
        }

        @Override
        public synchronized void sendMessage(Q message) {
            request = message;
        }

        @Override
        public synchronized void request(int count) {
            requested += count;
            if (attempt != null) {
                attempt.request(count);
            }
        }

        @Override
        public synchronized void cancel(@Nullable String message, @Nullable Throwable cause) {
            isFinal = true;
            if (attempt != null) {
                attempt.cancel(message, cause);
            }
        }

        @Override
        public synchronized void halfClose() {
            // A call takes its headers over.
            Metadata copy = new Metadata();
            copy.merge(headers);
            ClientCall<Q, A> call = attempts.get();
            attempt = call;
            call.start(new Responses(Objects.requireNonNull(listener)), copy);
            call.request(requested);
            call.sendMessage(Objects.requireNonNull(request));
            call.halfClose();
        }

        private synchronized void onResponse() {
            isFinal = true;
        }

        /// {@return whether another attempt has begun}
        private synchronized boolean repeatAfter(Status status, Metadata trailers) {
            if (isFinal
                    || status.getCode() != Status.Code.UNAVAILABLE
                    || !isUnprovoked.getAsBoolean()
                    || !GrpcError.of(status.asException(trailers))
                            .code()
                            .equals("QUORUM_UNAVAILABLE")) {
                return false;
            }
            Instant now = Instant.now();
            if (firstRefusal == null) {
                firstRefusal = now;
                System.err.println(now + " repeating a call after: " + status.getDescription());
            } else if (now.isAfter(firstRefusal.plus(patience))) {
                return false;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
            halfClose();
            return true;
        }

        private final class Responses extends SimpleForwardingClientCallListener<A> {
            Responses(Listener<A> stub) {
                super(stub);
            }

            @Override
            public void onMessage(A message) {
                onResponse();
                super.onMessage(message);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                if (!repeatAfter(status, trailers)) {
                    super.onClose(status, trailers);
                }
            }
        }
    }
}
