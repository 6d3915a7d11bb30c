package io.ridgeline.runtime.access;

import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/// The origin of a call, before its credentials are checked.
///
/// @param credentials those that it has sent
/// @param address its IP address, for logs and audit records
public record Caller(Credentials credentials, String address) {

    private static final Context.Key<Caller> KEY = Context.key("ridgeline-caller");

    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /// {@return the caller of the current gRPC call}
    ///
    /// @throws IllegalStateException outside a call
    public static Caller current() {
        Caller caller = KEY.get();
        if (caller == null) {
            throw new IllegalStateException("there is no current call");
        }
        return caller;
    }

    /// {@return the caller at the other end of a call}
    static Caller of(ServerCall<?, ?> call, Metadata headers) {
        return new Caller(
                Credentials.ofGrpc(
                        headers.get(AUTHORIZATION),
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION)),
                address(call));
    }

    private static String address(ServerCall<?, ?> call) {
        SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return address instanceof InetSocketAddress ip && ip.getAddress() != null
                ? ip.getAddress().getHostAddress()
                : String.valueOf(address);
    }

    /// {@return a context in which [#current] returns this}
    public Context attachedTo(Context context) {
        return context.withValue(KEY, this);
    }
}
