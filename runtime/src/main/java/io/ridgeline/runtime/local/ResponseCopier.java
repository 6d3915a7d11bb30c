package io.ridgeline.runtime.local;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.wire.EncodedMessage;

/// Copies encoded responses when they are sent, as a network transport does. Their buffer is used
/// again at once, and the in-process transport reads a message only when the caller requests it.
final class ResponseCopier implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return Contexts.interceptCall(
                Context.current().withValue(CallMemory.IS_TRANSLATED, true),
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    @SuppressWarnings("unchecked") // The copy has the class of the message.
                    public void sendMessage(R message) {
                        super.sendMessage(
                                message instanceof EncodedMessage encoded
                                        ? (R) encoded.copy()
                                        : message);
                    }
                },
                headers,
                next);
    }
}
