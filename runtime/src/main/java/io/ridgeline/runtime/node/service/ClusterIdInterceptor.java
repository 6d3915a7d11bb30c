package io.ridgeline.runtime.node.service;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.quarkus.grpc.GlobalInterceptor;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.refusal.Refusal;
import jakarta.inject.Singleton;
import java.util.Map;

/// Sends the cluster id and the node's name with every response, and refuses calls that are meant
/// for another cluster. An address may lead to a cluster or node that its user does not expect, as
/// through a tunnel.
@GlobalInterceptor
@Singleton
public final class ClusterIdInterceptor implements ServerInterceptor {
    /// The header and trailer with the cluster id, a UUID.
    static final Metadata.Key<String> CLUSTER_ID =
            Metadata.Key.of("ridgeline-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> NODE =
            Metadata.Key.of("ridgeline-node", Metadata.ASCII_STRING_MARSHALLER);

    private final Node node;
    private final String name;

    ClusterIdInterceptor(NodeAssembly assembly) {
        node = assembly.node();
        name = node.configuration().node().name();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall<Q, R> callWithId = new ClusterIdCall<>(call);
        String expected = headers.get(CLUSTER_ID);
        if (expected != null) {
            String here = clusterId();
            if (!expected.equalsIgnoreCase(here)) {
                refusal(expected, here).end(callWithId::close);
                return new ServerCall.Listener<>() {};
            }
        }
        return next.startCall(callWithId, headers);
    }

    /// {@return the id; empty until the node has joined its cluster}
    private String clusterId() {
        RunningNode running = node.running();
        return running == null ? "" : running.clusterId();
    }

    private static Refusal refusal(String expected, String here) {
        if (here.isEmpty()) {
            return Refusal.of(
                    ErrorCode.NOT_READY, "the node is starting and has not joined a cluster yet");
        }
        return Refusal.of(
                ErrorCode.WRONG_CLUSTER,
                "this node belongs to cluster "
                        + here
                        + ", the call is meant for cluster "
                        + expected
                        + "; nothing was written: check the address, or connect again if the"
                        + " cluster was created again",
                Map.of("cluster", here, "expected", expected));
    }

    /// Adds both to the headers, or to the trailers if there are no headers.
    private final class ClusterIdCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private boolean isIdSent;
        private boolean isNameSent;

        ClusterIdCall(ServerCall<Q, R> call) {
            super(call);
        }

        @Override
        public void sendHeaders(Metadata headers) {
            identify(headers);
            super.sendHeaders(headers);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            identify(trailers);
            super.close(status, trailers);
        }

        private void identify(Metadata metadata) {
            if (!isNameSent) {
                isNameSent = true;
                metadata.put(NODE, name);
            }
            String id = clusterId();
            if (!isIdSent && !id.isEmpty()) {
                isIdSent = true;
                metadata.put(CLUSTER_ID, id);
            }
        }
    }
}
