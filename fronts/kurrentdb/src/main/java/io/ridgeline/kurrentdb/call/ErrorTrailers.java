package io.ridgeline.kurrentdb.call;

import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.Set;

/// Takes Ridgeline's details out of the errors for KurrentDB's Python client, which would ignore
/// their status. That includes calls that the node refuses before this front gets them.
///
/// @param services the names of KurrentDB's services
public record ErrorTrailers(Set<String> services) implements ServerInterceptor {
    private static final Metadata.Key<String> USER_AGENT =
            Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (!services.contains(String.valueOf(call.getMethodDescriptor().getServiceName()))
                || !String.valueOf(headers.get(USER_AGENT)).contains("grpc-python")) {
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
