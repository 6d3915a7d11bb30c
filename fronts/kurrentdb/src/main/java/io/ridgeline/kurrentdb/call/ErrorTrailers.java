package io.ridgeline.kurrentdb.call;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;

/// Adapts the errors of all calls of KurrentDB's clients, also those that the node refuses before
/// this front gets them.
///
/// @param services the names of KurrentDB's services
public record ErrorTrailers(Set<String> services) implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!services.contains(String.valueOf(call.getMethodDescriptor().getServiceName()))) {
            return next.startCall(call, headers);
        }
        return next.startCall(
                new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        ClientErrors.removeOwnDetails(trailers);
                        super.close(status, trailers);
                    }
                },
                headers);
    }
}
