package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;

/// Asks a node to answer `NOT_REPLICA` instead of fetching the partitions that it lacks, so that
/// the client learns the direct route.
public final class LocalOnly implements ClientInterceptor {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("ridgeline-local-only", Metadata.ASCII_STRING_MARSHALLER);
    private static final CallOptions.Key<Boolean> FETCHES =
            CallOptions.Key.createWithDefault("fetches", false);

    /// The options of a call for which the node may fetch partitions.
    static final CallOptions FETCHING = CallOptions.DEFAULT.withOption(FETCHES, true);

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        if (options.getOption(FETCHES)) {
            return call;
        }
        return new SimpleForwardingClientCall<>(call) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                headers.put(HEADER, "1");
                super.start(listener, headers);
            }
        };
    }
}
