package io.ridgeline.runtime.call;

import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.ByteArrayMarshaller;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Refuses calls of unknown methods with the same error details as all failed calls.
public final class UnknownMethodRegistry extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String method, @Nullable String authority) {
        Refusal refusal =
                Refusal.of(
                        ErrorCode.UNKNOWN_METHOD,
                        "this node has no method "
                                + method
                                + ": check its name; the node may be of an older version than the"
                                + " caller",
                        Map.of("method", method));
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(
                                ByteArrayMarshaller.MARSHALLER, ByteArrayMarshaller.MARSHALLER)
                        .setFullMethodName(method)
                        .setType(MethodType.UNKNOWN)
                        .build(),
                (call, _) -> {
                    refusal.end(call::close);
                    return new ServerCall.Listener<>() {};
                });
    }
}
