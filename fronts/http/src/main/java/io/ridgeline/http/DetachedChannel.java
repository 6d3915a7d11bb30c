package io.ridgeline.http;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.MethodDescriptor;

/// Starts each call in the root context of gRPC. Quarkus keeps the context of a finished call with
/// the HTTP request, and it would cancel the next one.
final class DetachedChannel extends Channel {
    private final Channel channel;

    DetachedChannel(Channel channel) {
        this.channel = channel;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        Context previous = Context.ROOT.attach();
        try {
            return channel.newCall(method, options);
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    @Override
    public String authority() {
        return channel.authority();
    }
}
