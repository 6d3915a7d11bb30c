package io.ridgeline.runtime.local;

import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import io.ridgeline.runtime.access.Caller;
import java.io.InputStream;
import java.util.Objects;

/// Carries the [Caller] of a local call from the channel to the server. Within a process, gRPC
/// hands the stream of such a header over without reading it. The network server never looks at it.
final class CallerHeader extends InputStream {
    private static final Metadata.Key<Caller> KEY =
            Metadata.Key.of(
                    "ridgeline-caller-bin",
                    new Metadata.BinaryStreamMarshaller<Caller>() {
                        @Override
                        public InputStream toStream(Caller caller) {
                            return new CallerHeader(caller);
                        }

                        @Override
                        public Caller parseStream(InputStream stream) {
                            return ((CallerHeader) stream).caller;
                        }
                    });

    private final Caller caller;

    private CallerHeader(Caller caller) {
        this.caller = caller;
    }

    static ClientInterceptor sending(Caller caller) {
        Metadata headers = new Metadata();
        headers.put(KEY, caller);
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    static ServerInterceptor receiving() {
        return new ServerInterceptor() {
            @Override
            public <Q, R> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
                return Contexts.interceptCall(
                        Objects.requireNonNull(headers.get(KEY)).attachedTo(Context.current()),
                        call,
                        headers,
                        next);
            }
        };
    }

    @Override
    public int read() {
        return -1;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) {
        return -1;
    }
}
