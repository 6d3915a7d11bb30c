package io.ridgeline.runtime.call;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.stub.ServerCalls;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Parses requests in the call handler, where a malformed one can be refused with a reason. If a
/// marshaller throws, the client sees only an unknown error of the server.
public final class ParsingCallHandler<Q extends MessageLite>
        implements ServerCallHandler<byte[], EncodedMessage> {
    private final Parser<Q> parser;
    private final Function<ServerCall<Q, EncodedMessage>, ServerCall.Listener<Q>> calls;

    public ParsingCallHandler(
            Parser<Q> parser,
            Function<ServerCall<Q, EncodedMessage>, ServerCall.Listener<Q>> calls) {
        this.parser = parser;
        this.calls = calls;
    }

    /// {@return the handler of a method that answers at once}
    ///
    /// @param answer may throw `RefusedException`
    public static <Q extends MessageLite> ParsingCallHandler<Q> unary(
            Parser<Q> parser, Function<Q, MessageLite> answer) {
        ServerCallHandler<Q, EncodedMessage> handler =
                ServerCalls.asyncUnaryCall((request, observer) ->
                        UnaryResponses.answer(
                                observer,
                                () ->
                                        CompletableFuture.completedFuture(
                                                EncodedMessage.of(
                                                        answer.apply(request).toByteArray()))));
        return new ParsingCallHandler<>(parser, call -> handler.startCall(call, new Metadata()));
    }

    // Only listeners receive requests, so the request type of the call object does not matter.
    @SuppressWarnings("unchecked")
    @Override
    public ServerCall.Listener<byte[]> startCall(
            ServerCall<byte[], EncodedMessage> call, Metadata headers) {
        ServerCall<?, EncodedMessage> any = call;
        return new Listener<>(call, parser, calls.apply((ServerCall<Q, EncodedMessage>) any));
    }

    private static final class Listener<Q> extends ServerCall.Listener<byte[]> {
        private final ServerCall<byte[], EncodedMessage> call;
        private final Parser<Q> parser;
        private final ServerCall.Listener<Q> next;
        private boolean refused;

        Listener(
                ServerCall<byte[], EncodedMessage> call,
                Parser<Q> parser,
                ServerCall.Listener<Q> next) {
            this.call = call;
            this.parser = parser;
            this.next = next;
        }

        @Override
        public void onMessage(byte[] message) {
            if (refused) {
                return;
            }
            Q request;
            try {
                request = parser.parseFrom(message);
            } catch (InvalidProtocolBufferException e) {
                refused = true;
                Refusal.invalid("message", "cannot be parsed: " + e.getMessage()).end(call::close);
                return;
            }
            next.onMessage(request);
        }

        @Override
        public void onHalfClose() {
            if (!refused) {
                next.onHalfClose();
            }
        }

        @Override
        public void onReady() {
            if (!refused) {
                next.onReady();
            }
        }

        @Override
        public void onCancel() {
            next.onCancel();
        }

        @Override
        public void onComplete() {
            next.onComplete();
        }
    }
}
