package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// How a client encrypts its connections and logs in.
public final class ConnectionSecurity {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    private static final CallOptions.Key<String> TOKEN = CallOptions.Key.create("token");

    private final @Nullable SslContext tls;
    private final @Nullable Supplier<String> token;

    private ConnectionSecurity(@Nullable SslContext tls, @Nullable Supplier<String> token) {
        this.tls = tls;
        this.token = token;
    }

    /// Loads the files.
    ///
    /// @param tls whether to encrypt connections
    /// @param authority the certificates that servers are verified with; null for `trusted`
    /// @param trusted the certificates that servers are verified with if `authority` is null; empty
    ///   for those of the JVM
    /// @param certificate the client's own certificate; null without one
    /// @param key its private key
    /// @param token returns the token for each call; null without one
    /// @throws IllegalArgumentException if a file cannot be used
    public static ConnectionSecurity of(
            boolean tls,
            @Nullable Path authority,
            List<X509Certificate> trusted,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable Supplier<String> token) {
        if (!tls) {
            return new ConnectionSecurity(null, token);
        }
        SslContextBuilder builder = GrpcSslContexts.forClient();
        try {
            if (authority != null) {
                builder.trustManager(requireFile(authority).toFile());
            } else if (!trusted.isEmpty()) {
                builder.trustManager(trusted);
            }
            if (certificate != null && key != null) {
                builder.keyManager(requireFile(certificate).toFile(), requireFile(key).toFile());
            }
            return new ConnectionSecurity(builder.build(), token);
        } catch (SSLException e) {
            throw new IllegalArgumentException("cannot use the certificates: " + e.getMessage(), e);
        }
    }

    private static Path requireFile(Path file) {
        if (!Files.isReadable(file)) {
            throw new IllegalArgumentException("cannot read the certificate or key " + file);
        }
        return file;
    }

    /// Configures the connection to a server.
    public NettyChannelBuilder secure(NettyChannelBuilder channel) {
        if (token != null) {
            channel.intercept(new TokenInterceptor(token));
        }
        return tls == null ? channel.usePlaintext() : channel.sslContext(tls);
    }

    /// {@return the token for a request that is sent now; null if the client has none}
    @Nullable String token() {
        return token == null ? null : token.get();
    }

    /// {@return the options of a call that sends a result of [#token]}
    static CallOptions withToken(CallOptions options, @Nullable String given) {
        return given == null ? options : options.withOption(TOKEN, given);
    }

    private static final class TokenInterceptor implements ClientInterceptor {
        private final Supplier<String> token;

        TokenInterceptor(Supplier<String> token) {
            this.token = token;
        }

        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(
                MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    String given = options.getOption(TOKEN);
                    headers.put(AUTHORIZATION, "Bearer " + (given == null ? token.get() : given));
                    super.start(listener, headers);
                }
            };
        }
    }
}
