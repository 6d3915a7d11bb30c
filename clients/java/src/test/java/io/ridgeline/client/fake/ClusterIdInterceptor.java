package io.ridgeline.client.fake;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.ridgeline.api.v1.ErrorCode;
import java.util.Map;

/// Checks the cluster id of requests, and adds it to answers, if the server has one.
final class ClusterIdInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> CLUSTER_ID =
            Metadata.Key.of("ridgeline-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

    private final FakeServer server;

    ClusterIdInterceptor(FakeServer server) {
        this.server = server;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String here = server.clusterId();
        if (here.isEmpty()) {
            return next.startCall(call, headers);
        }
        String expected = headers.get(CLUSTER_ID);
        if (expected != null && !expected.equals(here)) {
            StatusRuntimeException refusal =
                    FakeEventStore.exception(
                            InMemoryEventStore.error(ErrorCode.WRONG_CLUSTER, "not here", Map.of())
                                    .getError());
            call.close(refusal.getStatus(), refusal.getTrailers());
            return new ServerCall.Listener<>() {};
        }
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void sendHeaders(Metadata answer) {
                        answer.put(CLUSTER_ID, here);
                        super.sendHeaders(answer);
                    }
                },
                headers);
    }
}
