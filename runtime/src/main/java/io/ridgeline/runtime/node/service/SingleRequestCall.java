package io.ridgeline.runtime.node.service;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.call.CallFailure;
import io.ridgeline.runtime.call.ThreadLocalOutput;
import io.ridgeline.runtime.call.TrackedCall;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.read.EventReceiver;
import io.ridgeline.runtime.read.ReadTask;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.RecordedEventWriter;
import io.ridgeline.runtime.wire.StoredEvent;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A gRPC call with one request, which a [Store] answers.
abstract sealed class SingleRequestCall extends ServerCall.Listener<byte[]> {
    private final ServerCall<byte[], EncodedMessage> call;
    private byte @Nullable [] request;
    private boolean isRefused;
    private boolean hasSentHeaders;

    private SingleRequestCall(ServerCall<byte[], EncodedMessage> call) {
        this.call = call;
        // A second message, which the method does not allow, must be noticed.
        call.request(2);
    }

    /// Hands the request to the store.
    ///
    /// @throws RefusedException if it is invalid
    abstract void start(byte[] message);

    @Override
    public final void onMessage(byte[] message) {
        if (request != null) {
            isRefused = true;
            end(Refusal.invalid("message", "the call has more than one request"));
        }
        request = message;
    }

    @Override
    public final void onHalfClose() {
        byte[] message = request;
        request = null;
        try {
            if (message == null) {
                end(Refusal.missingRequest());
            } else if (!isRefused) {
                start(message);
            }
        } catch (RuntimeException e) {
            end(UnaryResponses.refusal(e));
        }
    }

    final void send(EncodedMessage response) {
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(response);
    }

    final void end(@Nullable Refusal failure) {
        if (failure == null) {
            call.close(Status.OK, new Metadata());
        } else {
            failure.end(call::close);
        }
    }

    /// A call with one response.
    static final class Unary extends SingleRequestCall {
        private final Function<byte[], CompletableFuture<EncodedMessage>> answer;

        Unary(
                ServerCall<byte[], EncodedMessage> call,
                Function<byte[], CompletableFuture<EncodedMessage>> answer) {
            super(call);
            this.answer = answer;
        }

        @Override
        void start(byte[] message) {
            CallFailure.endOnFailure(
                    super.call,
                    answer.apply(message)
                            .handle((response, failure) -> {
                                if (failure == null) {
                                    send(response);
                                }
                                end(failure == null ? null : UnaryResponses.refusal(failure));
                                return true;
                            }));
        }
    }

    /// A read or subscription. Its events are encoded straight from their stored bytes.
    static final class Read<Q, N extends MessageLite> extends SingleRequestCall
            implements EventReceiver<N> {
        /// The field for events in `ReadResponse`, `GetEventResponse` and `SubscribeFrame.Events`.
        private static final int EVENTS_FIELD = 1;

        private final Parser<Q> parser;
        private final BiFunction<Q, EventReceiver<N>, ReadTask<?>> read;
        private final @Nullable TrackedCall tracked = TrackedCall.current();
        private final boolean isSubscription;
        private @Nullable ReadTask<?> task;

        /// The buffer of the thread that runs the current step; null between pages.
        private @Nullable ProtoOutput page;

        Read(
                ServerCall<byte[], EncodedMessage> call,
                Parser<Q> parser,
                BiFunction<Q, EventReceiver<N>, ReadTask<?>> read) {
            super(call);
            this.parser = parser;
            this.read = read;
            isSubscription = parser.equals(SubscribeRequest.parser());
        }

        @Override
        void start(byte[] message) {
            task = read.apply(Require.parsed(parser, message), this);
        }

        @Override
        public void onReady() {
            if (task != null) {
                task.wake();
            }
        }

        @Override
        public void onCancel() {
            onComplete();
        }

        @Override
        public void onComplete() {
            if (task != null) {
                task.close();
            }
        }

        @Override
        public boolean isReady() {
            return super.call.isReady();
        }

        @Override
        public int onEvent(StoredEvent event) {
            if (page == null) {
                page = ThreadLocalOutput.take();
            }
            RecordedEventWriter.write(page, EVENTS_FIELD, event);
            return page.length();
        }

        @Override
        public int onPage(String checkpoint) {
            ProtoOutput out = Objects.requireNonNull(page);
            page = null;
            if (isSubscription) {
                out.wrap(SubscribeFrame.EVENTS_FIELD_NUMBER);
            }
            out.text(
                    isSubscription
                            ? SubscribeFrame.OPAQUE_CHECKPOINT_FIELD_NUMBER
                            : ReadResponse.OPAQUE_CHECKPOINT_FIELD_NUMBER,
                    checkpoint);
            send(out.toMessage());
            return out.length();
        }

        @Override
        public void onNotice(N notice) {
            send(EncodedMessage.of(notice.toByteArray()));
        }

        @Override
        public void onEnd(@Nullable Refusal failure) {
            end(failure);
        }

        @Override
        public void reset() {
            if (tracked != null) {
                tracked.reset();
            }
        }
    }
}
